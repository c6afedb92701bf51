"""The capstone: a student writes Raft on one page, and the check judges what its servers promise.

exercise.py      the check; start here
stages.py        the five stages
page_answer.py   everything that touches the student's class. In the grader, this part runs in another process
lines.py         which of the student's lines ran in a step, and what each of them changed
trial.py         a run on the student's servers, in which every step is judged
stories.py       the directed runs
random_runs.py   the random ones
promises/        what each step must keep
evidence.py      shortens a failed run, and continues it until the mistake does harm
verdict.py       the result
"""
