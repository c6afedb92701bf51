"""An immutable map that can gain an item without being copied.

The tape keeps the world of every step, and the world remembers every vote that was ever given. If each new vote copied
all earlier ones, ten times as many elections would take a hundred times as much memory.
"""

import threading
from collections.abc import Iterator, Mapping
from typing import Generic, TypeVar

from raft_lab.base.values import FrozenMap
from raft_lab.sim.saved.values import register_as

K = TypeVar("K")
V = TypeVar("V")

SMALL = 32
"""Maps with fewer items are simply copied. Searches make millions of these, and a `FrozenMap` is quicker to hash."""

_APPENDING = threading.Lock()


def with_new_item(old: Mapping[K, V], key: K, value: V) -> Mapping[K, V]:
    """Return an immutable map with the items of `old`, and one more. `key` must not be in `old`."""
    if isinstance(old, GrowingMap):
        return old.with_new_item(key, value)
    items = {**old, key: value}
    if len(items) < SMALL:
        return FrozenMap(items)
    return GrowingMap(_Items(items), len(items))


class _Items(Generic[K, V]):
    """Items in the order in which they were added. Many maps share them, so items are only ever appended."""

    def __init__(self, items: Mapping[K, V]) -> None:
        self.in_order = list(items.items())
        self.position_of = {key: position for position, key in enumerate(items)}

    def append(self, key: K, value: V) -> None:
        self.in_order.append((key, value))
        self.position_of[key] = len(self.in_order) - 1


class GrowingMap(Mapping[K, V]):
    """The first `length` of some shared items. It equals a `FrozenMap` with these items, and is saved as one."""

    __slots__ = ("_length", "_shared")

    def __init__(self, shared: _Items[K, V], length: int) -> None:
        self._shared = shared
        self._length = length

    def with_new_item(self, key: K, value: V) -> "GrowingMap[K, V]":
        """Return a map with one more item. Items are copied only if this map is extended in two different ways."""
        shared = self._shared
        with _APPENDING:
            was_never_extended = len(shared.in_order) == self._length
            if was_never_extended:
                shared.append(key, value)
        next_shared_item = shared.in_order[self._length]
        if next_shared_item != (key, value):  # another branch of the run has added something else
            shared = _Items({**self, key: value})
        return GrowingMap(shared, self._length + 1)

    def __getitem__(self, key: K) -> V:
        position = self._shared.position_of[key]
        if position >= self._length:  # it belongs to a later map
            raise KeyError(key)
        _, value = self._shared.in_order[position]
        return value

    def __iter__(self) -> Iterator[K]:
        return (key for key, _ in self._shared.in_order[: self._length])

    def __len__(self) -> int:
        return self._length

    def __hash__(self) -> int:
        return hash(FrozenMap(self))

    def __reduce__(self) -> tuple[type, tuple[dict[K, V]]]:
        return FrozenMap, (dict(self),)

    def __repr__(self) -> str:
        return repr(dict(self))


register_as(GrowingMap, FrozenMap, write=FrozenMap, read=FrozenMap)
