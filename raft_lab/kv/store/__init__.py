"""The store: every key at every revision since the last compaction, as one immutable value (etcd's package mvcc).

A revision numbers the state of the whole store. Each request that changes something creates exactly one, no matter how
many keys it changes. The key spaces of neighbouring revisions share everything that is the same, so the store simply
keeps all of them. Reading an old revision means reading its key space.

Begin with `store.py`. `writing.py`, `transactions.py` and `leases.py` change it, and `watch_stream.py` reports changes.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
