"""etcd's key-value store as a replicated state machine: pure, persistent, and tested against a real etcd.

from raft_lab import Cluster
from raft_lab.kv import KV, KVServer

store = KV(Cluster(3, server=KVServer))     # or KV.connect("127.0.0.1:2379")
store.put("greeting", "hello")
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
