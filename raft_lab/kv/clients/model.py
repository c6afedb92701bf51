"""The model of our store, against which the histories of its clients are checked."""

from typing import Any

from raft_lab.histories.models.model import Model, plain_request
from raft_lab.histories.operation import Operation
from raft_lab.kv.clients.history import LEASES_END, REQUEST
from raft_lab.kv.protocol import requests as api
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

_REVISION_IS_NOT_COMPARED = (api.LeaseTimeToLive, api.LeaseLeases, api.LeaseKeepAlive)


def etcd() -> Model:
    """Return a model of the store, which handles one request after another. Use it to check `KV.history()`.

    Its operations are `etcdctl` (the argument is the request) and `leases end` (the argument is the leases' ids).
    Responses contain revisions, which restrict the possible orders a lot. Leases expire by the leader's clock, which
    clients cannot see. So the model ignores how much time a lease has left, and whether it could still be renewed.

    Example:
        >>> from raft_lab import Cluster, check_linearizable
        >>> from raft_lab.kv import KV, KVServer, etcd
        >>> store = KV(Cluster(3, server=KVServer))
        >>> _ = store.put("color", "blue")
        >>> check_linearizable(store.history(), etcd()).linearizable
        True
    """
    return Model(
        "etcd",
        kinds=frozenset([REQUEST, LEASES_END]),
        initial=Store(),
        step=_step,
        keys=lambda _: None,  # all keys share the revision, so they cannot be checked separately
        reads=_only_reads,
        too_late=_is_too_late,
        request=plain_request,
        takes_start=True,
    )


def _step(store: Store, operation: Operation) -> tuple[bool, Store]:
    if operation.kind == LEASES_END:
        return _end_leases(store, operation.argument)
    next_store, expected = apply(store, operation.argument)
    return operation.unknown or _matches(operation.argument, expected, operation.result), next_store


def _end_leases(store: Store, lease_ids: tuple[int, ...]) -> tuple[bool, Store]:
    for lease_id in lease_ids:
        if lease_id not in store.leases:
            return False, store
        store, _ = apply(store, api.LeaseRevoke(lease_id))
    return True, store


def _matches(request: api.Request, expected: Any, actual: Any) -> bool:
    """Return whether a client's response agrees with the model's, except for the time that leases have left."""
    match request:
        case api.LeaseTimeToLive() if isinstance(actual, api.LeaseTimeToLiveResponse):
            return (expected.id, expected.granted_ttl, expected.keys) == (actual.id, actual.granted_ttl, actual.keys)
        case api.LeaseLeases():
            return sorted(expected.leases) == sorted(actual.leases)
        case api.LeaseKeepAlive():
            return bool(actual.ttl in (expected.ttl, 0))  # 0 means that the renewal came too late
    return bool(expected == actual)


def _only_reads(operation: Operation) -> bool:
    return operation.kind == REQUEST and api.only_reads(operation.argument)


def _is_too_late(store: Store, operation: Operation) -> bool:
    """Return whether the store has passed the revision in the operation's response. Revisions never decrease."""
    if operation.kind != REQUEST or isinstance(operation.argument, _REVISION_IS_NOT_COMPARED):
        return False
    return isinstance(operation.result, api.Response) and store.revision > operation.result.revision
