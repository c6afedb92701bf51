"""Immutable values. A server's state consists of them, so it can be stored, compared and hashed."""

from __future__ import annotations

import functools
from collections import Counter
from collections.abc import Hashable, Iterable, Mapping
from dataclasses import FrozenInstanceError, dataclass, field, fields, is_dataclass
from itertools import compress
from operator import attrgetter, is_not
from typing import Any, ClassVar, NoReturn, dataclass_transform

from raft_lab.base.errors import HandlerError
from raft_lab.base.quick_methods import use_quick_methods
from raft_lab.base.showing import Shown, shown_fields, text_of

MAX_COPIED_ITEMS = 64
"""Steps do not keep their own copies of a larger map; see `shared_map.py`."""

_MIN_MATCH = 16  # items; comparing fewer again is cheaper than noting that they are equal
_MAX_MATCHES = 64  # lists; the largest cluster has 25 logs

ABSENT: Any = object()  # the value of a key that was deleted, or never set

LATER = {"later": "not hashed"}
"""Metadata for a field that is added to a saved class, so that older runs still open. Its default must be empty."""

LATER_BUT_HASHED = {"later": "hashed"}
"""Metadata for added fields that the hashes in saved runs already cover. A new field needs `LATER` instead."""


class _Never(int):
    """A number that prints as its name. Files, pickles and copies contain the plain number."""

    def __repr__(self) -> str:
        return "NEVER"

    def __reduce__(self) -> tuple[type, tuple[int]]:
        return int, (int(self),)


NEVER: int = _Never(-(1 << 62))  # A local time before all others


def _refuse_assignment(_value: object, name: str, _item: object) -> NoReturn:
    raise FrozenInstanceError(f"cannot assign to field {name!r}")


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
class _Frozen(type):
    """Turns each class into a frozen dataclass. With `class A(Value, repr=False)`, it inherits its `repr`."""

    def __new__(mcs, name: str, bases: tuple[type, ...], body: dict[str, Any], repr: bool | None = None) -> Any:
        cls: Any = super().__new__(mcs, name, bases, body)
        # To add slots, `dataclass` creates the class a second time, and so calls this method again.
        if "__slots__" in body:
            return cls
        if repr is None:
            repr = cls.shows_all_fields  # noqa: A001  the name is that of the option of `dataclass`
        cls = dataclass(frozen=True, slots=True, repr=repr)(cls)
        if "__classcell__" in body:  # `super()` finds its class there, and must get the second one
            body["__classcell__"].cell_contents = cls
        if cls.__module__.startswith("raft_lab."):  # in other classes, new methods would count as a student's code
            use_quick_methods(cls)
            cls.__setattr__ = _refuse_assignment  # that of `dataclass` raises an obscure error for a property
        return cls

    def __setattr__(cls, name: str, value: object) -> None:
        # `dataclass` sets this first. On a second visit, it would go on to fail with an obscure error.
        if name == "__dataclass_params__" and name in vars(cls):
            header = f"class {cls.__name__}({cls.__bases__[0].__name__}):"
            raise TypeError(f"remove @dataclass: `{header}` is already a frozen dataclass, so just list its fields")
        super().__setattr__(name, value)


class Value(metaclass=_Frozen):
    """An immutable value. Every subclass is a frozen dataclass with slots.

    Attributes:
        shows_all_fields: whether subclasses get the `repr` of a dataclass by default.

    Example:
        >>> from dataclasses import replace
        >>> from raft_lab.raft import Value
        >>> class Point(Value):
        ...     x: int
        ...     y: int = 0
        >>> replace(Point(1), y=2)
        Point(x=1, y=2)
    """

    __slots__ = ()
    shows_all_fields: ClassVar[bool] = True


class ShownValue(Value, Shown):
    """A value that prints in several lines if it is long, and that a notebook shows as a card."""

    __slots__ = ()
    shows_all_fields = False

    def __repr__(self) -> str:
        arguments = ", ".join(f"{name}={item!r}" for name, item in shown_fields(self).items())
        return f"{type(self).__name__}({arguments})"

    def __str__(self) -> str:
        return text_of(self)

    def __dir__(self) -> list[str]:
        return [name for name in object.__dir__(self) if name != "shows_all_fields"]  # Tab would offer it as a field

    _repr_pretty_ = Shown._repr_pretty_  # IPython prefers a class's own `__repr__` to an inherited method


