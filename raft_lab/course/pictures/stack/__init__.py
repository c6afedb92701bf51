"""The picture of the stack: two programs above, perhaps the API server in between, and Raft's logs below.

`film.py` reads a run step by step, and keeps a frame whenever there is news. `etcd.py` says what the logs show, and
`clients.py` and `pods.py` what the programs above them show. So every picture and every caption is a fact of the run.
Python prepares all frames, and `static/stack/` plays them, also without a kernel.
"""
