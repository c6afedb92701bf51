"""Run a user's `apply` on ordinary dicts, lists and sets, although a server's state never changes.

The program gets a copy of the data, and what it returns is frozen again. So earlier steps keep their data, and Back,
snapshots and searches work as with any other state machine.
"""

import copy
from collections import deque
from collections.abc import Callable, Hashable, ItemsView, Iterator, KeysView, ValuesView
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.own_data import DICTS, is_flat, refuse_shared_parts, stored, thawed
from raft_lab.base.shared_map import changed_keys, is_same_version, sharing_items
from raft_lab.base.usage_warnings import warn
from raft_lab.base.values import ABSENT, MAX_COPIED_ITEMS, FrozenMap, FrozenSet, is_same
from raft_lab.guard.checks import mistake, own_fields

_STORED_KINDS = (dict, list, set, *DICTS.values())
_latest_changes: deque[tuple[Any, Any]] = deque(maxlen=32)  # the data before and after some commands


class _Dict(dict[Any, Any]):
    """A dict that also has the methods of a `FrozenMap`, because our own `apply` uses these, and users call that."""

    def with_item(self, key: object, value: object) -> "_Dict":
        return _Dict({**self, key: value})

    def without(self, key: object) -> "_Dict":
        rest = _Dict(self)
        del rest[key]
        return rest


def _after_copying_all(method: Callable[..., Any]) -> Callable[..., Any]:
    """Return a method of `_LargeDict` that may hand out any of its values."""

    def call(self: "_LargeDict", *arguments: Any) -> Any:
        self.copy_all()
        return method(self, *arguments)

    return call


def _after_copying_one(method: Callable[..., Any]) -> Callable[..., Any]:
    """Return a method of `_LargeDict` that hands out the value of one key."""

    def call(self: "_LargeDict", key: Any, *default: Any) -> Any:
        if key in self:
            self[key] = thawed(dict.__getitem__(self, key))
        return method(self, key, *default)

    return call


class _LargeDict(_Dict):
    """Data with many lists, sets or dicts as its values. Each stays frozen until the program asks for it.

    So a command pays only for the values that it uses. Thawing a value a second time changes nothing.
    """

    def copy_all(self) -> None:
        self.update(thawed(FrozenMap(dict.items(self))))

    def __iter__(self) -> Iterator[Any]:
        """Without this method, `dict(data)` and `{**data}` would read the values behind the back of `__getitem__`."""
        return super().__iter__()

    __getitem__ = _after_copying_one(dict.__getitem__)
    get = _after_copying_one(dict.get)
    pop = _after_copying_one(dict.pop)
    setdefault = _after_copying_one(dict.setdefault)
    items = _after_copying_all(dict.items)
    popitem = _after_copying_all(dict.popitem)
    values = _after_copying_all(dict.values)
    __eq__ = _after_copying_all(dict.__eq__)
    __ne__ = _after_copying_all(dict.__ne__)
    __repr__ = _after_copying_all(dict.__repr__)


def run_on_a_copy(server: Any, data: Any, op: Any) -> tuple[Any, Any]:
    """Let a server apply a command to a copy of `data`. Return the new data and the reply, both frozen.

    Raises:
        HandlerError: `apply` has returned something else than data and a reply, or they cannot be stored.
    """
    cls = type(server)
    working_copy = _working_copy(data)
    match result := server.apply(working_copy, op):
        case [new_data, reply] if result is not working_copy or not isinstance(result, list):
            if isinstance(working_copy, dict) and (reply is working_copy or isinstance(new_data, bool)):
                warn(mistake("reply comes first", cls, result=f"{result!r:.100}"))
            if isinstance(reply, KeysView | ValuesView | ItemsView):
                reply = list(reply)
            return _stored_after(server, data, new_data), stored_data(reply)
        case _ if result is working_copy or (result is None and isinstance(working_copy, dict | list | set)):
            return _stored_after(server, data, working_copy), None  # it has no reply
    raise HandlerError(mistake("apply returned", cls, result=f"{result!r:.100}"))


def _working_copy(data: Any) -> Any:
    """Return a copy of the data that a program may change."""
    if not isinstance(data, Hashable):  # such as a deque, which is stored as it is
        return copy.deepcopy(data)
    if type(data) is not FrozenMap:
        return thawed(data)
    if is_flat(data):
        return _Dict(data)
    return _LargeDict(data) if len(data) > MAX_COPIED_ITEMS else _Dict(thawed(data))


def _stored_after(server: Any, old: Any, value: Any) -> Any:
    """Store the data after a command. Each server applies it, and those that get the same data share one copy."""
    unfrozen = value
    if type(value) is _LargeDict:  # what the program has not asked for stays frozen
        value = dict(dict.items(value))
        unfrozen = {key: value[key] for key in changed_keys(old, value)}
    new = stored_data(value, old)
    if not isinstance(new, FrozenMap | FrozenSet | tuple):  # other objects may compare less than they contain
        return new
    fields = own_fields(server)
    if fields or not (isinstance(new, FrozenMap) and is_flat(new)):
        refuse_shared_parts({"data": unfrozen, **fields})
    for before, after in list(_latest_changes):
        if before is old and (is_same_version(after, new) or is_same(after, new)):
            return after
    new = sharing_items(old, new)
    _latest_changes.append((old, new))
    return new


def stored_data(value: Any, old: Any = ABSENT) -> Any:
    """Return the data or a reply of a user's program as a server stores it. `old` is the data before the command.

    Raises:
        HandlerError: it contains an object that a server cannot keep.
    """
    if type(value) in (_Dict, _LargeDict, FrozenMap):
        value = dict(value)
    elif type(value) not in _STORED_KINDS and not isinstance(value, Hashable):
        return value  # each command gets a deep copy of it
    return stored(value, old)
