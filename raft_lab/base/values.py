"""Immutable values. A server's state consists of them, so it can be stored, compared and hashed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar, Generic, NoReturn, TypeVar, dataclass_transform

from raft_lab.base.errors import HandlerError

K = TypeVar("K")
V = TypeVar("V")
T = TypeVar("T")

NEVER = -(1 << 62)  # A local time before all others


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
class _Frozen(type):
    def __new__(mcs, name: str, bases: tuple[type, ...], body: dict[str, Any], repr: bool | None = None) -> Any:
        made: Any = super().__new__(mcs, name, bases, body)
        if "__slots__" in body:  # `Value` itself, or the copy with slots that `dataclass` makes in the last line
            return made
        return dataclass(frozen=True, slots=True, repr=made.shows_all_fields if repr is None else repr)(made)


class Value(metaclass=_Frozen):
    """An immutable value. Every subclass is a frozen dataclass with slots."""

    __slots__ = ()
    shows_all_fields: ClassVar[bool] = True  # whether subclasses get the `repr` of a dataclass by default


class FrozenMap(dict[K, V]):
    """A dict that cannot change. `with_item` and `without` return a changed copy.

    Iteration follows insertion order. Equality and hash ignore the order.
    """

    __slots__ = ("_hash",)
    _hash: int

    def with_item(self, key: K, value: V) -> FrozenMap[K, V]:
        """Return a copy in which `key` maps to `value`."""
        copy = FrozenMap(self)
        dict.__setitem__(copy, key, value)
        return copy

    def without(self, key: K) -> FrozenMap[K, V]:
        """Return a copy without `key`, which must exist."""
        copy = FrozenMap(self)
        dict.__delitem__(copy, key)
        return copy

    def __hash__(self) -> int:  # type: ignore[override]
        try:
            return self._hash
        except AttributeError:
            object.__setattr__(self, "_hash", hash(frozenset(self.items())))
            return self._hash

    def _refuse(self, *_: object, **__: object) -> NoReturn:
        raise TypeError("a FrozenMap cannot change; use with_item(key, value) or without(key) to make a new one")

    __setitem__ = __delitem__ = __ior__ = _refuse
    clear = pop = popitem = setdefault = update = _refuse

    def __reduce__(self) -> tuple[type, tuple[dict[K, V]]]:
        return FrozenMap, (dict(self),)


class Chain(Generic[T]):
    """An immutable sequence that is cheap to extend or shorten.

    A chain and its extensions share one list, and `length` says how many of its items belong to each. Items are copied
    only if the same chain is extended in two different ways.
    """

    __slots__ = ("length", "shared")
    length: int
    shared: list[T]

    def __init__(self, item: T, previous: Chain[T] | None) -> None:
        before, items = (previous.length, previous.shared) if previous else (0, list[T]())
        if len(items) == before:
            items.append(item)
        if item not in items[before : before + 1]:  # another chain or thread has put a different item there
            items = [*items[:before], item]
        self.length, self.shared = before + 1, items

    @property
    def item(self) -> T:
        """The last item."""
        return self.shared[self.length - 1]

    def prefix(self, length: int) -> Chain[T]:
        """Return the chain of the first `length` items, 1 <= length <= self.length."""
        cut: Chain[T] = Chain.__new__(Chain)
        cut.length, cut.shared = length, self.shared
        return cut

    def backwards(self) -> Iterator[T]:
        """Return the items in reverse order."""
        return reversed(self.shared[: self.length])

    def begins_like(self, other: Chain[T], length: int) -> bool:
        """Return whether the first `length` items of both are equal.

        If so, a chain of exactly this length then shares the other's list, which makes the next comparison quick.
        """
        if self.shared is not other.shared:
            if self.shared[:length] != other.shared[:length]:
                return False
            if self.length == length:
                self.shared = other.shared
            elif other.length == length:
                other.shared = self.shared
        return True

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Chain) and self.length == other.length and self.begins_like(other, self.length)

    def __hash__(self) -> int:
        return hash((self.length, self.item))

    def __reduce__(self) -> tuple[Any, ...]:
        return extend, (None, tuple(self.shared[: self.length]))


def extend(chain: Chain[T] | None, items: Iterable[T]) -> Chain[T] | None:
    """Return `chain` followed by `items`. None is the empty chain."""
    for item in items:
        chain = Chain(item, chain)
    return chain


def freeze(value: Any) -> Any:
    """Return `value` with tuples for lists, frozensets for sets, and FrozenMaps for dicts, at every depth.

    If some part of it cannot be hashed or compared, raise a `HandlerError`.
    """
    if isinstance(value, (list, tuple)):
        items = tuple(freeze(item) for item in value)
        return type(value)(*items) if hasattr(value, "_fields") else items
    if isinstance(value, (set, frozenset)):
        return frozenset(freeze(item) for item in value)
    if isinstance(value, Mapping):
        return FrozenMap({freeze(key): freeze(item) for key, item in value.items()})
    try:
        hash(value)
        bool(value == value)
    except RecursionError:
        raise
    except Exception:
        raise HandlerError(
            f"a server's state must be made of values, and a {type(value).__name__} is not one: "
            "use numbers, strings, tuples, lists, sets, dicts or frozen dataclasses"
        ) from None
    return value
