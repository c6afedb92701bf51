"""How API servers keep etcd small: every five minutes, one of them compacts the revisions older than five minutes.

The API servers agree on who does it through a key in etcd: the first to write it compacts
(apiserver/pkg/storage/etcd3/compact.go).
"""

from raft_lab.kv.clients.clients import Program
from raft_lab.kv.protocol.requests import Compaction, Compare, CompareResult, CompareTarget, Put, Range, Txn

KEY = b"compact_rev_key"
SECONDS = 300.0


def compact(version: int = 0, revision: int = 0) -> Program:
    """Compact the store, unless another API server did it since the last time. Return the next arguments.

    `version` is the key's version after the last compaction, so it counts the compactions. `revision` is the store's
    revision at that time. What is older is removed now.
    """
    is_next = Compare(KEY, CompareTarget.VERSION, CompareResult.EQUAL, version)
    done = yield Txn((is_next,), (Put(KEY, str(revision).encode()),), (Range(KEY),))
    if not done.succeeded:
        kvs = done.responses[0].kvs
        return kvs[0].version if kvs else 0, done.revision
    if revision:
        yield Compaction(revision)
    return version + 1, done.revision
