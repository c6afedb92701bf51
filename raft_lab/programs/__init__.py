"""Servers that are programs in any language. `lessons/write-your-own-raft.md` describes what a program must do.

    cluster = Cluster(3, server=program("./my-raft"))

The lab owns the clock, so a process is a function of the lines that it has read, and these lines are its state. That
makes it a value like any other server: it can go back, branch, be saved, and be tested with random runs.

    process.py   one process: write a line to it, and read what it answers
    lives.py     the lines that a server has read, and which process has read them
    protocol.py  what these lines mean
    server.py    a class of servers whose steps a program makes
    levels.py    the levels of a course, each a mix of faults
    starting.py  `program`, which turns a command line into such a class
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
