"""The store as a value: its keys at every revision, and its leases. `writing.py` makes new stores from it."""

from __future__ import annotations

from dataclasses import field
from itertools import islice
from operator import itemgetter
from typing import Any

from rpds import HashTrieMap, HashTrieSet

from raft_lab.base.values import LATER, Chain, Value, extend
from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.keyspace import EMPTY, KeySpace, keyspace


class GrantedLease(Value):
    """A lease as the store keeps it. When it ends, its keys are deleted.

    Attributes:
        id: its id.
        ttl: its full duration ("time to live") in seconds.
        deadline_us: when it expires, by the clock of the leader that has granted, renewed or inherited it.
        keys: the keys that are attached to it.
    """

    id: int
    ttl: int
    deadline_us: int
    keys: HashTrieSet[bytes] = field(default_factory=HashTrieSet)


class Change(Value):
    """What one revision has changed.

    Attributes:
        events: its puts and deletions, in order.
        keys: all keys after them.
    """

    events: tuple[etcd.Event, ...]
    keys: KeySpace = field(compare=False, repr=False)

    def __hash__(self) -> int:
        return hash(tuple((event.type, event.kv.key, event.kv.value) for event in self.events))


class Store(Value):
    """Every key at every revision since the last compaction. This is the data of a `KVServer`'s state machine.

    Attributes:
        base: all keys at `base_revision`.
        base_revision: the revision at which the history begins. That is the compacted revision, or else revision 1,
            at which nothing is written yet.
        changes: what each later revision has changed; None if there is no later revision.
        compacted: the revision of the last compaction, or -1. A compaction at revision 0 deletes nothing, but counts.
        leases: all leases, by their ids.
        base_deletions: the deletions of `base_revision`, each with its position in that revision. Stores that older
            versions saved lack them, so they do not count when stores are compared.
    """

    base: KeySpace = EMPTY
    base_revision: int = 1
    changes: Chain[Change] | None = None
    compacted: int = -1
    leases: HashTrieMap[int, GrantedLease] = field(default_factory=HashTrieMap)
    base_deletions: tuple[tuple[int, etcd.Event], ...] = field(default=(), compare=False)

    @property
    def revision(self) -> int:
        """The latest revision."""
        return self.base_revision + (self.changes.length if self.changes else 0)

    @property
    def keys(self) -> KeySpace:
        """All keys at the latest revision."""
        return self.changes.item.keys if self.changes else self.base

    def at(self, revision: int) -> KeySpace:
        """Return all keys as of a revision.

        Args:
            revision: the revision; 0 or less means the latest one.

        Raises:
            EtcdError: if the revision is compacted, or does not exist yet.
        """
        if revision > self.revision:
            raise errors.FUTURE_REVISION
        if revision <= 0 or revision == self.revision:
            return self.keys
        if revision < self.compacted:
            raise errors.COMPACTED
        return self._change(revision).keys if revision > self.base_revision else self.base

    def events(self, revision: int) -> tuple[etcd.Event, ...]:
        """Return the puts and deletions of a revision.

        Args:
            revision: a revision from `base_revision` to the latest one.
        """
        if revision > self.base_revision:
            return self._change(revision).events
        # Compaction has dropped the puts, so rebuild them from the keys, in the order of their writing.
        written = [kv for kv in self.base if kv.mod_revision == revision]
        puts = [(self.base.sub_revision(kv.key), etcd.Event("PUT", kv)) for kv in written]
        return tuple(event for _, event in sorted([*puts, *self.base_deletions], key=itemgetter(0)))

    def before(self, revision: int, key: bytes) -> etcd.KeyValue | None:
        """Return a key as it was just before a revision, or None if it did not exist or that time is compacted.

        Args:
            revision: the revision, for example that of an event.
            key: the key.
        """
        if revision <= self.base_revision:
            return None
        return self.at(revision - 1).get(key)

    def _change(self, revision: int) -> Change:
        assert self.changes is not None
        return self.changes.shared[revision - self.base_revision - 1]

    def _changes_after(self, revision: int) -> list[Change]:
        if self.changes is None:
            return []
        return self.changes.shared[revision - self.base_revision : self.changes.length]

    def __hash__(self) -> int:
        return hash((self.revision, self.compacted, self.changes, len(self.leases)))

    def __str__(self) -> str:
        text = f"{len(self.keys)} keys at revision {self.revision}"
        if self.leases:
            text += f", {len(self.leases)} leases"
        return text

    def shown(self, most: int | None = None) -> dict[str, str]:
        """Return keys and values as text, in order.

        Args:
            most: the maximum number of keys. By default, there is no limit.
        """
        return {etcd.shown(kv.key): etcd.shown(kv.value) for kv in islice(self.keys, most)}

    def contents(self) -> Contents:
        """Return the store as plain values, which can be saved and sent. `store_of` does the opposite."""
        leases = [(lease.id, lease.ttl, lease.deadline_us, tuple(sorted(lease.keys))) for lease in self.leases.values()]
        return Contents(
            base=tuple((kv, self.base.sub_revision(kv.key)) for kv in self.base),
            base_revision=self.base_revision,
            changes=tuple(change.events for change in self._changes_after(self.base_revision)),
            compacted=self.compacted,
            leases=tuple(sorted(leases)),
            base_deletions=self.base_deletions,
        )

    def __reduce__(self) -> tuple[Any, tuple[Contents]]:
        return store_of, (self.contents(),)


