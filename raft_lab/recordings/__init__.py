"""Replay runs of any Raft program in the lab, from its logs.

from raft_lab import replay

run = replay("s1.log", "s2.log", "s3.log")
print(run)          # the leaders, and the first broken rule with its log lines
run.lab()
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
