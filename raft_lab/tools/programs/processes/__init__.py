"""Start, feed and end the processes of a program.

The files:

    input_history.py  the lines that a server has read, and which process has read them
    process.py        one process: write a line to it, and read what it answers
    pipes.py          its stdin and stdout, with timeouts
    guard.py          the clean-up of processes and disks when the lab ends
    machine.py        faults of this machine, which must not count against a program
    maelstrom.py      advice for a program that was written for Maelstrom
"""
