"""Run the handlers that students write, and explain their mistakes. None of this is part of Raft.

step.py           runs one step of a student's class, and explains its errors
checks.py         checks what a class declares, and what a step leaves behind
overrides.py      finds methods that were meant to replace one of Raft's, but do not
work_limit.py     stops endless loops
student_code.py   finds the code that a student's class can run
numpy_values.py   turns numpy's values into Python's own
printing.py       shortens what an answer prints while it is checked
"""
