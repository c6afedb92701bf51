"""The two classes of `rpds` that the key-value store uses. The real ones are compiled, and only Pyodide's CDN has them.

These copy their content at each change. That is quick enough for the few keys of a lesson.
"""

from collections.abc import Iterable, Iterator, Mapping


class HashTrieMap[Key, Item](Mapping[Key, Item]):
    """A mapping that never changes. Its methods return a new one."""

    __slots__ = ("_items",)

    def __init__(self, items: Mapping[Key, Item] | Iterable[tuple[Key, Item]] = ()) -> None:
        self._items = dict(items)

    def __getitem__(self, key: Key) -> Item:
        return self._items[key]

    def __iter__(self) -> Iterator[Key]:
        return iter(self._items)

    def __len__(self) -> int:
        return len(self._items)

    def __hash__(self) -> int:
        return hash(frozenset(self._items.items()))

    def __reduce__(self) -> tuple[type, tuple[dict[Key, Item]]]:
        return type(self), (self._items,)

    def __repr__(self) -> str:
        return f"HashTrieMap({self._items!r})"

    def insert(self, key: Key, item: Item) -> "HashTrieMap[Key, Item]":
        """Return the mapping with this key and item."""
        return HashTrieMap({**self._items, key: item})

    def remove(self, key: Key) -> "HashTrieMap[Key, Item]":
        """Return the mapping without a key, or raise a `KeyError` if it has no such key."""
        items = dict(self._items)
        del items[key]
        return HashTrieMap(items)

    def discard(self, key: Key) -> "HashTrieMap[Key, Item]":
        """Return the mapping without a key."""
        return self.remove(key) if key in self._items else self


class HashTrieSet[Item]:
    """A set that never changes. Its methods return a new one."""

    __slots__ = ("_items",)

    def __init__(self, items: Iterable[Item] = ()) -> None:
        self._items = frozenset(items)

    def __contains__(self, item: object) -> bool:
        return item in self._items

    def __iter__(self) -> Iterator[Item]:
        return iter(self._items)

    def __len__(self) -> int:
        return len(self._items)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, HashTrieSet) and self._items == other._items

    def __hash__(self) -> int:
        return hash(self._items)

    def __reduce__(self) -> tuple[type, tuple[frozenset[Item]]]:
        return type(self), (self._items,)

    def __repr__(self) -> str:
        return f"HashTrieSet({set(self._items)!r})"

    def insert(self, item: Item) -> "HashTrieSet[Item]":
        """Return the set with an item."""
        return HashTrieSet(self._items | {item})

    def remove(self, item: Item) -> "HashTrieSet[Item]":
        """Return the set without an item, or raise a `KeyError` if it has no such item."""
        if item not in self._items:
            raise KeyError(item)
        return self.discard(item)

    def discard(self, item: Item) -> "HashTrieSet[Item]":
        """Return the set without an item."""
        return HashTrieSet(self._items - {item})
