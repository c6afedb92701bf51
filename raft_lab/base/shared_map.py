"""Store the large maps of a run without a copy for each step.

A field that is named in `shares_maps` takes and returns a real `FrozenMap`, but stores a large one as a `SharedMap`.
`FrozenMap.with_item` still copies all items. It also logs its change, so that the copy can soon be freed.
Code that runs at every step can avoid that copy: it reads `_stored_NAME`, and changes whichever kind of map it finds.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Mapping
from dataclasses import fields
from itertools import compress, filterfalse, repeat
from operator import attrgetter, is_not
from typing import Any

from raft_lab.base.change_log import ChangeLog, TagsOf
from raft_lab.base.quick_methods import use_quick_methods
from raft_lab.base.values import ABSENT, MAX_COPIED_ITEMS, FrozenMap, is_same

MAX_SHARED_CHANGES = 8  # each of them costs one temporary copy


class SharedMap[K, V](Mapping[K, V]):
    """One version in a `ChangeLog`.

    It must not inherit from `dict`: compiled code reads a dict without calling its methods, and would find no items.
    """

    __slots__ = ("_length", "_log", "_version")

    def __init__(self, log: ChangeLog, version: int, length: int) -> None:
        self._log = log
        self._version = version
        self._length = length

    def frozen(self) -> FrozenMap[K, V]:
        """Return a real dict with these items. The log caches the latest few."""
        items = self._log.as_dict(self._version)
        items._shared = self
        return items

    def log_change(self, key: K, value: V, result: FrozenMap[K, V]) -> None:
        """Make `result` the next version, if the log allows it. It differs from this one only in the given item."""
        if self._log.extend(self._version, key, value):
            result._shared = SharedMap(self._log, self._version + 1, len(result))
            self._log.cache(self._version + 1, result)

    def with_item(self, key: K, value: V) -> StoredMap[K, V]:
        """Return the map with one item added or replaced. If the log allows it, nothing is copied."""
        if not self._log.extend(self._version, key, value):
            return self.frozen().with_item(key, value)
        length = self._length if key in self else self._length + 1
        return SharedMap(self._log, self._version + 1, length)

    def without(self, key: K) -> StoredMap[K, V]:
        """Return the map without one item. If the log allows it, nothing is copied."""
        stays_large = self._length - 1 > MAX_COPIED_ITEMS
        if stays_large and key in self and self._log.extend(self._version, key, ABSENT):
            return SharedMap(self._log, self._version + 1, self._length - 1)
        return self.frozen().without(key)

    def __getitem__(self, key: K) -> V:
        value: V = self._log.value(self._version, key)
        if value is ABSENT:
            raise KeyError(key)
        return value

    def __iter__(self) -> Iterator[K]:
        return iter(self.frozen())

    def __len__(self) -> int:
        return self._length

    def __eq__(self, other: object) -> bool:
        if isinstance(other, SharedMap):
            return len(self) == len(other) and self._log.equals(self._version, other._log, other._version)
        return self.frozen() == other

    def __hash__(self) -> int:
        return hash(self.frozen())


type StoredMap[K, V] = FrozenMap[K, V] | SharedMap[K, V]


def _shared_field(stored_name: str, store: Callable[[object, object], None]) -> property:
    """Return a property that stores a large `FrozenMap` as a `SharedMap`, and any other value as it is."""
    stored = attrgetter(stored_name)

    def read(owner: object) -> Any:
        value = stored(owner)
        return value.frozen() if type(value) is SharedMap else value

    def write(owner: object, value: Any) -> None:
        if type(value) is FrozenMap and len(value) > MAX_COPIED_ITEMS:
            if not hasattr(value, "_shared"):
                value._shared = SharedMap(ChangeLog(value), 0, len(value))
            value = value._shared
        store(owner, value)

    return property(read, write)


def shares_maps[T](*names: str) -> Callable[[type[T]], type[T]]:
    """Return a decorator for a `Value` class whose fields with these `names` can grow with the run."""

    def decorate(cls: Any) -> Any:
        stored_names = {name: f"_stored_{name}" for name in names}
        for name, stored_name in stored_names.items():
            slot = getattr(cls, name)
            setattr(cls, stored_name, slot)
            setattr(cls, name, _shared_field(stored_name, slot.__set__))
        use_quick_methods(cls)  # the earlier ones would bypass these properties
        compared = attrgetter(*(stored_names.get(field.name, field.name) for field in fields(cls) if field.compare))

        def equals(self: object, other: object) -> Any:
            """Compare the fields as they are stored, because shared maps need to compare only their changes."""
            return compared(self) == compared(other) if type(self) is type(other) else NotImplemented

        cls.__eq__ = equals
        return cls

    return decorate


def sharing_items(old: Any, new: Any) -> Any:
    """Return `new`. If both are large maps that differ in few items, return an equal map that stores only these."""
    if new is old or type(old) is not FrozenMap or type(new) is not FrozenMap or len(old) <= MAX_COPIED_ITEMS:
        return new
    if _shared_form(new) is not None:
        return new
    changed, removed = changed_keys(old, new), list(filterfalse(new.__contains__, old))
    if len(changed) + len(removed) > MAX_SHARED_CHANGES:
        return new
    shared = old
    for key in removed:
        shared = shared.without(key)
    for key in changed:
        shared = shared.with_item(key, new[key])
    return shared if is_same(tuple(shared), tuple(new)) else new


def changed_keys[K, V](old: Mapping[K, V], new: Mapping[K, V]) -> list[K]:
    """Return the keys that `new` has gained, or that have another object as their value than in `old`."""
    before, after = _shared_form(old), _shared_form(new)
    if before is None or after is None or before._log is not after._log:
        return list(compress(new, map(is_not, new.values(), map(old.get, new, repeat(ABSENT)))))
    candidates = dict.fromkeys(after._log.keys_between(before._version, after._version))
    return [key for key in candidates if key in new and new[key] is not old.get(key, ABSENT)]


def is_same_version(one: Any, other: Any) -> bool:
    """Return whether two values are large maps that are stored as the same version. Then one can replace the other."""
    first, second = _shared_form(one), _shared_form(other)
    return first is not None and second is not None and (first._log, first._version) == (second._log, second._version)


def count_tagged[K, V](items: Mapping[K, V], tags_of: TagsOf, tag: Hashable) -> int:
    """Return for how many items `tags_of(key, value)` contains `tag`. A large map uses an index for this."""
    shared = _shared_form(items)
    if shared is not None:
        return shared._log.count_tagged(shared._version, tags_of, tag)
    return sum(tag in tags_of(key, value) for key, value in items.items())


def _shared_form[K, V](items: Mapping[K, V]) -> SharedMap[K, V] | None:
    is_large = type(items) is FrozenMap and len(items) > MAX_COPIED_ITEMS
    return getattr(items, "_shared", None) if is_large else None
