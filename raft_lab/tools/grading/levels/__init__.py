"""Grade a student's program at the levels of `tools/programs/`.

The files:

    programs.py        the verdict on a student's program
    confined.py        the copy of that program, which runs with few rights
    dry_run.py         the same for students, with `raft-lab fuzz --as-graded`
    partial_credit.py  points for the scenarios of a failed level
"""
