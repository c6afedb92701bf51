"""Run the code that students and users write, and explain its mistakes. None of this is part of Raft.

Running
    for_servers.py    what `Server` asks of this folder
    step.py           runs one step of a student's class
    work_limit.py     stops endless loops
    debuggers.py      lets that work at a debugger's prompt, too
    own_program.py    runs a user's state machine on a copy of its data
    printing.py       shortens what an answer prints in a check or a search, and what a page prints anywhere
    checks_at_work.py tells whether a check is running
    originals.py      the code of a function whose twin is running
    numpy_values.py   turns numpy's values into Python's own

Checking
    student_code.py   finds the code that a student's class can run
    checks.py         checks what a class declares, and what a step leaves behind
    overrides.py      finds methods that were meant to replace one of Raft's, but do not
    compared_roles.py finds tests such as `self.role is Leader`, which are never true
    side_effects.py   decides whether a handler can be repeated without changing the user's data
    drift.py          finds clocks and chance in a state machine

Explaining
    explaining.py     the one explanation of an error: what, where, and a suggestion
    suggestions.py    how to repair an error
    python_mistakes/  lines that raise no error, but cannot do what they seem to do
    reading.py        the syntax and the values of a running line
    cells.py          the text of a cell, with the editor's numbers of lines
    spelling.py       the name that was meant
    tracing/          records the lines that run, with their values
"""
