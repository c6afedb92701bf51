"""Keep a value for later. One that can change is put into words at once, so no later line can falsify it."""

import functools
from enum import Enum
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.base.values import FrozenMap, Value
from raft_lab.guard.tracing.fields import shown
from raft_lab.raft.log import Log

_MAX_ITEMS = 12  # of a tuple or a frozenset that is kept as it is

FIXED: set[type] = {type(None), bool, int, float, str, bytes, Log, FrozenMap}
"""The classes whose objects never change. It grows by those of ours that `is_fixed` meets."""


class Described(NamedTuple):
    """What is kept of a value that can change, or that is large.

    Attributes:
        kind: its class.
        text: the value in a few words, or ''.
        length: the length of a list, or else None.
    """

    kind: type
    text: str
    length: int | None = None


_described = functools.lru_cache(maxsize=1024)(Described)  # a run has the same few again and again


def is_fixed(kind: type) -> bool:
    """Return whether the objects of a class never change."""
    if kind in FIXED:
        return True
    if issubclass(kind, Value) and is_ours(kind):
        FIXED.add(kind)
    return issubclass(kind, (Value, Enum))


def kept(value: Any) -> Any:
    """Return the value itself if it cannot change, and otherwise `Described`. This runs none of the user's code."""
    kind = type(value)
    if kind is tuple or kind is frozenset:
        if len(value) <= _MAX_ITEMS and FIXED.issuperset(map(type, value)):
            return value
    elif is_fixed(kind):
        return value
    return _described(kind, shown(value), list.__len__(value) if issubclass(kind, list) else None)


def text_of(kept_value: Any) -> str:
    """Return a kept value in a few words, or ''."""
    return kept_value.text if isinstance(kept_value, Described) else shown(kept_value)
