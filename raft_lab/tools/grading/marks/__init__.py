"""Give one student a mark for one task in a notebook.

The files:

    marking.py          which of a student's answers to an exercise counts
    drafts.py           whether the student has started the exercise
    answers.py          the mark of one answer, with what is the student's own
    jobs.py             the pieces of work that need a sandbox
    checking.py         does these jobs for notebooks, with sandbox/
    precedents.py       shortens the check of an answer that behaves exactly like an earlier one
    sharing.py          does equal jobs of different students once
    saved.py            keeps marks between runs
    choices.py          the mark of a multiple-choice question
    shifts.py           the mark of a shift
    unknown_tasks.py    tasks in a submission that the course does not have
    uncounted.py        a capstone that was started, but is not graded
    slips.py            slips in Python, whose zeros are final
    shown.py            the results that a notebook's saved output shows
    skipped_answers.py  answers in files that are not graded
"""
