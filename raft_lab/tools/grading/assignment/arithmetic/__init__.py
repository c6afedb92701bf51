"""Turn marks into grades, with deadlines, weights and corrections. No answer runs here.

The files:

    scoring.py           from marks to grades
    lateness.py          how late a hand-in is, and what that costs
    choosing.py          which answer counts, and its points after the penalty for late work
    correcting.py        the instructor's own points
    gaps.py              work that we may lack: unreadable, skipped and missing files, and misplaced answers
    doubts.py            which grades wait, and the instructor's decisions about them
    remarks.py           what is checked and said before grading
"""
