"""Keep what a user's code remembers, in a server's fields or in its state machine, as values that never change.

`stored` turns lists, sets and dicts into such values, and `thawed` gives the code new ones, with the same types and in
the same order. What could not come back as it was is refused.

Each step does both, so they must be quick for large data. A stored value shares its unchanged parts with the one before
it. A collection that has no list, set or dict inside is *flat*: Python copies it without looking at its items.
"""

import builtins
from collections import Counter, OrderedDict, defaultdict
from collections.abc import (
    Callable,
    Collection,
    Container,
    Hashable,
    Iterable,
    Iterator,
    Mapping,
    MappingView,
    MutableSequence,
    MutableSet,
    Sequence,
    Set,
)
from dataclasses import fields, is_dataclass
from enum import Enum
from functools import partial
from itertools import compress, count
from operator import is_, is_not
from types import FunctionType, MethodType, ModuleType
from typing import Any

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError
from raft_lab.base.values import ABSENT, FrozenDict, FrozenList, FrozenMap, FrozenSet, freeze, is_same

frozendict: Any = getattr(builtins, "frozendict", FrozenMap)  # Python 3.15 has added it

DICTS: dict[str, Any] = {
    "Counter": Counter,
    "defaultdict": defaultdict,
    "OrderedDict": OrderedDict,
    "frozendict": frozendict,
    "FrozenMap": FrozenMap,
}
"""The kinds of dict that are stored as a `FrozenDict`, by the names that saved runs use."""

_NAME_OF = {kind: name for name, kind in DICTS.items()}
_ATOMS = frozenset({type(None), bool, int, float, str, bytes})
_USUAL_FACTORIES = (bool, int, float, str, bytes, tuple, list, set, frozenset, dict, Counter, OrderedDict)
_COLLECTIONS = (Mapping, MappingView, MutableSequence, MutableSet)
_CONSTANTS = (int, float, str, bytes, Enum, BaseException, type, FunctionType, ModuleType, partial)
"""These have attributes, or their subclasses have. But programs treat them as constants."""
_ADVICE = (
    "Use numbers, strings, tuples, frozen dataclasses, lists, sets, dicts, Counter, defaultdict or OrderedDict instead"
)


class CannotBeKept(HandlerError):
    """A value in a user's fields or data could not come back as it was."""


def stored(value: Any, old: Any = ABSENT) -> Any:
    """Return a value that never changes, and from which `thawed` makes `value` again.

    Args:
        value: what the user's code has left in a field, in its data or in a reply.
        old: what was stored there before. If nothing has changed, this is returned.

    Raises:
        HandlerError: some part of the value could not come back as it was.
    """
    kind = type(value)
    if kind in _ATOMS or value is old:
        return value
    if kind in (list, FrozenList):
        return _stored_list(value, old)
    if kind in (set, FrozenSet):
        return _stored_set(value, old)
    if kind is dict or kind is FrozenDict or kind in _NAME_OF:
        return _stored_dict(value, old)
    if isinstance(value, tuple):
        return _with_items(value, [item if type(item) in _ATOMS else stored(item) for item in value])
    if isinstance(value, _COLLECTIONS) or _can_change(value):
        raise CannotBeKept(f"a server cannot keep an object of the class {kind.__name__} between steps. {_ADVICE}")
    freeze(value)  # raises if it cannot be hashed or compared
    if isinstance(value, frozenset):
        _check_constants(value)
    elif is_dataclass(value) and not isinstance(value, type) and not is_ours(kind):
        _check_constants([getattr(value, field.name, None) for field in fields(value)])
    return value


def _check_constants(items: Collection[Any], known: Container[Any] = ()) -> None:
    """Refuse the keys, members or fields that can change. Those that are `known` have been checked before."""
    if not _ATOMS.issuperset(map(type, items)):
        for item in items:
            if item not in known:
                stored(item)


def _stored_set(value: Set[Any], old: object) -> FrozenSet[Any]:
    before: FrozenSet[Any] = old if type(old) is FrozenSet else FrozenSet()
    if before is old and set(map(id, before)) == set(map(id, value)):
        return before
    _check_constants(value, before)
    return FrozenSet(value)


def _stored_list(value: Sequence[Any], old: object) -> FrozenList[Any]:
    before: FrozenList[Any] = old if type(old) is FrozenList else FrozenList()
    kept = count_identical(before, value) if before.is_flat else 0
    rest = value[kept:]
    items = [stored(item, before[place] if place < len(before) else ABSENT) for place, item in enumerate(rest, kept)]
    if before is old and len(before) == len(value) and all(map(is_, before[kept:], items)):
        return before
    result = FrozenList(before[:kept] + tuple(items))
    result.is_flat = all(map(is_, items, rest))
    return result


def _stored_dict(value: Mapping[Any, Any], old: object) -> FrozenMap[Any, Any]:
    before = old if isinstance(old, FrozenMap) else FrozenMap()
    items = {
        key: item if type(item) in _ATOMS else stored(item, before.get(key, ABSENT)) for key, item in value.items()
    }
    _check_constants(value, before)
    form = _form_of(value)
    has_same_items = len(before) == len(items) and all(map(is_, before.values(), items.values()))
    if before is old and has_same_items and all(map(is_, before, items)) and is_same(getattr(old, "form", ()), form):
        return before
    result = FrozenDict(items, form) if form else FrozenMap(items)
    result._is_flat = all(map(is_, items.values(), value.values()))
    return result


