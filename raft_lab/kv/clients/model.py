"""etcd as a sequential object, against which histories of its clients are checked."""

from typing import Any

from raft_lab.histories.history import Operation
from raft_lab.histories.models import Model
from raft_lab.kv.clients.history import LEASES_END, REQUEST
from raft_lab.kv.protocol import requests as api
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store


def etcd() -> Model:
    """Return a model of the store, which handles one request after another.

    Its operations are `etcdctl` (the argument is the request) and `leases end` (the argument is the leases' ids).
    Responses contain revisions, which restrict the possible orders a lot. Leases expire by the log's clock, which
    clients cannot see. So the model ignores how much time a lease has left, and whether it could still be renewed.
    """

    def step(store: Store, operation: Operation) -> tuple[bool, Store]:
        if operation.kind == LEASES_END:
            for lease in operation.argument:
                if lease not in store.leases:
                    return False, store
                store, _ = apply(store, api.LeaseRevoke(lease))
            return True, store
        after, reply = apply(store, operation.argument)
        return operation.unknown or same(operation.argument, reply, operation.result), after

    def reads(operation: Operation) -> bool:
        return operation.kind == REQUEST and api.only_reads(operation.argument)

    def too_late(store: Store, operation: Operation) -> bool:
        shows_it = operation.kind == REQUEST and not isinstance(operation.argument, _REVISION_IS_NOT_COMPARED)
        return shows_it and store.revision > getattr(operation.result, "revision", store.revision)

    kinds = frozenset([REQUEST, LEASES_END])
    return Model("etcd", kinds, Store(), step, lambda _: None, reads, too_late=too_late)


_REVISION_IS_NOT_COMPARED = (api.LeaseTimeToLive, api.LeaseLeases, api.LeaseKeepAlive)


def same(request: api.Request, expected: Any, told: Any) -> bool:
    """Return whether a client may be `told` this when the model says `expected`. Remaining lease times are ignored."""
    match request:
        case api.LeaseTimeToLive() if isinstance(told, api.LeaseTimeToLiveResponse):
            return (expected.id, expected.granted_ttl, expected.keys) == (told.id, told.granted_ttl, told.keys)
        case api.LeaseLeases():
            return sorted(expected.leases) == sorted(told.leases)
        case api.LeaseKeepAlive():
            return bool(told.ttl in (expected.ttl, 0))
    return bool(expected == told)
