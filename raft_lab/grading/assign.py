"""A stub for editors; see `_moved.py`. The code is in `tools/grading/assign.py`."""

from raft_lab.tools.grading.assign import *  # noqa: F403
