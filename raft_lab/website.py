"""A stub for editors; see `_moved.py`. The code is in `tools/website/`."""

from raft_lab.tools.website import *  # noqa: F403
