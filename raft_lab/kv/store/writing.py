"""Carry out the reads and writes of one request on a working copy of the store."""

from dataclasses import replace
from operator import attrgetter
from typing import Any

from raft_lab.base.values import Chain
from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.store import Change, Store

_SORT_KEYS: dict[int, Any] = {target: attrgetter(etcd.field_of(target)) for target in etcd.SortTarget}


class Writing:
    """A working copy of a store. Each operation of a request sees the earlier ones, and all become one revision.

    Args:
        store: the store before the request. It does not change.

    Attributes:
        store: the store before the request.
        keys: all keys, with the changes so far.
        leases: all leases, with the changes so far.
        events: the puts and deletions so far.
    """

    def __init__(self, store: Store) -> None:
        self.store = store
        self.keys = store.keys
        self.leases = store.leases
        self.events: list[etcd.Event] = []

    @property
    def revision(self) -> int:
        """The revision for responses: the next one as soon as something has changed."""
        return self.store.revision + 1 if self.events else self.store.revision

    def done(self) -> Store:
        """Return the resulting store. It has a new revision only if a key has changed."""
        store = self.store
        if self.events:
            changes = Chain(Change(tuple(self.events), self.keys), store.changes)
            return Store(store.base, store.base_revision, changes, store.compacted, self.leases, store.base_deletions)
        if self.leases is not store.leases:
            return replace(store, leases=self.leases)
        return store

    def range(self, op: etcd.Range) -> etcd.RangeResponse:
        """Read the keys that `op` asks for. Raise an `EtcdError` if its revision is compacted or does not exist yet."""
        keys = self.store.at(op.revision) if op.revision > 0 else self.keys
        begin, end = etcd.span(op.key, op.range_end)
        if op.count_only:
            return etcd.RangeResponse(self.revision, count=keys.count(begin, end))
        in_range = keys.between(begin, end)
        kvs = _in_requested_order(_within_revision_bounds(in_range, op), op)
        exceeds_limit = 0 < op.limit < len(kvs)
        if exceeds_limit:
            kvs = kvs[: op.limit]
        if op.keys_only:
            kvs = [replace(kv, value=b"") for kv in kvs]
        return etcd.RangeResponse(self.revision, tuple(kvs), more=exceeds_limit, count=len(in_range))

    def put(self, op: etcd.Put) -> etcd.PutResponse:
        """Write the key of `op`. Raise an `EtcdError` if it keeps the value or the lease of a missing key."""
        previous = self.keys.get(op.key)
        if previous is None and (op.ignore_value or op.ignore_lease):
            raise errors.KEY_NOT_FOUND
        revision = self.store.revision + 1
        old = previous or etcd.KeyValue(op.key, create_revision=revision)
        value = old.value if op.ignore_value else op.value
        lease_id = old.lease if op.ignore_lease else op.lease
        self.write(etcd.KeyValue(op.key, value, old.create_revision, revision, old.version + 1, lease_id), previous)
        return etcd.PutResponse(revision, previous if op.prev_kv else None)

    def write(self, kv: etcd.KeyValue, previous: etcd.KeyValue | None) -> None:
        """Store `kv` with the numbers that it has, in place of the key's `previous` state."""
        if previous is not None:
            self._detach_from_lease(previous)
        self._attach_to_lease(kv)
        self.keys = self.keys.with_item(kv, sub=len(self.events))
        self.events.append(etcd.Event("PUT", kv))

    def delete_range(self, op: etcd.DeleteRange) -> etcd.DeleteRangeResponse:
        """Delete all keys in the range of `op`."""
        begin, end = etcd.span(op.key, op.range_end)
        deleted = tuple(self.keys.between(begin, end))
        for kv in deleted:
            self.delete(kv)
        return etcd.DeleteRangeResponse(self.revision, len(deleted), deleted if op.prev_kv else ())

    def delete(self, kv: etcd.KeyValue) -> None:
        """Delete the key `kv`, which must exist."""
        self._detach_from_lease(kv)
        self.keys = self.keys.without(kv.key)
        self.events.append(etcd.Event("DELETE", etcd.KeyValue(kv.key, mod_revision=self.store.revision + 1)))

    def _attach_to_lease(self, kv: etcd.KeyValue) -> None:
        if kv.lease:
            lease = self.leases[kv.lease]
            self.leases = self.leases.insert(lease.id, replace(lease, keys=lease.keys.insert(kv.key)))

    def _detach_from_lease(self, kv: etcd.KeyValue) -> None:
        if lease := self.leases.get(kv.lease):
            self.leases = self.leases.insert(lease.id, replace(lease, keys=lease.keys.discard(kv.key)))


def _has_revision_bounds(op: etcd.Range) -> bool:
    return any((op.min_mod_revision, op.max_mod_revision, op.min_create_revision, op.max_create_revision))


def _within_revision_bounds(kvs: list[etcd.KeyValue], op: etcd.Range) -> list[etcd.KeyValue]:
    """Return the keys within the request's bounds on revisions. A bound of 0 leaves out nothing."""
    if op.min_mod_revision:
        kvs = [kv for kv in kvs if kv.mod_revision >= op.min_mod_revision]
    if op.max_mod_revision:
        kvs = [kv for kv in kvs if kv.mod_revision <= op.max_mod_revision]
    if op.min_create_revision:
        kvs = [kv for kv in kvs if kv.create_revision >= op.min_create_revision]
    if op.max_create_revision:
        kvs = [kv for kv in kvs if kv.create_revision <= op.max_create_revision]
    return kvs


def _in_requested_order(kvs: list[etcd.KeyValue], op: etcd.Range) -> list[etcd.KeyValue]:
    """Sort keys as the request asks. They are already sorted by key, which is also the order for unknown options."""
    has_only_a_target = op.sort_order == etcd.SortOrder.NONE and op.sort_target != etcd.SortTarget.KEY
    if has_only_a_target and op.limit > 0 and not _has_revision_bounds(op):
        # In this case, etcd applies the limit before it sorts. It keeps one extra key to see if there are more.
        kvs = kvs[: op.limit + 1]
    sort_key = _SORT_KEYS.get(op.sort_target)
    if sort_key is None:  # an unknown target
        return kvs
    if op.sort_order == etcd.SortOrder.ASCEND or has_only_a_target:
        return sorted(kvs, key=sort_key)
    if op.sort_order == etcd.SortOrder.DESCEND:
        return sorted(kvs, key=sort_key, reverse=True)
    return kvs
