"""The store as a value, and the reads and writes that make new stores of it."""

from __future__ import annotations

from dataclasses import field, replace
from itertools import islice
from operator import attrgetter
from typing import Any

from rpds import HashTrieMap, HashTrieSet

from raft_lab.base.values import Chain, Value, extend
from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.keyspace import EMPTY, KeySpace, keyspace


class Lease(Value):
    """A lease. When it ends, its keys are deleted."""

    id: int
    ttl: int  # in seconds
    deadline_us: int  # when it expires, in the log's time
    keys: HashTrieSet[bytes] = field(default_factory=HashTrieSet)


class Change(Value):
    """The events of one revision in order, and the key space after them."""

    events: tuple[etcd.Event, ...]
    keys: KeySpace = field(compare=False, repr=False)

    def __hash__(self) -> int:
        return hash(tuple((event.type, event.kv.key, event.kv.value) for event in self.events))


class Store(Value):
    """Every key at every revision since the last compaction."""

    base: KeySpace = EMPTY  # the key space at `base_revision`
    base_revision: int = 1  # where the history begins: the compacted revision, or 1, at which nothing is written yet
    changes: Chain[Change] | None = None  # the changes of each later revision
    compacted: int = -1  # the revision of the last compaction, or -1. One at revision 0 deletes nothing but counts.
    leases: HashTrieMap[int, Lease] = field(default_factory=HashTrieMap)  # all leases by id

    @property
    def revision(self) -> int:
        """The latest revision."""
        return self.base_revision + (self.changes.length if self.changes else 0)

    @property
    def keys(self) -> KeySpace:
        """All keys at the latest revision."""
        return self.changes.item.keys if self.changes else self.base

    def at(self, revision: int) -> KeySpace:
        """Return all keys as of a revision; 0 or less means the latest one."""
        if revision > self.revision:
            raise errors.FUTURE_REVISION
        if revision <= 0 or revision == self.revision:
            return self.keys
        if revision < self.compacted:
            raise errors.COMPACTED
        return self._change(revision).keys if revision > self.base_revision else self.base

    def events(self, revision: int) -> tuple[etcd.Event, ...]:
        """Return the events of a revision that is not compacted. For the compacted one, return puts of its keys."""
        if revision > self.base_revision:
            return self._change(revision).events
        kept = [kv for kv in self.base if kv.mod_revision == revision]
        return tuple(etcd.Event("PUT", kv) for kv in sorted(kept, key=lambda kv: self.base.sub(kv.key)))

    def before(self, revision: int, key: bytes) -> etcd.KeyValue | None:
        """Return the state of `key` before `revision`, or None if it did not exist or is compacted."""
        return self.at(revision - 1).get(key) if revision - 1 >= self.base_revision else None

    def _change(self, revision: int) -> Change:
        assert self.changes is not None
        return self.changes.shared[revision - self.base_revision - 1]

    def __hash__(self) -> int:
        return hash((self.revision, self.compacted, self.changes, len(self.leases)))

    def __str__(self) -> str:
        leases = f", {len(self.leases)} leases" if self.leases else ""
        return f"{len(self.keys)} keys at revision {self.revision}{leases}"

    def shown(self, most: int | None = None) -> dict[str, str]:
        """Return keys and values as text, in order; only the first `most`, if that is given."""
        return {etcd.shown(kv.key): etcd.shown(kv.value) for kv in islice(self.keys, most)}

    def contents(self) -> Contents:
        """Return the store as plain values, which can be saved and sent."""
        steps = self.changes.shared[: self.changes.length] if self.changes else []
        base = tuple((kv, self.base.sub(kv.key)) for kv in self.base)
        changes = tuple(change.events for change in steps)
        leases = [(lease.id, lease.ttl, lease.deadline_us, tuple(sorted(lease.keys))) for lease in self.leases.values()]
        return Contents(base, self.base_revision, changes, self.compacted, tuple(sorted(leases)))

    def __reduce__(self) -> tuple[Any, tuple[Contents]]:
        return store_of, (self.contents(),)


class Contents(Value):
    """A `Store` as plain values."""

    base: tuple[tuple[etcd.KeyValue, int], ...]
    base_revision: int
    changes: tuple[tuple[etcd.Event, ...], ...]
    compacted: int
    leases: tuple[tuple[int, int, int, tuple[bytes, ...]], ...]


def store_of(contents: Contents) -> Store:
    """Return the store with these contents."""
    base = keys = keyspace(contents.base)
    changes = []
    for events in contents.changes:
        for sub, event in enumerate(events):
            keys = keys.with_item(event.kv, sub) if event.type == "PUT" else keys.without(event.kv.key)
        changes.append(Change(events, keys))
    leases = {name: Lease(name, ttl, until, HashTrieSet(held)) for name, ttl, until, held in contents.leases}
    return Store(base, contents.base_revision, extend(None, changes), contents.compacted, HashTrieMap(leases))