class FrozenMap[K, V](Shown, dict[K, V]):
    """A dict that cannot change. `with_item` and `without` return a changed copy.

    Iteration follows insertion order. Equality and hash ignore the order.

    Example:
        >>> from raft_lab.raft import FrozenMap
        >>> data = FrozenMap({"x": "1"})
        >>> data.with_item("y", "2")
        {'x': '1', 'y': '2'}
        >>> data
        {'x': '1'}
    """

    __slots__ = ("_hash", "_is_flat", "_shared")
    _hash: int
    _is_flat: bool  # see own_data.py; other maps lack it
    _shared: Any  # a `SharedMap` with the same items; most maps have none

    def with_item(self, key: K, value: V) -> FrozenMap[K, V]:
        """Return a copy with one item added or replaced.

        Args:
            key: the item's key.
            value: its value in the copy.
        """
        copy = FrozenMap(self)
        dict.__setitem__(copy, key, value)
        if len(self) > MAX_COPIED_ITEMS and hasattr(self, "_shared"):
            self._shared.log_change(key, value, copy)
        return copy

    def without(self, key: K) -> FrozenMap[K, V]:
        """Return a copy without one item.

        Args:
            key: the item's key.

        Raises:
            KeyError: there is no such item.
        """
        copy = FrozenMap(self)
        dict.__delitem__(copy, key)
        if len(self) > MAX_COPIED_ITEMS and hasattr(self, "_shared"):
            self._shared.log_change(key, ABSENT, copy)
        return copy

    def __hash__(self) -> int:  # type: ignore[override]
        try:
            return self._hash
        except AttributeError:
            object.__setattr__(self, "_hash", hash(frozenset(self.items())))
            return self._hash

    def _refuse(self, *_: object, **__: object) -> NoReturn:
        """Raise a `TypeError`, because a FrozenMap cannot change."""
        raise TypeError("a FrozenMap cannot change; use with_item(key, value) or without(key) to make a new one")

    __setitem__ = __delitem__ = __ior__ = _refuse
    clear = pop = popitem = setdefault = update = _refuse

    def __reduce__(self) -> tuple[type, tuple[dict[K, V]]]:
        return FrozenMap, (dict(self),)

    def __str__(self) -> str:
        # A state machine's data stays in one line, because sentences quote it.
        has_large_values = any(isinstance(part, ShownValue) for part in (*self, *self.values()))
        return text_of(self) if has_large_values else repr(self)


class FrozenDict[K, V](FrozenMap[K, V]):
    """A `Counter` or another special dict in a user's fields or data. You can read it like one, but not change it.

    Attributes:
        form: the name of its class. If missing keys have a default, that follows.
    """

    __slots__ = ("form",)

    def __init__(self, items: Mapping[K, V], form: tuple[Any, ...]) -> None:
        super().__init__(items)
        self.form = form

    def __missing__(self, key: K) -> Any:
        _, *default = self.form
        if not default:
            raise KeyError(key)
        return default[0]

    def __getattr__(self, name: str) -> Any:
        if name in ("elements", "most_common", "total") and self.form[0] == "Counter":
            return getattr(Counter(self), name)
        raise AttributeError(f"this dict has no attribute {name!r}")

    def __reduce__(self) -> tuple[Any, ...]:
        return FrozenDict, (dict(self), self.form)

    def __repr__(self) -> str:
        return f"{self.form[0]}({dict(self)!r})"


class FrozenList[T](tuple[T, ...]):
    """A list in a user's fields or data. It cannot change, and equals a list or a tuple with the same items."""

    is_flat = False  # see own_data.py

    def __eq__(self, other: object) -> bool:
        return tuple(self) == (tuple(other) if isinstance(other, list | tuple) else other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = tuple.__hash__

    def __repr__(self) -> str:
        return repr(list(self))


class FrozenSet[T](frozenset[T]):
    """A set in a user's fields or data. It cannot change, but the user's code gets it back as a set."""

    __slots__ = ()

    def __repr__(self) -> str:
        return repr(set(self))


class Chain[T]:
    """An immutable sequence that is cheap to extend or shorten. None stands for the empty chain.

    A chain and its extensions share one list. Items are copied only if a chain is extended in two different ways.

    Attributes:
        shared: a list that begins with this chain's items. Longer chains may append to it.
        length: how many items of that list belong to this chain.
    """

    __slots__ = ("_matches", "length", "shared")
    length: int
    shared: list[T]
    _matches: dict[int, tuple[list[T], int]]  # by their ids: other lists, and how many items are known to equal ours

    def __init__(self, item: T, previous: Chain[T] | None) -> None:
        """Create the chain that consists of `previous` and then `item`."""
        position = previous.length if previous else 0
        items = previous.shared if previous else []
        self._matches = previous._matches if previous else {}
        if len(items) == position:  # no longer chain uses the list yet
            items.append(item)
        # The list now has an item at `position`. It may be that of a longer chain, or of a thread that appended first.
        if items[position] is not item and not is_same(items[position], item):  # the first test only saves a call
            items = [*items[:position], item]
            self._matches = {}
        self.shared = items
        self.length = position + 1

    @property
    def item(self) -> T:
        """The last item."""
        return self.shared[self.length - 1]

    def prefix(self, length: int) -> Chain[T]:
        """Return the chain of the first `length` items, 1 <= length <= self.length."""
        cut: Chain[T] = Chain.__new__(Chain)
        cut.shared = self.shared
        cut.length = length
        cut._matches = self._matches
        return cut

    def begins_like(self, other: Chain[T], length: int) -> bool:
        """Return whether the first `length` items of both are equal.

        The invariants ask this about long logs at every step. Lists only grow, so what was equal stays equal.
        """
        if self.shared is other.shared:
            return True
        _, known = self._matches.get(id(other.shared), (None, 0))
        if self.shared[known:length] != other.shared[known:length]:
            return False
        if length > known and length > _MIN_MATCH:
            if len(self._matches) >= _MAX_MATCHES:
                self._matches.clear()
            self._matches[id(other.shared)] = (other.shared, length)  # the list must live on, or its id is reused
        return True

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Chain) and self.length == other.length and self.begins_like(other, self.length)

    def __hash__(self) -> int:
        return hash((self.length, self.item))

    def __reduce__(self) -> tuple[Any, ...]:
        return extend, (None, tuple(self.shared[: self.length]))

    def __repr__(self) -> str:
        return f"<Chain of length {self.length}>"


