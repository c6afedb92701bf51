"""Run a user's `apply` on ordinary dicts, lists and sets, although a server's state never changes.

The program gets a copy of the data, and what it returns is frozen again. So earlier steps keep their data, and Back,
snapshots and searches work as with any other state machine.
"""

import copy
from collections import deque
from collections.abc import Hashable, ItemsView, KeysView, ValuesView
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.own_data import DICTS, stored, thawed
from raft_lab.base.shared_map import sharing_items
from raft_lab.base.usage_warnings import warn
from raft_lab.base.values import ABSENT, FrozenMap, is_same
from raft_lab.guard.checks import mistake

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
            return _stored_after(data, new_data), stored_data(reply)
        case _ if result is working_copy or (result is None and isinstance(working_copy, dict | list | set)):
            return _stored_after(data, working_copy), None  # it has no reply
    raise HandlerError(mistake("apply returned", cls, result=f"{result!r:.100}"))


def _working_copy(data: Any) -> Any:
    """Return a copy of the data that a program may change."""
    if not isinstance(data, Hashable):  # such as a deque, which is stored as it is
        return copy.deepcopy(data)
    return _Dict(thawed(data)) if type(data) is FrozenMap else thawed(data)


def _stored_after(old: Any, value: Any) -> Any:
    """Store the data after a command. Each server applies it, and those that get the same data share one copy."""
    new = stored_data(value, old)
    if isinstance(new, FrozenMap | tuple):  # other objects may compare less than they contain
        for before, after in list(_latest_changes):
            if before is old and is_same(after, new):
                return after
        _latest_changes.append((old, new))
    return new


def stored_data(value: Any, old: Any = ABSENT) -> Any:
    """Return the data or a reply of a user's program as a server stores it. `old` is the data before the command.

    Raises:
        HandlerError: it contains an object that a server cannot keep.
    """
    if type(value) in (_Dict, FrozenMap):
        value = dict(value)
    elif type(value) not in _STORED_KINDS and not isinstance(value, Hashable):
        return value  # each command gets a deep copy of it
    return sharing_items(old, stored(value, old))
