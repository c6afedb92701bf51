"""Values as JSON, and back. Decoding refuses all but the expected type, and never executes or unpickles anything."""

import dataclasses
import functools
import hashlib
import json
import types
import typing
from collections.abc import Callable, Sequence
from typing import Any

from raft_lab.base.errors import TraceError
from raft_lab.base.values import Chain, FrozenMap, extend
from raft_lab.raft import AppendEntries, Entry, Log, Snapshot, State
from raft_lab.sim.saved.our_classes import message_of_a_program

LATER = {"later": True}
"""Metadata for a field that is added to a saved dataclass. Files leave it out while it is empty, as older files do."""

_VALUES: dict[str, type] = {}  # classes of other folders, by name, for commands, replies and state machines
_PLAIN: dict[type, Callable[[Any], Any]] = {}
_WHOLE: dict[type, Callable[[Any], Any]] = {}


def register(*kinds: type) -> None:
    """Allow values of these dataclasses in files. A file contains the names of their classes."""
    for kind in kinds:
        if _VALUES.setdefault(kind.__name__, kind) is not kind:
            raise ValueError(f"there are two classes called {kind.__name__}, and files could not tell them apart")


def register_as(kind: type, plain: type, write: Callable[[Any], Any], read: Callable[[Any], Any]) -> None:
    """Save values of `kind` as values of `plain`, a registered dataclass. `write` and `read` convert between them."""
    _PLAIN[kind] = write
    _WHOLE[plain] = read


def encode(value: Any) -> Any:
    """Return a value of the engine or the simulator as plain JSON. It is the same on every machine."""
    if value is None or isinstance(value, (bool, int, float, str)):
        return value
    if isinstance(value, bytes):
        return {"bytes": value.decode("latin-1")}
    if type(value) in (dict, list):
        return {"json": value}
    if type(value) in _PLAIN:
        return encode(_PLAIN[type(value)](value))
    if isinstance(value, Log):
        return {"snapshot": encode(value.snapshot), "entries": [encode(entry) for _, entry in value]}
    if isinstance(value, Chain):
        return [encode(item) for item in value.backwards()][::-1]
    if isinstance(value, FrozenMap):
        pairs = [[encode(key), encode(item)] for key, item in value.items()]
        return sorted(pairs, key=lambda pair: json.dumps(pair[0], sort_keys=True))
    if isinstance(value, frozenset):
        return sorted((encode(item) for item in value), key=lambda item: json.dumps(item, sort_keys=True))
    if isinstance(value, tuple):
        return [encode(item) for item in value]
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        hints = _hints(type(value))
        fields = {}
        for name, later in _fields(type(value)):
            if not later or getattr(value, name):
                write = encode_any if hints[name] is Any else encode
                fields[name] = write(getattr(value, name))
        return {"is": type(value).__name__, **fields}
    function = getattr(value, "func", value)  # a client's program
    what = f"the program {function.__name__}" if callable(function) else f"a {type(value).__name__}"
    raise TraceError(f"{what} cannot be saved; a run can contain numbers, strings and similar values")


@functools.cache
def _fields(kind: type) -> tuple[tuple[str, bool], ...]:
    """Return the names of the fields that files contain, and whether files can lack them because they are `LATER`."""
    return tuple((f.name, "later" in f.metadata) for f in dataclasses.fields(kind) if f.name != "behaviour")


@functools.cache
def _hints(kind: type) -> dict[str, Any]:
    """Return the types of a dataclass's fields. State that a student's class declares can have any type."""
    hints = typing.get_type_hints(kind)
    return hints | {"extra": Any} if kind is State else hints


