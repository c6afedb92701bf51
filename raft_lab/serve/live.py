"""A stub for editors; see `_moved.py`. The code is in `tools/serve/live.py`."""

from raft_lab.tools.serve.live import *  # noqa: F403
