"""Servers that are programs in any language. `lessons/manual/reference/protocol.md` describes what a program must do.

    cluster = Cluster(3, server=program("./my-raft"))

The lab owns the clock, so a process is a function of the lines that it has read, and these lines are its state. That
makes it a value like any other server: it can go back, branch, be saved, and be tested with random runs.

A program as a server:

    starting.py       `program`, which turns a command line into a class of servers
    server.py         that class: it turns events into lines, and the program's lines into outcomes
    checks/           the checks of single steps that only programs need
    narration/        one step, in words
    processes/        its processes, and the lines that each has read
    lines/            what its lines mean: states, messages, and the requests of clients

The levels:

    level_mixes.py    the levels of a course, each a mix of faults
    scenarios/        their directed scenarios
    levels.py         an attempt at a level
    tasks.py          the parts of an attempt, which are independent of each other
    workers.py        the processes that share these parts
    floods.py         how to recognize a program whose messages multiply
    attempts.py       the result of an attempt
    reporting/        the parts of its report
    level_reports.py  the levels that a user has chosen, and their report in a notebook
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
