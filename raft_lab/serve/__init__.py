"""A stub for editors; see `_moved.py`. The code is in `tools/serve/`."""

from raft_lab.tools.serve import *  # noqa: F403