class Contents(Value):
    """A `Store` as plain values. Saved runs and data folders contain it.

    Attributes:
        base: the keys at `base_revision`, each with the position of its last write within that write's revision.
        base_revision: the revision at which the history begins.
        changes: the events of each later revision.
        compacted: the revision of the last compaction, or -1.
        leases: the fields of each `GrantedLease`: id, ttl, deadline and keys.
        base_deletions: the deletions of `base_revision`, each with its position in that revision.
    """

    base: tuple[tuple[etcd.KeyValue, int], ...]
    base_revision: int
    changes: tuple[tuple[etcd.Event, ...], ...]
    compacted: int
    leases: tuple[tuple[int, int, int, tuple[bytes, ...]], ...]
    base_deletions: tuple[tuple[int, etcd.Event], ...] = field(default=(), metadata=LATER)


def store_of(contents: Contents) -> Store:
    """Rebuild a store from plain values.

    Args:
        contents: what `Store.contents` has returned.
    """
    base = keyspace(contents.base)
    keys = base
    changes = []
    for events in contents.changes:
        for sub, event in enumerate(events):
            keys = keys.with_item(event.kv, sub) if event.type == "PUT" else keys.without(event.kv.key)
        changes.append(Change(events, keys))
    leases = {
        lease_id: GrantedLease(lease_id, ttl, deadline_us, HashTrieSet(attached_keys))
        for lease_id, ttl, deadline_us, attached_keys in contents.leases
    }
    history = extend(None, changes)
    return Store(
        base, contents.base_revision, history, contents.compacted, HashTrieMap(leases), contents.base_deletions
    )


def compact(store: Store, op: etcd.Compaction) -> tuple[Store, etcd.CompactionResponse]:
    """Return the store without its history before a revision, and the response. This creates no new revision.

    Keys that existed at that revision stay. So do the revision's deletions, for a watch that begins there. etcd lost
    those until 3.4.36 and 3.5.18 (etcd issue 18089).

    Args:
        store: the store before the compaction.
        op: the request, which names the revision.

    Raises:
        EtcdError: if the revision is compacted already, or does not exist yet.
    """
    if op.revision <= store.compacted:
        raise errors.COMPACTED
    if op.revision > store.revision:
        raise errors.FUTURE_REVISION
    base_revision = max(op.revision, 1)  # a compaction at 0 is allowed, but the history begins at revision 1
    changes = extend(None, store._changes_after(base_revision))
    events = enumerate(store.events(base_revision))
    deletions = tuple((position, event) for position, event in events if event.type == "DELETE")
    compacted = Store(store.at(base_revision), base_revision, changes, op.revision, store.leases, deletions)
    return compacted, etcd.CompactionResponse(store.revision)
