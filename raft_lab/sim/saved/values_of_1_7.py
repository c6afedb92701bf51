"""Read a user's dataclass as raft_lab 1.7 wrote it.

That version wrote tuples, named tuples, sets and maps as plain lists, and enums as their values. Only the type hints
can tell them apart. Without a hint that fits, a list becomes a tuple.
"""

from collections.abc import Mapping, Set as AbstractSet
from enum import Enum
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin

from raft_lab.base.values import FrozenMap, Value
from raft_lab.sim.saved.values import decode, is_own, type_hints


def fields_of_1_7(kind: type, fields: dict[str, Any]) -> dict[str, Any]:
    """Return the values of the fields of a dataclass or a named tuple."""
    hints = type_hints(kind)
    return {name: _read(data, hints.get(name)) for name, data in fields.items()}


def _read(data: Any, hint: Any) -> Any:
    if get_origin(hint) in (Union, UnionType):
        options = [option for option in get_args(hint) if option is not NoneType]
        hint = options[0] if len(options) == 1 else None
    kind = get_origin(hint) or hint
    if not isinstance(kind, type):
        kind = object
    if isinstance(data, list):
        return _read_list(data, kind, get_args(hint))
    if issubclass(kind, Enum) and issubclass(kind, type(data)):
        return next((member for member in kind if member == data), data)
    is_our_value = issubclass(kind, Value) and not is_own(kind) and isinstance(data, dict)
    return decode(data, kind if is_our_value else Any)


def _read_list(items: list[Any], kind: Any, hints: tuple[Any, ...]) -> Any:
    if hasattr(kind, "_fields") and len(kind._fields) == len(items):
        return tuple.__new__(kind, fields_of_1_7(kind, dict(zip(kind._fields, items, strict=True))).values())
    if issubclass(kind, Mapping) and all(isinstance(pair, list) and len(pair) == 2 for pair in items):
        return FrozenMap(_read_list(pair, tuple, hints) for pair in items)
    if Ellipsis in hints or len(hints) != len(items):
        hints = (hints[0] if hints else None,) * len(items)
    values = map(_read, items, hints)
    return frozenset(values) if issubclass(kind, AbstractSet) else tuple(values)