class Writing:
    """A working copy of a store. Each operation of a request sees the earlier ones, and all become one revision."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.keys = store.keys
        self.leases = store.leases
        self.events: list[etcd.Event] = []

    @property
    def revision(self) -> int:
        """The revision for responses: the next one as soon as something has changed."""
        return self.store.revision + bool(self.events)

    def done(self) -> Store:
        """Return the resulting store."""
        if not self.events:
            return replace(self.store, leases=self.leases) if self.leases is not self.store.leases else self.store
        change = Change(tuple(self.events), self.keys)
        store = self.store
        return Store(store.base, store.base_revision, Chain(change, store.changes), store.compacted, self.leases)

    def range(self, op: etcd.Range) -> etcd.RangeResponse:
        keys = self.store.at(op.revision) if op.revision else self.keys
        begin, end = etcd.span(op.key, op.range_end)
        if op.count_only:
            return etcd.RangeResponse(self.revision, count=keys.count(begin, end))
        found = keys.between(begin, end)
        kvs = _sorted(_bounded(found, op), op)
        more = 0 < op.limit < len(kvs)
        kvs = kvs[: op.limit] if more else kvs
        if op.keys_only:
            kvs = [replace(kv, value=b"") for kv in kvs]
        return etcd.RangeResponse(self.revision, tuple(kvs), more, len(found))

    def put(self, op: etcd.Put) -> etcd.PutResponse:
        """Write a key. A request that keeps the value or the lease needs an existing key."""
        before = self.keys.get(op.key)
        if before is None and (op.ignore_value or op.ignore_lease):
            raise errors.KEY_NOT_FOUND
        revision = self.store.revision + 1
        old = before or etcd.KeyValue(op.key, create_revision=revision)
        value = old.value if op.ignore_value else op.value
        lease = old.lease if op.ignore_lease else op.lease
        kv = etcd.KeyValue(op.key, value, old.create_revision, revision, old.version + 1, lease)
        self._detach(old)
        self.keys = self.keys.with_item(kv, len(self.events))
        self.events.append(etcd.Event("PUT", kv))
        if lease:
            held = self.leases[lease]
            self.leases = self.leases.insert(lease, replace(held, keys=held.keys.insert(op.key)))
        return etcd.PutResponse(revision, before if op.prev_kv else None)

    def delete_range(self, op: etcd.DeleteRange) -> etcd.DeleteRangeResponse:
        gone = tuple(self.keys.between(*etcd.span(op.key, op.range_end)))
        for kv in gone:
            self.delete(kv)
        return etcd.DeleteRangeResponse(self.revision, len(gone), gone if op.prev_kv else ())

    def delete(self, kv: etcd.KeyValue) -> None:
        """Delete an existing key."""
        self._detach(kv)
        self.keys = self.keys.without(kv.key)
        self.events.append(etcd.Event("DELETE", etcd.KeyValue(kv.key, mod_revision=self.store.revision + 1)))

    def _detach(self, kv: etcd.KeyValue) -> None:
        if held := self.leases.get(kv.lease):
            self.leases = self.leases.insert(held.id, replace(held, keys=held.keys.discard(kv.key)))


def _bounded(kvs: list[etcd.KeyValue], op: etcd.Range) -> list[etcd.KeyValue]:
    """Return the keys within the request's limits on revisions; 0 means no limit."""
    return [
        kv
        for kv in kvs
        if op.min_mod_revision <= kv.mod_revision <= (op.max_mod_revision or kv.mod_revision)
        and op.min_create_revision <= kv.create_revision <= (op.max_create_revision or kv.create_revision)
    ]


_SORT_KEYS: dict[int, Any] = {target: attrgetter(etcd.field_of(target)) for target in etcd.SortTarget}


def _sorted(kvs: list[etcd.KeyValue], op: etcd.Range) -> list[etcd.KeyValue]:
    """Return the keys in the requested order.

    A target other than the key sorts in ascending order by default. Like etcd, this then sorts only the keys within the
    limit, unless the request also limits revisions.
    """
    order = op.sort_order
    if op.sort_target != etcd.SortTarget.KEY and order == etcd.SortOrder.NONE:
        order = etcd.SortOrder.ASCEND
        bounds = (op.min_mod_revision, op.max_mod_revision, op.min_create_revision, op.max_create_revision)
        if op.limit > 0 and not any(bounds):
            kvs = kvs[: op.limit + 1]  # etcd applies the limit first if no order is given
    if order not in (etcd.SortOrder.ASCEND, etcd.SortOrder.DESCEND) or op.sort_target not in _SORT_KEYS:
        return kvs
    return sorted(kvs, key=_SORT_KEYS[op.sort_target], reverse=order == etcd.SortOrder.DESCEND)


def compact(store: Store, op: etcd.Compaction) -> tuple[Store, etcd.CompactionResponse]:
    """Delete the history before a revision. This creates no new revision.

    Keys that existed at that revision stay. If the revision deleted a key, that event is lost, so a watch that begins
    there does not receive it. etcd 3.4 behaves in the same way.
    """
    if op.revision <= store.compacted:
        raise errors.COMPACTED
    if op.revision > store.revision:
        raise errors.FUTURE_REVISION
    base_revision = max(op.revision, 1)
    later = store.changes.shared[base_revision - store.base_revision : store.changes.length] if store.changes else ()
    compacted = Store(store.at(base_revision), base_revision, extend(None, later), op.revision, store.leases)
    return compacted, etcd.CompactionResponse(store.revision)
