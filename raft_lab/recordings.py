"""A stub for editors; see `_moved.py`. The code is in `tools/replay/`."""

from raft_lab.tools.replay import *  # noqa: F403
