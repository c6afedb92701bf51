"""Tell what a program did in one step: what it read, what changed in its `done`, and what it sent.

The lab's own narrator knows why Raft acts. Of a program, we know only its lines, so no sentence here gives a reason.
A remark may put two facts side by side, such as a refused vote and the vote that the server had already given.

    steps.py    the whole explanation of a step
    events.py   what the program read
    changes.py  what changed in its term, vote, role, log and commit index
    outputs.py  what it sent to servers and to clients
    remarks.py  the facts that a reader needs to judge this
    phrases.py  one thing that it did, in words
    wire.py     what a message really says, and which fields it lacks
"""
