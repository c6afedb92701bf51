"""The set that a page finds in its fields. Python's own order of names differs between processes."""

from collections.abc import Iterator, Set
from typing import Any


class SortedSet(set[Any]):
    """A set that yields its items in the same order in every process, and otherwise looks like any other set."""

    __slots__ = ()

    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=str))

    def __repr__(self) -> str:
        return "{" + ", ".join(map(repr, self)) + "}" if self else "set()"

    def __sub__(self, other: Set[Any]) -> "SortedSet":
        return SortedSet(set(self) - other)

    def __or__(self, other: Set[Any]) -> "SortedSet":
        return SortedSet(set(self) | other)

    def __and__(self, other: Set[Any]) -> "SortedSet":
        return SortedSet(set(self) & other)

    def copy(self) -> "SortedSet":
        """Return a set with the same items, in the same order."""
        return SortedSet(self)

    def pop(self) -> Any:
        """Remove the first item, and return it."""
        if not self:
            raise KeyError("pop from an empty set")
        first = min(self, key=str)
        self.remove(first)
        return first


SortedSet.__name__ = SortedSet.__qualname__ = "set"  # Python's error messages must name the type that the student chose
