"""A stub for editors; see `_moved.py`. The code is in `tools/programs/`."""

from raft_lab.tools.programs import *  # noqa: F403
