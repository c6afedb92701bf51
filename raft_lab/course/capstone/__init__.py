"""The capstone: a student writes Raft on one page, and the check judges what its servers promise.

exercise.py      the check; start here
stages.py        the five stages
search.py        plays the runs, and finds the first stage with a mistake
surprises.py     tries late messages, rivals and restarts after the steps of those runs
further_runs.py  adds runs for a page with fields of its own
partner.py       the engine that plays the missing stages
mixing.py        tells a page's mistake from the confusion that the engine causes in a page's own fields
page_answer.py   everything that touches the student's class. In the grader, this part runs in another process
harm.py          the harm that a customer would notice
evidence.py      shortens a failed run
explanation.py   adds the student's lines and the rule
remarks.py       what a safe page could do better
notes.py         what the wrong step does not show, such as the engine's part in it
verdict.py       the result; card.py draws it

The runs, and what each of their steps must keep, are in check/directed_runs/, because `fuzz` plays them, too.
"""
