"""Ask a run why: which line gave a value, in which step and on which server, or which condition kept it from changing.

    steps.py        records a user's step, or repeats one on demand and checks that the outcome is the same
    hop.py          one answer, which is a place in the run
    origins.py      follows a value to the line that gave it
    stayed.py       finds the condition that kept a line from running
    endings.py      leads from a violation or a stall to the first hop
    differences.py  leads from a step that differs from Raft to its line
    asking.py       `cluster.why`

The states already show which step changed a field, so only that step is traced. Every hop is a fact of the run.
"""
