"""Read the record of an election from etcd, for pictures that show it field by field."""

from raft_lab.kube import ApiError, explain
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.records import BadRecord
from raft_lab.kv import EtcdError, KeyValue
from raft_lab.kv.store.store import Store


def record_key(electors: Electors) -> bytes:
    """Return the key under which etcd stores the record."""
    return kind_of(electors.settings.resource).key(electors.namespace, electors.election)


def stored_record(electors: Electors, revision: int = 0) -> KeyValue | None:
    """Return the record at a revision, or now if that is 0. Ask the member that has applied the most entries."""
    stores: list[Store] = [state.machine.data for state in electors.cluster.world.servers.values()]
    newest = max(stores, key=lambda store: store.revision)
    try:
        return newest.at(revision).get(record_key(electors))
    except EtcdError:  # the revision was compacted
        return None


def explained_fields(stored: KeyValue | None) -> list[tuple[str, str, str]]:
    """Return the name, value and meaning of each field of a stored record, or nothing if it cannot be read."""
    if stored is None:
        return []
    try:
        return list(explain(from_store(stored)).rows)
    except (BadRecord, ApiError):
        return []
