"""Clients: small programs that run in a cluster's time. `raft_lab.kv.clients.process` shows how to write one."""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