def decode(data: Any, hint: Any) -> Any:
    """Return the value of type `hint` that `encode` turned into `data`."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin in (typing.Union, types.UnionType):
        return decode(data, _choose(data, arguments))
    if hint is Any or origin is dict:
        return _decode_any(data)
    if hint in (int, str, bool, float, type(None)):
        if type(data) is not hint and not (hint is float and type(data) is int):
            raise TypeError(f"expected {hint.__name__}, found {data!r}"[:200])
        return data
    if hint is bytes:
        return str.encode(data["bytes"], "latin-1")
    if hint is Log:
        return Log(decode(data["snapshot"], Snapshot), decode(data["entries"], tuple[Entry, ...]))
    if origin is Chain:
        return extend(None, decode(data, tuple[arguments[0], ...]))  # type: ignore[valid-type]
    if origin is tuple and len(arguments) == 2 and arguments[1] is Ellipsis:
        return tuple(decode(item, arguments[0]) for item in _list(data))
    if origin is tuple:
        return tuple(decode(item, kind) for item, kind in zip(_list(data), arguments, strict=True))
    if origin is frozenset:
        return frozenset(decode(item, arguments[0]) for item in _list(data))
    if origin is FrozenMap:
        return FrozenMap({decode(key, arguments[0]): decode(item, arguments[1]) for key, item in _list(data)})
    if isinstance(hint, type) and dataclasses.is_dataclass(hint):
        if data["is"] != hint.__name__:
            raise TypeError(f"expected {hint.__name__}, found {data['is']!r}"[:200])
        hints = _hints(hint)
        wanted = [name for name, later in _fields(hint) if name in data or not later]
        if set(data) != {"is", *wanted}:
            raise ValueError(f"a {hint.__name__} has the fields {', '.join(wanted)}, found {sorted(data)}"[:300])
        return hint(**{name: decode(data[name], hints[name]) for name in wanted})
    raise TypeError(f"cannot read a {hint}")


def _choose(data: Any, kinds: Sequence[Any]) -> Any:
    """Return the one of these types that `data` claims to have."""
    if isinstance(data, dict) and "line" in data and AppendEntries in kinds:  # a message of a program
        return message_of_a_program(data["is"])
    for kind in kinds:
        if kind in (type(None), int, str, bool) and type(data) is kind:
            return kind
        if kind is bytes and isinstance(data, dict) and "bytes" in data:
            return kind
        if isinstance(data, dict) and data.get("is") == getattr(kind, "__name__", None):
            return kind
        if typing.get_origin(kind) in (Chain, tuple) and isinstance(data, list):
            return kind
    raise TypeError(f"found {data!r}, which is none of the {len(kinds)} things that are possible here"[:200])


def encode_any(value: Any) -> Any:
    """Encode a value whose type is unknown when it is decoded, so that containers name their own type."""
    if isinstance(value, FrozenMap):
        return {"map": sorted(([encode_any(k), encode_any(v)] for k, v in value.items()), key=json.dumps)}
    if isinstance(value, frozenset):
        return {"set": sorted((encode_any(item) for item in value), key=json.dumps)}
    if isinstance(value, tuple):
        return {"tuple": [encode_any(item) for item in value]}
    return encode(value)


def _decode_any(data: Any) -> Any:
    match data:
        case {"map": list(pairs), **rest} if not rest:
            return FrozenMap({_decode_any(key): _decode_any(item) for key, item in pairs})
        case {"set": list(items), **rest} if not rest:
            return frozenset(_decode_any(item) for item in items)
        case {"tuple": list(items), **rest} if not rest:
            return tuple(_decode_any(item) for item in items)
        case {"json": plain, **rest} if not rest:
            return plain
        case {"bytes": str(), **rest} if not rest:
            return decode(data, bytes)
        case {"is": str(name)} if name in _VALUES:
            value = decode(data, _VALUES[name])
            return _WHOLE[type(value)](value) if type(value) in _WHOLE else value
        case None | bool() | int() | float() | str():
            return data
    raise TypeError(f"expected a value, found {data!r}"[:200])


def _list(data: Any) -> list[Any]:
    if not isinstance(data, list):
        raise TypeError(f"expected a list, found {data!r}"[:200])
    return data


def fingerprint(value: Any) -> str:
    """Return a text that differs between different values and is the same on every machine."""
    return hashlib.sha256(json.dumps(encode(value), sort_keys=True).encode()).hexdigest()
