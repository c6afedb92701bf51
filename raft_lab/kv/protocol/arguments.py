"""Check the arguments of a request when it is created, so that one that etcd could not receive fails at once."""

import functools
from dataclasses import Field, fields
from typing import Any, ClassVar, NamedTuple

from raft_lab.base.values import Value
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.kv.protocol.keys import as_bytes

MAX_INT64 = 2**63 - 1
"""The largest number in etcd's protocol, which uses 64 bits."""

_SIMPLE_TYPES = {"bytes": bytes, "int": int, "bool": bool}
_EXPECTED = {"int": "a whole number", "bool": "True or False", "tuple[int, ...]": "a list of whole numbers"}


class Message(Value):
    """A message of etcd's protocol, as a value.

    Its `repr` omits fields with default values, which protobuf does not transmit either. A subclass that is declared
    with `repr=True` shows all fields.
    """

    __slots__ = ()
    __dataclass_fields__: ClassVar[dict[str, Field[Any]]]
    shows_all_fields = False

    def __repr__(self) -> str:
        changed = [field.name for field in fields(self) if getattr(self, field.name) != field.default]
        arguments = ", ".join(f"{name}={getattr(self, name)!r}" for name in changed)
        return f"{type(self).__name__}({arguments})"


class Checked(Message):
    """A request that checks its fields. Keys and values may be given as text.

    The checks read the fields' annotations as text, so a module with such requests must begin with
    `from __future__ import annotations`.

    Attributes:
        command: the matching command of etcdctl, with the fields in braces. `str` uses it.
    """

    __slots__ = ()
    command: ClassVar[str]

    def __str__(self) -> str:
        """Return the matching command of etcdctl, with an option for each flag that is set."""
        values = {name: getattr(self, name) for name in self.__dataclass_fields__}
        options = [f"--{name}" for name, value in values.items() if value is True]
        return " ".join([self.command.format(**values), *options])

    def __post_init__(self) -> None:
        """Convert and check each field according to its declared type. The usual cases come first, for speed."""
        request_class: Any = type(self)
        for name, annotation, simple_type in _declarations(request_class):
            value = getattr(self, name)
            if type(value) is simple_type:
                is_too_large = simple_type is int and abs(value) > MAX_INT64
                if not is_too_large:  # otherwise, `_convert` raises the error
                    continue
            if type(value) is str and simple_type is bytes:
                value = value.encode()
            else:
                value = _convert(value, annotation, f"{name} of {request_class.__name__}")
            object.__setattr__(self, name, value)


class _Declaration(NamedTuple):
    """A field of a request. `simple_type` is its type if that is `bytes`, `int` or `bool`, and otherwise None."""

    name: str
    annotation: str
    simple_type: Any


@functools.cache
def _declarations(request_class: Any) -> tuple[_Declaration, ...]:
    annotations = {field.name: str(field.type) for field in fields(request_class)}
    return tuple(_Declaration(name, text, _SIMPLE_TYPES.get(text)) for name, text in annotations.items())


def _convert(value: Any, annotation: str, description: str) -> Any:
    """Return a value as the type of its field. Error messages use `description` to name the field."""
    value = without_numpy(value)
    is_whole_number = isinstance(value, int) and not isinstance(value, bool)
    if is_whole_number and not -MAX_INT64 <= value <= MAX_INT64:
        raise ValueError(f"{description} is a number of 64 bits; {value} is too large")
    match annotation:
        case "int" | "int | bytes" if is_whole_number:
            return value
        case "bool" if isinstance(value, bool):
            return value
        case "bytes" | "int | bytes":
            return as_bytes(value)
        case "tuple[int, ...]" if isinstance(value, tuple | list):
            return tuple(_convert(item, "int", description) for item in value)
    advice = ". Give its id: lease.id" if annotation == "int" and hasattr(value, "ttl") else ""
    raise TypeError(f"{description} is {_EXPECTED[annotation]}, not {value!r:.100}{advice}")
