"""Checks the arguments of requests when they are created, so that a request etcd could not receive fails at once."""

import functools
from dataclasses import Field, fields
from typing import Any, ClassVar

from raft_lab.base.values import Value
from raft_lab.raft.guard.numpy_values import without_numpy

LARGEST = 2**63 - 1  # the largest number in etcd's protocol, which uses 64 bits


class Message(Value):
    """A message of etcd's protocol, as a value.

    Its `repr` omits fields with default values, which protobuf does not transmit either. `repr=True` shows all fields.
    """

    __slots__ = ()
    __dataclass_fields__: ClassVar[dict[str, Field[Any]]]
    shows_all_fields = False

    def __repr__(self) -> str:
        given = [(part, getattr(self, part.name)) for part in fields(self)]
        words = [f"{part.name}={value!r}" for part, value in given if value != part.default]
        return f"{type(self).__name__}({', '.join(words)})"


class Checked(Message):
    """A request that checks its fields. Keys and values may be given as text."""

    __slots__ = ()
    command: ClassVar[str]  # the matching command of etcdctl, with the fields in braces

    def __str__(self) -> str:
        """Return the matching command of etcdctl, with an option for each flag that is set."""
        given = {name: getattr(self, name) for name in self.__dataclass_fields__}
        options = [f"--{name}" for name, value in given.items() if value is True]
        return " ".join([self.command.format(**given), *options])

    def __post_init__(self) -> None:
        """Convert and check each field according to its declared type."""
        made: Any = type(self)
        for name, kind, declared in _declared(made):
            given = getattr(self, name)
            if type(given) is kind and (kind is not int or -LARGEST <= given <= LARGEST):
                continue
            text = kind is bytes and type(given) is str
            object.__setattr__(self, name, given.encode() if text else self._converted(name, given, declared))

    def _converted(self, name: str, given: Any, declared: str) -> Any:
        """Return `given`, which does not have the declared type yet, as that type."""
        of = f"{name} of {type(self).__name__}"
        given = without_numpy(given)
        whole = isinstance(given, int) and not isinstance(given, bool)
        if whole and not -LARGEST <= given <= LARGEST:
            raise ValueError(f"{of} is a number of 64 bits; {given} is too large")
        match declared:
            case "int" | "int | bytes" if whole:
                return given
            case "bytes" | "int | bytes":
                return as_bytes(given)
            case "tuple[int, ...]" if isinstance(given, tuple | list):
                return tuple(self._converted(name, part, "int") for part in given)
        wanted = {"int": "a whole number", "bool": "True or False"}.get(declared, "a list of whole numbers")
        raise TypeError(f"{of} is {wanted}, not {given!r:.100}")


@functools.cache
def _declared(kind: Any) -> tuple[tuple[str, Any, str], ...]:
    """Return name, accepted type and declared type of each field."""
    plain = {"bytes": bytes, "int": int, "bool": bool}
    return tuple((field.name, plain.get(str(field.type), Checked), str(field.type)) for field in fields(kind))


def as_bytes(text: bytes | str) -> bytes:
    """Return keys and values as bytes; text is encoded as UTF-8."""
    if isinstance(text, str):
        return text.encode()
    if isinstance(text, bytes):
        return text
    raise TypeError(f"keys and values are bytes or text, not {text!r}")
