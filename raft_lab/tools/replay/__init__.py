"""Replay runs of any Raft program in the lab, from its logs.

    from raft_lab import replay

    run = replay("s1.log", "s2.log", "s3.log")
    print(run)          # the leaders, and the first broken rule with its log lines
    run.lab()

`replaying.py` takes the logs through these steps:

1. `files/` gets the lines out of files and folders.
2. `readers/` turns each line that matters into an `Observation` (`observation.py`).
3. `sorting/` decides which lines belong together, and puts them in order.
4. `rules/` makes a step from each line, and decides whether the step breaks a rule of Raft.
5. `trouble/` finds the lines that show trouble, and has the hints for a user's own Raft.
6. `account/` counts what was not read or explained, and decides the verdict.
7. `report/` writes the leaders, calculations, quotations and general notes.

`result.py` joins these parts.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
