"""Read the forms that own_values.py writes. Only a run with a user's values imports this module."""

import contextlib
from collections.abc import Mapping
from enum import Enum, Flag
from typing import Any

from raft_lab.base.files import Unreadable
from raft_lab.base.values import FrozenList, FrozenMap
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.own_classes import OwnClasses
from raft_lab.sim.saved.own_values import BUILT_IN, ENGINE, field_names
from raft_lab.sim.saved.values import decode
from raft_lab.sim.saved.values_of_1_7 import fields_of_1_7

_WORKING_COPIES: dict[str, type] = {"_Dict": FrozenMap, "_List": FrozenList}
"""Up to version 2.0, `apply` got the parts of its data in classes with these names, and could put them into values."""


def decode_own(classes: OwnClasses, data: Any) -> Any:
    """Return the value of one of those forms, or `NotImplemented` for any other data."""
    match data:
        case {"own": str(label), "member": str() | int() as member}:
            return _member(classes.find(label, ()), member)
        case {"own": str(label), "fields": dict(fields)}:
            value = _build(classes.find(label, fields), {name: decode(item, Any) for name, item in fields.items()})
            for name, item in data.get("attributes", {}).items():
                vars(value)[name] = decode(item, Any)
            return value
        case {"python": str(name), "items": list(items)}:
            kind = _WORKING_COPIES.get(name) or BUILT_IN[name]
            return kind(decode(item, tuple[Any, Any] if issubclass(kind, Mapping) else Any) for item in items)
        case {"decimal": str(digits)}:
            try:
                return load_class("Decimal")(digits)
            except ArithmeticError:
                return NotImplemented
        case {"engine": str(name), "value": value}:
            return decode(value, ENGINE[name])
        case {"is": str(name)} if classes.given:
            fields = {key: item for key, item in data.items() if key != "is"}
            kind = classes.find(name, fields)
            return _build(kind, fields_of_1_7(kind, fields))
    return NotImplemented


def _member(kind: Any, member: str | int) -> object:
    with contextlib.suppress(AttributeError, KeyError, ValueError):
        return kind(member) if issubclass(kind, Flag) else kind.__members__[member]
    raise Unreadable(f"your class {kind.__name__} no longer has the member {member!r:.100}: define it as it was")


def _build(kind: type, fields: dict[str, Any]) -> Any:
    """Return a value with these fields. Its constructor does not run, because it might change them a second time."""
    if issubclass(kind, Enum):
        raise Unreadable(f"your class {kind.__name__} was not an enum when the run was saved: define it as it was")
    if issubclass(kind, tuple):
        return tuple.__new__(kind, [fields[name] for name in field_names(kind)])
    value: object = object.__new__(kind)
    for name, item in fields.items():
        object.__setattr__(value, name, item)
    return value
