"""Let a student's `change` decide the keys and the revisions of etcd's store.

Our code checks a request's conditions, and finds the single keys that it puts or deletes. The end of a lease deletes
keys, too. `change` gets those operations, and the store keeps only what it returns. So reads, conditions, watches and
compactions all work on the student's keys. A request that touches no key does not reach `change`.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.course.own_raft.handlers import BORROWED
from raft_lab.guard.work_limit import limited
from raft_lab.kv.protocol.requests import DeleteRange, Event, Put
from raft_lab.kv.protocol.responses import KeyValue
from raft_lab.kv.server import KVServer as KVServer
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.writing import Writing

type ChangeFunction = Callable[[dict[bytes, KeyValue], int, tuple[Put | DeleteRange, ...]], Any]


class OurStore(KVServer):
    """Members of etcd with our own store."""

    borrows = ("change",)


def store_with(change: ChangeFunction) -> type[KVServer]:
    """Return members of etcd whose store is changed by a function, as in `class MyEtcd(store_with(change), …)`.

    Args:
        change: your answer from lesson 06, or `BORROWED` for our own store.
    """
    if change is BORROWED:
        return OurStore

    class OwnStore(KVServer):
        def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
            ours, response = super().apply(data, op)
            if ours.revision == data.revision:
                return ours, response
            store = data
            for revision in range(data.revision + 1, ours.revision + 1):  # one for each lease that ends
                store = _changed(store, ours.events(revision), change)
            for ended in set(store.leases) - set(ours.leases):
                store = replace(store, leases=store.leases.remove(ended))
            return store, replace(response, revision=store.revision)

    return OwnStore


def loses_every_write(keys: dict[bytes, KeyValue], revision: int, _ops: object) -> tuple[dict[bytes, KeyValue], int]:
    """Stand in for a `change` that is not written yet."""
    return keys, revision


def _changed(store: Store, events: Sequence[Event], change: ChangeFunction) -> Store:
    """Return what the student's function makes of the operations behind these events."""
    ops = tuple(Put(each.kv.key, each.kv.value) if each.type == "PUT" else DeleteRange(each.kv.key) for each in events)
    before = {kv.key: kv for kv in store.keys}
    match limited(change, "a write", change, dict(before), store.revision, ops):
        case (dict(keys), revision) if revision == store.revision + 1:
            leases = {event.kv.key: event.kv.lease for event in events}  # the task leaves leases out
            return _with_keys(store, before, keys, leases)
        case (dict(), revision) if revision == store.revision:
            return store
        case result:
            raise HandlerError(f"change() must return the keys, and this revision or the next, but not {result!r:.80}.")


def _with_keys(store: Store, before: dict[bytes, KeyValue], keys: dict[bytes, Any], leases: dict[bytes, int]) -> Store:
    """Store the differences as one revision. Those of the request come first, because watches keep their order."""
    writing = Writing(store)
    for key in leases | before | keys:
        old, new = before.get(key), keys.get(key)
        if new is None and old is not None:
            writing.delete(old)
        elif new is not None and (key in leases or new != old):
            numbers = new.create_revision, new.mod_revision, new.version  # `new` may be of the student's own class
            writing.write(KeyValue(key, new.value, *numbers, leases.get(key, old.lease if old else 0)), old)
    return writing.done()
