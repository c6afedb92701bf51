"""Take a class apart: what its `class` statement must say, and what Python or a library adds by itself."""

import dataclasses
import enum
from collections import namedtuple
from collections.abc import Callable
from types import FunctionType, GetSetDescriptorType, MemberDescriptorType
from typing import Any, Generic

from raft_lab.base.values import Value
from raft_lab.guard.student_code import package_of

Write = Callable[[Any], str]  # returns an expression for a value
_ADDING_METHODS = {"dataclasses", "reprlib", "enum", "typing", "collections"}  # these modules add methods
_BOOKKEEPING = {"_abc_impl", "_is_protocol", "_fields", "_field_defaults"}  # libraries add these


def heading(cls: type, name: str, write: Write) -> list[str]:
    """Return the lines that begin a class: its decorator, its `class` line, and its fields or members."""
    bases = _bases(cls, name, write)
    lines = [f"class {name}({bases}):" if bases else f"class {name}:"]
    if issubclass(cls, enum.Enum):
        lines += [f"    {key} = {write(member.value)}" for key, member in cls.__members__.items()]
    for key, field in vars(cls).get("__dataclass_fields__", {}).items():
        lines.append(f"    {key}: object = {_field(field, write)}")
    if _needs_dataclass_decorator(cls):
        parameters = vars(cls)["__dataclass_params__"]
        options = ", ".join(f"{key}={getattr(parameters, key)}" for key in ("eq", "order", "unsafe_hash", "frozen"))
        lines.insert(0, f"@{write(dataclasses.dataclass)}({options})")
    return lines


def _bases(cls: type, name: str, write: Write) -> str:
    """Return what stands between the parentheses of a `class` line."""
    bases = ", ".join(write(base) for base in cls.__bases__ if base not in (object, Generic))
    if not _is_named_tuple(cls):
        return bases
    fields = write(vars(cls)["_fields"])
    defaults = write(list(vars(cls)["_field_defaults"].values()))
    return f"{write(namedtuple)}({name!r}, {fields}, defaults={defaults})"


def _needs_dataclass_decorator(cls: type) -> bool:
    is_decorated = dataclasses.is_dataclass(cls) and "__dataclass_params__" in vars(cls)
    return is_decorated and not issubclass(cls, Value)  # a `Value` becomes a dataclass by itself


def _is_named_tuple(cls: type) -> bool:
    return tuple in cls.__bases__ and "_fields" in vars(cls)


def _field(field: dataclasses.Field[Any], write: Write) -> str:
    options = {key: getattr(field, key) for key in ("default", "default_factory", "init", "compare", "kw_only")}
    arguments = (f"{key}={write(value)}" for key, value in options.items() if value is not dataclasses.MISSING)
    return f"{write(dataclasses.field)}({', '.join(arguments)})"


def own_attributes(cls: type) -> dict[str, Any]:
    """Return the methods and values that a student has given a class, in its statement or later."""
    left_out = _names_in_heading(cls) | _BOOKKEEPING
    return {
        name: value
        for name, value in vars(cls).items()
        if name not in left_out and not _is_added_automatically(name, value)
    }


def _names_in_heading(cls: type) -> set[str]:
    """Return the attributes that the lines of `heading` already create."""
    names = set(vars(cls).get("__dataclass_fields__", ()))
    if _is_named_tuple(cls):
        names.update(vars(cls)["_fields"])
    if issubclass(cls, enum.Enum):
        names.update(cls.__members__)
        names.update(filter(_is_reserved_by_enum, vars(cls)))
    return names


def _is_reserved_by_enum(name: str) -> bool:
    """Return whether a name is like `_member_map_`."""
    return name.startswith("_") and name.endswith("_") and not name.startswith("__")


def _is_added_automatically(name: str, value: Any) -> bool:
    """Return whether Python, a library or raft_lab has given a class this attribute, and not the student."""
    function = value.__func__ if isinstance(value, classmethod | staticmethod) else value
    if isinstance(function, FunctionType):
        return _is_added_method(name, function)
    if name in ("durable", "volatile"):  # every class of servers has them, but they are empty unless they are declared
        return not value
    is_slot = isinstance(value, GetSetDescriptorType | MemberDescriptorType)
    return name.startswith("__") or is_slot


def _is_added_method(name: str, function: FunctionType) -> bool:
    if name.startswith("__annotate"):  # since Python 3.14, annotations are kept in a function
        return True
    # `dataclass` compiles methods such as `__init__` from a string.
    is_generated = function.__code__.co_filename == "<string>" and name.startswith("__")
    return is_generated or package_of(function) in _ADDING_METHODS
