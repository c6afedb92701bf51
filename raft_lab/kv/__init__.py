"""etcd's key-value store as a replicated state machine: pure, persistent, and tested against a real etcd.

`KV` is the client. It works with a simulated cluster of `KVServer`s, and through `KV.connect` with a real etcd.
`server.py` has the member, whose leader also ends the leases that have expired. Its state machine is in `store/`.

Example:
    >>> from raft_lab import KV
    >>> store = KV(3)
    >>> store.put("greeting", "hello")
    PutResponse(revision=2)
"""

import lazy_loader

from raft_lab.base.guesses import guiding_imports

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
__getattr__ = guiding_imports(__name__, __getattr__)
