"""Keep a value for later. One that can change is put into words at once, so no later line can falsify it."""

import functools
from collections.abc import Callable
from enum import Enum
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.base.values import FrozenMap, Value
from raft_lab.guard.tracing.fields import cached_by_class, can_be_shown, shown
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


_described: Callable[[type, str, int | None], Described] = functools.lru_cache(maxsize=1024)(Described)
"""Shares them, because a run has the same few again and again."""


@cached_by_class
def is_fixed(kind: type) -> bool:
    """Return whether the objects of a class never change."""
    if kind in FIXED:
        return True
    if issubclass(kind, Value) and is_ours(kind):
        FIXED.add(kind)
    return issubclass(kind, (Value, Enum))


@cached_by_class
def _without_words(kind: type) -> Described | None:
    """Return what is kept of any object of a class, such as a method or a page's message; or None if they differ."""
    return None if can_be_shown(kind) or is_fixed(kind) else Described(kind, "")


def kept(value: Any) -> Any:
    """Return the value itself if it cannot change, and otherwise `Described`. This runs none of the user's code."""
    kind = type(value)
    if kind is tuple or kind is frozenset:
        if len(value) <= _MAX_ITEMS and FIXED.issuperset(map(type, value)):
            return value
    elif kind is not list and kind is not dict:
        if without_words := _without_words(kind):
            return without_words
        if is_fixed(kind):
            return value
    return _described(kind, shown(value), list.__len__(value) if issubclass(kind, list) else None)


def text_of(kept_value: Any) -> str:
    """Return a kept value in a few words, or ''."""
    return kept_value.text if isinstance(kept_value, Described) else shown(kept_value)
