"""The capstone: a student writes Raft on one page, and the check judges what its servers promise.

exercise.py      the check; start here
stages.py        the five stages
search.py        plays the runs, and finds the first stage with a mistake
partner.py       the engine that plays the missing stages
page_answer.py   everything that touches the student's class. In the grader, this part runs in another process
trial.py         a run on the student's servers, in which every step is judged
server_step.py   one such step
ledger.py        what the servers have promised so far
stories.py       the directed runs
random_runs.py   the random ones
promises/        what each step must keep
harm.py          continues a failed run until the mistake does harm
evidence.py      shortens it
explanation.py   adds the student's lines and the rule
remarks.py       what a safe page could do better
notes.py         what the wrong step does not show, such as the engine's part in it
verdict.py       the result; card.py draws it
"""
