"""Keep what a user's code remembers, in a server's fields or in its state machine, as values that never change.

`stored` turns lists, sets and dicts into such values, and `thawed` gives the code new ones, with the same types and in
the same order. What could not come back as it was is refused.

Each step does both, so they must be quick for large data. A stored value shares its unchanged parts with the one before
it. A collection that has no list, set or dict inside is *flat*: Python copies it without looking at its items.

No loop in Python may visit every item of a large collection. So the items of one class are copied or compared together,
with `map`, and then all of their own items together, level by level. Only what has changed is stored one by one.
"""

import builtins
import re
from bisect import bisect_right
from collections import Counter, OrderedDict, defaultdict
from collections.abc import (
    Callable,
    Collection,
    Container,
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
from itertools import accumulate, chain, compress, count, islice, repeat
from operator import is_, is_not, ne
from types import FunctionType, MethodType, ModuleType
from typing import Any

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError
from raft_lab.base.shared_map import MAX_SHARED_CHANGES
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
_STORED_AS: dict[type, type] = {list: FrozenList, dict: FrozenMap, set: FrozenSet, tuple: tuple}
_CHANGEABLE = (list, set, dict)
_WITH_PARTS = (*_CHANGEABLE, tuple, frozendict)
_TRUE_BYTE = re.compile(b"\x01")
_FEW = 16  # so few items are quicker to handle one by one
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
    if before is old and len(before) == len(value) and set(map(id, before)) == set(map(id, value)):
        return before
    _check_constants(value, before)
    return FrozenSet(value)


def _stored_list(value: Sequence[Any], old: object) -> FrozenList[Any]:
    before: FrozenList[Any] = old if type(old) is FrozenList else FrozenList()
    items = list(before[: len(value)])
    items += repeat(ABSENT, len(value) - len(items))
    changes = _stored_changes(value, items)
    if before is old and len(before) == len(value) and not changes:
        return before
    for place, item in changes.items():
        items[place] = item
    result = FrozenList(items)
    result.is_flat = _are_flat(changes.values() if before.is_flat else items)
    return result


def _stored_dict(value: Mapping[Any, Any], old: object) -> FrozenMap[Any, Any]:
    before = old if isinstance(old, FrozenMap) else FrozenMap()
    keys, values, form = list(value), list(value.values()), _form_of(value)
    keeps_all_keys = len(before) <= len(keys) and all(map(is_, before, keys))
    if keeps_all_keys:
        olds = [*before.values(), *repeat(ABSENT, len(keys) - len(before))]
    else:
        olds = list(map(before.get, keys, repeat(ABSENT)))
    changes = _stored_changes(values, olds)
    _check_constants(keys[len(before) :] if keeps_all_keys else keys, before)
    extends_old = before is old and keeps_all_keys and is_same(getattr(old, "form", ()), form)
    if extends_old and not changes:
        return before
    if extends_old and not form and len(changes) <= MAX_SHARED_CHANGES:
        result = before
        for place, item in changes.items():
            result = result.with_item(keys[place], item)
    else:
        items = dict(before) if keeps_all_keys else dict(zip(keys, olds, strict=True))
        items.update({keys[place]: item for place, item in changes.items()})
        result = FrozenDict(items, form) if form else FrozenMap(items)
    result._is_flat = _are_flat(changes.values() if is_flat(before) else result.values())
    return result


def is_flat(items: FrozenMap[Any, Any]) -> bool:
    """Return whether a stored dict is flat. One from a file or from a `ChangeLog` does not know that at first."""
    if not hasattr(items, "_is_flat"):
        items._is_flat = _are_flat(items.values())
    return items._is_flat


def _are_flat(items: Collection[Any]) -> bool:
    """Return whether there is no list, set or dict in these stored values."""
    if not _has_collections(items):
        return True
    for item in items:
        if isinstance(item, FrozenList | FrozenSet | FrozenMap) or (isinstance(item, tuple) and not _are_flat(item)):
            return False
    return True


def _stored_changes(values: Sequence[Any], olds: Sequence[Any]) -> dict[int, Any]:
    """Store each value that differs from the old one in its place. Return them by their places, in ascending order."""
    changes = {}
    for place in _places_that_may_differ(values, olds):
        item = stored(values[place], olds[place])
        if item is not olds[place]:
            changes[place] = item
    return changes


def _places_that_may_differ(values: Sequence[Any], olds: Sequence[Any]) -> list[int]:
    """Return places in ascending order. In all others, the value is just what `thawed` makes of the old one."""
    are_other_objects = bytes(map(is_not, values, olds))  # bytes are much quicker to search than a list
    if are_other_objects.count(1) <= _FEW:
        return [match.start() for match in _TRUE_BYTE.finditer(are_other_objects)]
    kinds = list(map(type, values))
    suspects: list[int] = []
    for kind in set(compress(kinds, are_other_objects)):
        are_chosen = list(map(is_, kinds, repeat(kind)))
        if kind not in _STORED_AS:
            suspects += compress(compress(count(), are_chosen), compress(are_other_objects, are_chosen))
            continue
        places = list(compress(count(), are_chosen))
        found = _collections_that_may_differ(kind, list(compress(values, are_chosen)), list(compress(olds, are_chosen)))
        suspects += (places[number] for number in found)
    return sorted(suspects)


def _collections_that_may_differ(kind: type, values: list[Any], olds: list[Any]) -> set[int]:
    """Do the same as `_places_that_may_differ`, for collections of one class. This uses the two lists up."""
    suspects: set[int] = set()

    def set_aside(differences: Iterable[object]) -> None:
        for place in list(compress(count(), differences)):
            suspects.add(place)
            values[place] = olds[place] = kind()

    set_aside(map(is_not, map(type, olds), repeat(_STORED_AS[kind])))
    lengths = list(map(len, values))
    set_aside(map(ne, lengths, map(len, olds)))
    # Now their items line up. If an equal set has another order, it is only suspected in vain.
    inner = _places_that_may_differ(_all_items(values), _all_items(olds))
    if kind is dict:
        inner += _places_that_may_differ(_all_items(map(dict.values, values)), _all_items(map(dict.values, olds)))
    if inner:
        ends = list(accumulate(map(len, values)))
        suspects.update(bisect_right(ends, place) for place in inner)
    return suspects


def _all_items(collections: Iterable[Iterable[Any]]) -> list[Any]:
    return list(chain.from_iterable(collections))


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
    one, other = factory(), factory()
    default = stored(one)
    if sees_changes or not is_same(default, stored(other)):
        raise CannotBeKept(
            "a server can keep a defaultdict only if its default is always the same, as in defaultdict(list) or "
            "defaultdict(lambda: 1). Use a dict and its method setdefault instead"
        )
    refuse_shared_parts({"a defaultdict's default": one, "its next default": other})
    return default


def refuse_shared_parts(values: Mapping[str, Any]) -> None:
    """Refuse values, given by their names, that have one list, set or dict in two places. `thawed` would make two.

    Raises:
        HandlerError: there is such a part.
    """
    ids: set[int] = set()
    level = list(values.values())
    while kinds := {kind for kind in set(map(type, level)) - _ATOMS if issubclass(kind, _WITH_PARTS)}:
        next_level: list[Any] = []
        for kind in kinds:
            parts = list(compress(level, map(is_, map(type, level), repeat(kind))))
            if _is_changeable(kind):
                expected = len(ids) + len(parts)
                ids.update(map(id, parts))
                if len(ids) < expected:
                    _name_shared_part(values.items(), {})
            if issubclass(kind, Mapping):
                next_level += chain.from_iterable(map(kind.values, parts))
            elif not issubclass(kind, set):
                next_level += chain.from_iterable(parts)
        level = next_level


def _is_changeable(kind: type) -> bool:
    return issubclass(kind, _CHANGEABLE) and not issubclass(kind, FrozenMap)


def _name_shared_part(values: Iterable[tuple[str, Any]], names: dict[int, str]) -> None:
    """Raise the error for the first part that occurs again. `names` has those so far, by their ids."""
    for name, value in values:
        if id(value) in names:
            kind = next(kind.__name__ for kind in _CHANGEABLE if isinstance(value, kind))
            raise CannotBeKept(
                f"{names[id(value)]:.100} and {name:.100} are the same {kind}, but a server cannot keep one {kind} in "
                f"two places. Give each place its own {kind}, with .copy() or with a comprehension such as "
                "{key: [] for key in keys}"
            )
        if isinstance(value, Mapping | list | tuple):
            items = value.items() if isinstance(value, Mapping) else enumerate(value)
            _name_shared_part(((f"{name}[{key!r}]", item) for key, item in items), names)
        if _is_changeable(type(value)):
            names[id(value)] = name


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
        return list(value if value.is_flat else _all_thawed(value))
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
    result = dict(items)
    if not is_flat(items):
        result.update(zip(items, _all_thawed(items.values()), strict=True))
    return result


def _all_thawed(items: Collection[Any]) -> Iterable[Any]:
    """Thaw each of these items. If that would change none of them, this may return the collection itself."""
    if len(items) <= _FEW:
        return map(thawed, items)
    kinds = set(map(type, items))
    if not any(issubclass(kind, (tuple, FrozenMap, FrozenSet)) for kind in kinds):
        return items
    if len(kinds) == 1:
        return _thawed_together(kinds.pop(), items)
    kind_of_each = list(map(type, items))
    copies = {kind: iter(_all_thawed(list(compress(items, map(is_, kind_of_each, repeat(kind)))))) for kind in kinds}
    return map(next, map(copies.__getitem__, kind_of_each))


def _thawed_together(kind: type, collections: Collection[Any]) -> Iterable[Any]:
    """Thaw many collections of one class."""
    if kind is FrozenSet:
        return map(set, collections)
    if kind is FrozenDict:
        return map(thawed, collections)
    inner = _all_items(map(dict.values, collections) if kind is FrozenMap else collections)
    copies = _all_thawed(inner)
    if kind is FrozenMap:
        return map(dict, collections if copies is inner else map(zip, collections, repeat(iter(copies))))
    if kind is FrozenList:
        parts = collections if copies is inner else map(islice, repeat(iter(copies)), map(len, collections))
        return map(list, parts)
    return collections if copies is inner else map(thawed, collections)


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


def count_identical(one: Collection[object], other: Collection[object]) -> int:
    """Return how many items at the beginning of both are the very same objects."""
    places_that_differ = compress(count(), map(is_not, one, other))
    return next(places_that_differ, min(len(one), len(other)))
