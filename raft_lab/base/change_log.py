"""Many versions of a large dict, stored as the first one and a list of changes.

A run keeps the world of every step. If each write copied all earlier keys, ten times the writes would take a hundred
times the memory. So the versions of a `SharedMap` share one log, as the versions of a `Chain` share one list.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections import defaultdict
from collections.abc import Callable, Collection, Hashable
from typing import Any
from weakref import WeakKeyDictionary

from raft_lab.base.values import ABSENT, FrozenMap

TagsOf = Callable[[Any, Any], Collection[Hashable]]
"""Returns the distinct tags of a key and its value. Each such function gets an index, so it must not be a closure."""

_MAX_CACHED_DICTS = 3  # readers compare a step with its neighbors


class _TagIndex:
    """The positions of the changes by which an item gained or lost each tag. The first items have the position -1."""

    def __init__(self, first: FrozenMap[Any, Any], tags_of: TagsOf) -> None:
        self.version = 0  # later changes are not in the index yet
        self.gained: defaultdict[Hashable, list[int]] = defaultdict(list)
        self.lost: defaultdict[Hashable, list[int]] = defaultdict(list)
        self._tags_of = tags_of
        for key, value in first.items():
            for tag in tags_of(key, value):
                self.gained[tag].append(-1)

    def add(self, key: object, old: object, new: object) -> None:
        """Note the next change."""
        before, after = (set() if value is ABSENT else set(self._tags_of(key, value)) for value in (old, new))
        for tag in after - before:
            self.gained[tag].append(self.version)
        for tag in before - after:
            self.lost[tag].append(self.version)
        self.version += 1


class ChangeLog:
    """A dict and its changes. Version `n` is the dict after the first `n` changes, so no version ever changes."""

    def __init__(self, first: FrozenMap[Any, Any]) -> None:
        self._first = first
        self._changes: list[tuple[Any, Any]] = []
        self._positions: dict[Any, list[int]] = {}  # of each key's changes, in ascending order
        self._cached_dicts: list[tuple[int, FrozenMap[Any, Any]]] = []  # each with its version
        self._equal_versions: WeakKeyDictionary[ChangeLog, dict[int, int]] = WeakKeyDictionary()  # ours to theirs
        self._last_equal: WeakKeyDictionary[ChangeLog, int] = WeakKeyDictionary()  # the one of ours that was found last
        self._indexes: dict[TagsOf, _TagIndex] = {}

    def extend(self, version: int, key: object, value: object) -> bool:
        """Try to make this the change after `version`. Return False if the caller must begin a new log instead.

        That happens if another branch has made a different change. It also happens if the log is as long as its first
        dict: then one copy costs little for each change, and a run that deletes its old steps can free the old log.
        """
        if version >= len(self._first):
            return False
        if len(self._changes) == version:
            self._changes.append((key, value))
        logged_key, logged_value = self._changes[version]  # another branch or thread may have been first
        if not (_is_same(key, logged_key) and _is_same(value, logged_value)):
            return False
        positions = self._positions.setdefault(key, [])
        if not positions or positions[-1] < version:
            insort(positions, version)
        return True

    def value(self, version: int, key: object) -> Any:
        """Return the value of a key in a version, or `ABSENT`."""
        positions = self._positions.get(key, ())
        if count := bisect_left(positions, version):
            _, value = self._changes[positions[count - 1]]
            return value
        return self._first.get(key, ABSENT)

    def as_dict(self, version: int) -> FrozenMap[Any, Any]:
        """Return all items of a version, in the order of insertion."""
        start, items = 0, self._first
        for cached_version, cached_items in self._cached_dicts:
            if start < cached_version <= version:
                start, items = cached_version, cached_items
        if start == version:
            return items
        changed = dict(items)
        for key, value in self._changes[start:version]:
            if value is ABSENT:
                del changed[key]
            else:
                changed[key] = value
        items = FrozenMap(changed)
        self.cache(version, items)
        return items

    def cache(self, version: int, items: FrozenMap[Any, Any]) -> None:
        """Keep all items of a version for the next calls of `as_dict`."""
        self._cached_dicts = [(version, items), *self._cached_dicts][:_MAX_CACHED_DICTS]

    def keys_between(self, one: int, other: int) -> list[Any]:
        """Return the keys that were changed between two versions."""
        return [key for key, _ in self._changes[min(one, other) : max(one, other)]]

    def equals(self, version: int, other: ChangeLog, other_version: int) -> bool:
        """Return whether a version of this log has the same items as one of `other`.

        The invariants ask this after every step. So compare only what has changed since two versions were equal.
        """
        known = {version: version} if other is self else self._equal_versions.setdefault(other, {})
        start = version if version in known else self._last_equal.get(other)
        if start is not None and start in known:
            keys = self.keys_between(start, version) + other.keys_between(known[start], other_version)
            is_equal = [self.value(version, key) for key in keys] == [other.value(other_version, key) for key in keys]
        else:
            is_equal = self.as_dict(version) == other.as_dict(other_version)
        if is_equal:
            known[version] = other_version
            self._last_equal[other] = version
        return is_equal

    def count_tagged(self, version: int, tags_of: TagsOf, tag: Hashable) -> int:
        """Return how many items of a version have a tag."""
        # Take the index out while it changes, so that neither another thread nor an interrupt finds half a change.
        index = self._indexes.pop(tags_of, None) or _TagIndex(self._first, tags_of)
        for key, value in self._changes[index.version : version]:
            index.add(key, self.value(index.version, key), value)
        self._indexes[tags_of] = index
        return bisect_left(index.gained.get(tag, ()), version) - bisect_left(index.lost.get(tag, ()), version)


def _is_same(one: object, other: object) -> bool:
    """Return whether one value can replace the other. It is not enough that they are equal, as 1 and True are."""
    return one is other or (type(one) is type(other) and type(one) in (str, int) and one == other)
