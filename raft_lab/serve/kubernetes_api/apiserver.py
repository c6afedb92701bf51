"""A stub for editors; see `_moved.py`. The code is in `tools/serve/kubernetes_api/apiserver.py`."""

from raft_lab.tools.serve.kubernetes_api.apiserver import *  # noqa: F403
