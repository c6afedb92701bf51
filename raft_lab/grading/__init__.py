"""A stub for editors; see `_moved.py`. The code is in `tools/grading/`."""

from raft_lab.tools.grading import *  # noqa: F403
