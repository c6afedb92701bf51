"""Run a user's `apply` on ordinary dicts, lists and sets, although a server's state never changes.

The program gets a copy of the data, and what it returns is frozen again. So earlier steps keep their data, and Back,
snapshots and searches work as with any other state machine.
"""

import copy
from collections import Counter, defaultdict
from collections.abc import Hashable, Mapping, MappingView
from enum import Enum
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.usage_warnings import warn
from raft_lab.base.values import ABSENT, MAX_COPIED_ITEMS, FrozenList, FrozenMap, FrozenSet, freeze
from raft_lab.guard.checks import mistake

_COLLECTIONS = (Mapping, MappingView, list, tuple, set, frozenset)
_FROZEN_COLLECTIONS = frozenset({FrozenMap, FrozenList, FrozenSet, tuple})
_MAX_SHARED_CHANGES = 8  # if a command changes more items of a large dict, the next version is stored whole


class _Dict(dict[Any, Any]):
    """A dict that also has the methods of a `FrozenMap`, which our own state machines and older programs use."""

    def with_item(self, key: object, value: object) -> "_Dict":
        return _Dict({**self, key: value})

    def without(self, key: object) -> "_Dict":
        rest = _Dict(self)
        del rest[key]
        return rest

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(freeze(self))


class _List(list[Any]):
    """A list to which a tuple can be added. Older programs got their lists back as tuples."""

    def __add__(self, other: Any) -> "_List":
        return _List([*self, *other]) if isinstance(other, list | tuple) else NotImplemented


def run_on_a_copy(server: Any, data: Any, op: Any) -> tuple[Any, Any]:
    """Let a server apply a command to a copy of `data`. Return the new data and the reply, both frozen.

    Raises:
        HandlerError: `apply` has returned something else than data and a reply, or they cannot be stored.
    """
    cls = type(server)
    working_copy = _working_copy(data, cls.first_data)
    match result := server.apply(working_copy, op):
        case [new_data, reply] if result is not working_copy or not isinstance(result, list):
            if isinstance(working_copy, dict) and (reply is working_copy or isinstance(new_data, bool)):
                warn(mistake("reply comes first", cls, result=f"{result!r:.100}"))
            return _stored_after(data, new_data, cls), stored(reply, cls)
        case _ if result is working_copy or (result is None and isinstance(working_copy, dict | list | set)):
            return _stored_after(data, working_copy, cls), None  # it has no reply
    raise HandlerError(mistake("apply returned", cls, result=f"{result!r:.100}"))


def _working_copy(data: Any, first_data: Any) -> Any:
    """Return a copy of the data that a program may change, of the same kind as its `first_data`."""
    if not isinstance(data, Hashable):  # such as a deque, which is stored as it is
        return copy.deepcopy(data)
    thawed = _thawed(data)
    is_special_dict = isinstance(first_data, dict) and type(first_data) not in (dict, FrozenMap)
    if is_special_dict and isinstance(thawed, dict):  # such as a Counter or a defaultdict
        special = copy.copy(first_data)
        special.clear()
        special.update(thawed)
        return special
    return thawed


def _thawed(value: Any) -> Any:
    """Undo `stored`."""
    if type(value) is FrozenMap:
        is_flat = _FROZEN_COLLECTIONS.isdisjoint(map(type, value.values()))  # then copying is much quicker
        return _Dict(value if is_flat else {key: _thawed(item) for key, item in value.items()})
    if type(value) is FrozenList:
        return _List(map(_thawed, value))
    if type(value) is tuple:
        return tuple(map(_thawed, value))
    return set(value) if type(value) is FrozenSet else value


def stored(value: Any, cls: type) -> Any:
    """Return the data or a reply of the program in `cls` as a server stores it.

    Raises:
        HandlerError: it contains an object that servers cannot compare.
    """
    if not isinstance(value, (Hashable, *_COLLECTIONS)):
        return value  # each command gets a deep copy of it
    return _frozen(value, cls)


def _frozen(value: Any, cls: type) -> Any:
    if isinstance(value, Mapping):
        for item in value.values():
            if isinstance(item, Counter | defaultdict):
                warn(f"{mistake('becomes a plain dict', cls, kind=type(item).__name__)}.")
        return FrozenMap({key: _frozen(item, cls) for key, item in value.items()})
    if isinstance(value, set | FrozenSet):
        return FrozenSet(value)
    if isinstance(value, list | FrozenList | MappingView):
        return FrozenList(_frozen(item, cls) for item in value)  # type: ignore[union-attr]  # views are iterable
    if type(value) is tuple:
        return tuple(_frozen(item, cls) for item in value)
    if _equals_only_itself(value):
        raise HandlerError(mistake("object in the data", cls, kind=f"an object of the class {type(value).__name__}"))
    return freeze(value)


def _equals_only_itself(value: object) -> bool:
    """Return whether this is an object with fields that `==` ignores. Each server would have a different one."""
    compares_identity = type(value).__eq__ is object.__eq__
    is_constant = isinstance(value, Enum) or callable(value)
    return compares_identity and not is_constant and bool(getattr(value, "__dict__", None))


def _stored_after(old: Any, new: Any, cls: type) -> Any:
    """Store the `new` data. A large dict shares its items with the `old` one, so that long runs stay small."""
    if type(old) is not FrozenMap or not isinstance(new, dict) or len(old) <= MAX_COPIED_ITEMS:
        return stored(new, cls)
    touched = {key: _frozen(item, cls) for key, item in new.items() if old.get(key, ABSENT) is not item}
    changed = {key: item for key, item in touched.items() if repr(old.get(key, ABSENT)) != repr(item)}
    removed = old.keys() - new.keys()
    if len(changed) + len(removed) > _MAX_SHARED_CHANGES:
        return stored(new, cls)
    shared = old
    for key in removed:
        shared = shared.without(key)
    for key, item in changed.items():
        shared = shared.with_item(key, item)
    has_same_order = list(shared) == list(new)
    return shared if has_same_order else stored(new, cls)
