"""A stub for editors; see `_moved.py`. The code is in `tools/serve/etcd_api/`."""
