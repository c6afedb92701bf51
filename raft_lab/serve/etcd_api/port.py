"""A stub for editors; see `_moved.py`. The code is in `tools/serve/etcd_api/port.py`."""

from raft_lab.tools.serve.etcd_api.port import *  # noqa: F403
