"""A stub for editors; see `_moved.py`. The code is in `tools/grading/results.py`."""

from raft_lab.tools.grading.results import *  # noqa: F403
