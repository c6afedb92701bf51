"""Take a class apart: what its `class` statement must say, and what Python or a library adds by itself."""

import dataclasses
import enum
from collections import namedtuple
from collections.abc import Callable
from types import FunctionType, GetSetDescriptorType, MemberDescriptorType
from typing import Any, Generic

from raft_lab.base.values import Value
from raft_lab.raft.guard.student_code import package_of

Write = Callable[[Any], str]  # returns an expression for a value
_GENERATORS = {"dataclasses", "reprlib", "enum", "typing", "collections"}  # modules that add methods to a class
_BOOKKEEPING = {"_abc_impl", "_is_protocol", "_fields", "_field_defaults"}


def heading(cls: type, name: str, write: Write) -> list[str]:
    """Return the lines that begin a class: its decorator, its `class` line, and its fields or members."""
    bases = ", ".join(write(base) for base in cls.__bases__ if base not in (object, Generic))
    if _is_named_tuple(cls):
        fields, defaults = write(vars(cls)["_fields"]), write(list(vars(cls)["_field_defaults"].values()))
        bases = f"{write(namedtuple)}({name!r}, {fields}, defaults={defaults})"
    lines = [f"class {name}({bases}):" if bases else f"class {name}:"]
    if issubclass(cls, enum.Enum):
        lines += [f"    {key} = {write(member.value)}" for key, member in cls.__members__.items()]
    if fields_by_name := vars(cls).get("__dataclass_fields__"):
        lines += [f"    {key}: object = {_field(field, write)}" for key, field in fields_by_name.items()]
    if dataclasses.is_dataclass(cls) and "__dataclass_params__" in vars(cls) and not issubclass(cls, Value):
        chosen = vars(cls)["__dataclass_params__"]
        options = ", ".join(f"{key}={getattr(chosen, key)}" for key in ("eq", "order", "unsafe_hash", "frozen"))
        lines.insert(0, f"@{write(dataclasses.dataclass)}({options})")
    return lines


def _is_named_tuple(cls: type) -> bool:
    return tuple in cls.__bases__ and "_fields" in vars(cls)


def _field(field: dataclasses.Field[Any], write: Write) -> str:
    options = {key: getattr(field, key) for key in ("default", "default_factory", "init", "compare", "kw_only")}
    given = (f"{key}={write(value)}" for key, value in options.items() if value is not dataclasses.MISSING)
    return f"{write(dataclasses.field)}({', '.join(given)})"


def own_attributes(cls: type) -> dict[str, Any]:
    """Return the methods and values that a student has given a class, in its statement or later."""
    own = vars(cls)
    in_heading = {*own.get("__dataclass_fields__", ()), *(own["_fields"] if _is_named_tuple(cls) else ())}
    if issubclass(cls, enum.Enum):
        in_heading |= {*cls.__members__, *(name for name in own if name[0] == name[-1] == "_" != name[1:2])}
    return {
        name: value
        for name, value in own.items()
        if name not in in_heading | _BOOKKEEPING and not _is_added_automatically(name, value)
    }


def _is_added_automatically(name: str, value: Any) -> bool:
    function = value.__func__ if isinstance(value, classmethod | staticmethod) else value
    if isinstance(function, FunctionType):
        is_generated = function.__code__.co_filename == "<string>" and name.startswith("__")
        return is_generated or package_of(function) in _GENERATORS or name.startswith("__annotate")
    if name in ("durable", "volatile"):  # every class of servers gets them
        return not value
    return name.startswith("__") or isinstance(value, GetSetDescriptorType | MemberDescriptorType)