def _form_of(value: Mapping[Any, Any]) -> tuple[Any, ...]:
    """Return the `form` of a `FrozenDict` for this dict, or () if it is a plain one."""
    match value:
        case FrozenDict():
            return value.form
        case Counter():
            return ("Counter", 0)
        case defaultdict() if value.default_factory is not None:
            is_tree = getattr(value.default_factory(), "default_factory", None) is value.default_factory
            return ("tree",) if is_tree else ("defaultdict", _default_of(value.default_factory))
    return () if type(value) is dict else (_NAME_OF[type(value)],)


def _default_of(factory: Callable[[], Any]) -> Any:
    """Return what the function of a defaultdict makes. Only that is stored, because a file cannot contain code."""
    variables = [cell.cell_contents for cell in getattr(factory, "__closure__", None) or ()]
    are_constants = all(type(one) in (*_ATOMS, tuple, frozenset) or callable(one) for one in variables)
    sees_changes = isinstance(factory, MethodType) or not are_constants
    default = stored(factory())
    if sees_changes or not is_same(default, stored(factory())):
        raise CannotBeKept(
            "a server can keep a defaultdict only if its default is always the same, as in defaultdict(list) or "
            "defaultdict(lambda: 1). Use a dict and its method setdefault instead"
        )
    return default


def _can_change(value: Any) -> bool:
    """Return whether an object may change in place, so that a later step would change the earlier ones."""
    if is_dataclass(value) and not isinstance(value, type):
        return not value.__dataclass_params__.frozen  # type: ignore[attr-defined]
    kind: Any = type(value)
    if isinstance(value, _CONSTANTS) or (is_ours(kind) and not isinstance(value, Iterator)):
        return False
    has_attributes = hasattr(value, "__dict__") or isinstance(value, Iterator)
    return has_attributes or (kind.__eq__ is object.__eq__ and bool(getattr(value, "__slots__", None)))


def thawed(value: Any) -> Any:
    """Undo `stored`. The result has its own lists, sets and dicts, which the user's code may change."""
    kind = type(value)
    if kind is FrozenList:
        return list(value if value.is_flat else map(thawed, value))
    if kind is FrozenSet:
        return set(value)
    if kind is FrozenMap:
        return _thawed_items(value)
    if kind is FrozenDict:
        name, *default = value.form
        if name == "tree":
            return _tree(_thawed_items(value))
        if name == "defaultdict":
            return defaultdict(_factory_for(*default) if default else None, _thawed_items(value))
        return DICTS[name](_thawed_items(value))
    if isinstance(value, tuple) and _has_collections(value):
        return _with_items(value, list(map(thawed, value)))
    return value


def _thawed_items(items: FrozenMap[Any, Any]) -> dict[Any, Any]:
    if getattr(items, "_is_flat", False) or not _has_collections(items.values()):
        return dict(items)
    return {key: thawed(item) for key, item in items.items()}


def _has_collections(items: Iterable[object]) -> bool:
    return any(issubclass(kind, (tuple, FrozenMap, FrozenSet)) for kind in set(map(type, items)))


def _tree(items: Iterable[Any] = ()) -> defaultdict[Any, Any]:
    """Return a defaultdict whose default is another such dict."""
    return defaultdict(_tree, items)


def _factory_for(default: Any) -> Callable[[], Any]:
    example = thawed(default)
    is_empty = type(example) in _USUAL_FACTORIES and not example
    return type(example) if is_empty else partial(thawed, default)


def _with_items(original: tuple[Any, ...], items: list[Any]) -> tuple[Any, ...]:
    """Return a tuple, or a named tuple of the same class, with these items."""
    return original if all(map(is_, original, items)) else tuple.__new__(type(original), items)


def special_dict(items: Mapping[Any, Any], form: object) -> FrozenDict[Any, Any]:
    """Return a `FrozenDict` that a file or another process describes, or raise a `ValueError`."""
    if not (type(form) is tuple and len(form) in (1, 2) and form[0] in (*DICTS, "tree")):
        raise ValueError(f"{form!r:.100} is no kind of dict")
    return FrozenDict(items, form)


def count_identical(one: Sequence[object], other: Sequence[object]) -> int:
    """Return how many items at the beginning of both are the very same objects."""
    places_that_differ = compress(count(), map(is_not, one, other))
    return next(places_that_differ, min(len(one), len(other)))


def key_order(value: Any) -> tuple[Hashable, ...]:
    """Return the keys of all dicts in a stored value, in order. Code can see that order, but `==` ignores it."""
    if isinstance(value, FrozenMap):
        inner = () if getattr(value, "_is_flat", False) else value.values()
        return (*value, *(key for item in inner for key in key_order(item)))
    if isinstance(value, tuple):
        return tuple(key for item in value for key in key_order(item))
    return ()