def is_same(one: Any, other: Any) -> bool:
    """Return whether one value can replace the other. Equal is not enough: 1 equals True, and a dict has an order."""
    return one is other or (one == other and _have_same_types(one, other))


def _have_same_types(one: Any, other: Any) -> bool:
    """Return whether two equal values have the same types in each place, and their dicts the same order."""
    kind = type(one)
    if kind is not type(other):
        return one is NEVER or other is NEVER  # a saved run has the plain number in its place
    if one is other or kind in (int, str):
        return True
    if compared := _compared_fields(kind):  # type: ignore[arg-type]  # classes are hashable
        return _have_same_types(compared(one), compared(other))
    if isinstance(one, tuple | list):
        other_objects = compress(zip(one, other, strict=False), map(is_not, one, other))  # long lists share most items
        return all(_have_same_types(*pair) for pair in other_objects)
    if isinstance(one, frozenset | set):
        if {*map(type, one), *map(type, other)} in ({str}, {int}):
            return True
        return sorted(map(repr, one)) == sorted(map(repr, other))
    if isinstance(one, dict):
        has_same_form = kind is not FrozenDict or is_same(one.form, other.form)  # type: ignore[attr-defined]
        has_same_keys = is_same(tuple(one), tuple(other))
        return has_same_form and has_same_keys and _have_same_types(tuple(one.values()), tuple(other.values()))
    return True


@functools.lru_cache(maxsize=256)
def _compared_fields(kind: type) -> attrgetter[Any] | None:
    """Return a function that reads those fields of a dataclass that `==` compares, or None if there are none."""
    names = [declared.name for declared in fields(kind) if declared.compare] if is_dataclass(kind) else []
    return attrgetter(*names) if names else None


def extend[T](chain: Chain[T] | None, items: Iterable[T]) -> Chain[T] | None:
    """Return `chain` followed by `items`. None is the empty chain."""
    for item in items:
        chain = Chain(item, chain)
    return chain


def freeze(value: Any) -> Any:
    """Return `value` with tuples for lists, frozensets for sets, and FrozenMaps for dicts, at every depth.

    Raises:
        HandlerError: some part of it cannot be hashed or compared.
    """
    if isinstance(value, (list, tuple)):
        items = tuple(freeze(item) for item in value)
        is_named_tuple = hasattr(value, "_fields")
        return type(value)(*items) if is_named_tuple else items
    if isinstance(value, (set, frozenset)):
        return frozenset(freeze(item) for item in value)
    if isinstance(value, Mapping):
        return FrozenMap({freeze(key): freeze(item) for key, item in value.items()})
    try:
        hash(value)
        bool(value == value)  # fails if == gives an array instead of a truth value
    except RecursionError:
        raise
    except Exception:
        raise HandlerError(_why_no_value(_culprit_in(value))) from None
    return value


def _why_no_value(part: Any) -> str:
    kind = type(part).__name__
    if isinstance(part, list | set | dict):  # anywhere else, `freeze` would have replaced it
        return (
            f"a {kind} can change, so it cannot be a command, or part of a command, a message or a dataclass: "
            "use a tuple or a frozen dataclass in its place"
        )
    return (
        f"commands, messages and a server's state must be made of values, and a {kind} is not one: "
        "use numbers, strings, tuples or frozen dataclasses. A server's own fields may also be lists, sets or dicts"
    )


def _culprit_in(value: Any) -> Any:
    """Return the innermost part of a value that cannot be hashed, such as the list in a command in a message."""
    parts = []
    if isinstance(value, tuple):
        parts = list(value)
    elif isinstance(value, FrozenMap):
        parts = list(value.values())
    elif is_dataclass(value) and isinstance(value, Hashable):
        parts = [getattr(value, declared.name) for declared in fields(value)]
    for part in parts:
        try:
            hash(part)
        except TypeError:
            return _culprit_in(part)
    return value
