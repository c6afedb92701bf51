"""How API servers keep etcd small: every five minutes, one of them compacts the revisions older than five minutes.

The API servers agree on who does it through a key in etcd: the first to write it compacts
(apiserver/pkg/storage/etcd3/compact.go).
"""

from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol.requests import Compaction, Compare, CompareResult, CompareTarget, Put, Range, Txn

KEY = b"compact_rev_key"
SECONDS = 300.0


def compact(version: int = 0, revision: int = 0) -> Program:
    """Compact the store, unless another API server has done so since the last call.

    Args:
        version: the key's version after the last call, which counts the compactions.
        revision: the store's revision at the last call. Older revisions are removed now.

    Returns:
        A program that returns `(version, revision)` for the next call.
    """
    is_unchanged = Compare(KEY, CompareTarget.VERSION, CompareResult.EQUAL, version)
    response = yield Txn((is_unchanged,), success=(Put(KEY, str(revision).encode()),), failure=(Range(KEY),))
    if not response.succeeded:  # another API server was first
        kvs = response.responses[0].kvs
        current_version = kvs[0].version if kvs else 0
        return current_version, response.revision
    if revision:  # the first call only learns the revision
        yield Compaction(revision)
    return version + 1, response.revision
