"""Write the values in an answer's replies as JSON, and read them without running any of the student's code.

The reader builds only plain values and the classes that are listed here. Anything else is `Garbage`. The outcome of a
step is sent as a list of changes, since both sides know the state before it.
"""

import base64
import functools
import json
import math
import pickle
import typing
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import field, is_dataclass, replace
from types import ModuleType
from typing import Any

from raft_lab import HandlerError, Log, State, TraceError
from raft_lab.base.own_data import special_dict
from raft_lab.base.values import FrozenDict, FrozenList, FrozenMap, FrozenSet, Value
from raft_lab.kv import EtcdError
from raft_lab.kv.clients.process import Pause, ReadClock, Until, Within
from raft_lab.kv.clients.starters import WatchNumber
from raft_lab.kv.protocol import requests
from raft_lab.raft import log, machine, membership, messages, state
from raft_lab.sim.same_outcome import ExactKey
from raft_lab.sim.saved import values


class Garbage(Exception):
    """A reply does not fit the request."""


class CannotBeSent(HandlerError):
    """A value cannot leave the answer's process."""


class Opaque(Value):
    """A value that only the answer's own process can read. Two are equal if their bytes are.

    Attributes:
        kind: the name of its class in that process.
        shown: its `repr`.
        data: its pickle in Base64. The grader never opens it, and sends it back unchanged.
        is_true: what it counts as in an `if`.
    """

    kind: str
    shown: str = field(compare=False)
    data: str
    is_true: bool = field(default=True, compare=False)

    def __bool__(self) -> bool:
        return self.is_true

    def __repr__(self) -> str:
        return self.shown


class _StandIn:
    """Takes the place of a value whose class is derived from a container, such as an `OrderedDict`.

    A check reads its items. If the check gives it back to the answer, the answer gets the `original` with its methods.
    """

    original: Opaque


class _Dict(_StandIn, dict[Any, Any]):
    """Stands in for a subclass of `dict`."""


class _List(_StandIn, list[Any]):
    """Stands in for a subclass of `list`."""


class _Set(_StandIn, set[Any]):
    """Stands in for a subclass of `set`."""


_STAND_INS: dict[type, Callable[[Any], _StandIn]] = {dict: _Dict, list: _List, set: _Set}


# --- Any value ---
def _dataclasses_in(*modules: ModuleType) -> dict[str, type]:
    by_name: dict[str, type] = {}
    for module in modules:
        classes = [value for value in vars(module).values() if isinstance(value, type)]
        by_name |= {cls.__name__: cls for cls in classes if is_dataclass(cls)}
    return by_name


_KNOWN = _dataclasses_in(log, machine, membership, messages, state, requests) | {
    "EtcdError": EtcdError,
    "Log": Log,
    "bytes": bytes,
}
"""Classes whose values an answer may return, besides plain ones."""
_INSTRUCTIONS: dict[str, type] = {kind.__name__: kind for kind in (Pause, ReadClock, Until, Within, WatchNumber)}
"""A program yields these besides requests. Their fields are sent as they are, since `Pause(1e5)` is a pause, too."""
_PLAIN = (type(None), bool, int, float, str)
_MAX_BITS = 4096  # larger integers stay opaque, since computing with them would take long
_COLLECTIONS: dict[str, Callable[[Any], Any]] = {
    kind.__name__: kind for kind in (tuple, list, FrozenList, set, frozenset, FrozenSet)
}
_MAPS: dict[str, Callable[[Any], Any]] = {"dict": dict, "FrozenMap": lambda pairs: FrozenMap(dict(pairs))}


def pack(value: Any) -> Any:
    """Return `value` as plain JSON, such as {"tuple": [1, 2]}. Values of unknown classes become opaque."""
    kind = type(value)
    if kind is float and not math.isfinite(value):  # NaN equals itself only as long as it is opaque
        return _pack_opaque(value) if math.isnan(value) else {"float": str(value)}
    if kind is int and value.bit_length() >= 64:
        return _pack_opaque(value) if value.bit_length() > _MAX_BITS else {"int": hex(value)}
    if kind in _PLAIN:
        return value
    if kind in (tuple, list, FrozenList):
        return {kind.__name__: [pack(item) for item in value]}
    if kind in (frozenset, set, FrozenSet):
        return {kind.__name__: sorted((pack(item) for item in value), key=dumps)}
    if kind in (dict, FrozenMap):  # an answer may rely on the order of its keys
        return {kind.__name__: [[pack(key), pack(item)] for key, item in value.items()]}
    if kind is FrozenDict:
        return {"items": pack(dict(value)), "form": pack(value.form)}
    if _INSTRUCTIONS.get(kind.__name__) is kind:
        return {"instruction": kind.__name__, "fields": [pack(getattr(value, name)) for name in kind.__match_args__]}
    if _KNOWN.get(kind.__name__) is kind or kind in values._PLAIN:
        return {"ours": values.encode_in_order(value), "kind": kind.__name__}
    for container in _STAND_INS:
        if isinstance(value, container):
            return {"items": pack(container(value)), "original": _pack_opaque(value)}
    return _pack_opaque(value)


def sendable(value: Any) -> Any:
    """Return what a program has yielded, with only the `repr` of each part that cannot leave its process.

    Such a part is no instruction. The check says so to the program, as it does in a notebook.
    """
    kind = type(value)
    try:
        pack(value)
    except CannotBeSent:
        if kind in (tuple, list):
            return kind(map(sendable, value))
        if isinstance(value, Mapping):
            return {sendable(key): sendable(item) for key, item in value.items()}
        if kind in _INSTRUCTIONS.values():
            return kind(*(sendable(getattr(value, name)) for name in kind.__match_args__))
        if isinstance(value, Value):  # a subclass of an instruction works in a notebook
            raise
        return Opaque(kind.__name__, repr(value)[:80], data="")
    return value


def _pack_opaque(value: Any) -> Any:
    kind = type(value)
    try:
        data = base64.b64encode(pickle.dumps(value, 5)).decode()
    except Exception as error:
        raise CannotBeSent(
            f"a {kind.__name__} cannot be stored or returned ({error}): use numbers, strings, tuples, lists, sets, "
            "dicts, or a dataclass that is not defined inside a function"
        ) from None
    is_true = True
    with suppress(Exception):  # an array of numpy is neither true nor false
        is_true = bool(value)
    return {"opaque": [kind.__name__, repr(value)[:80], data, is_true]}


def unpack(data: Any) -> Any:
    """Return the value from which `pack` made `data`. Opaque values stay opaque."""
    match data:
        case None | bool() | int() | float() | str():
            return data
        case {"ours": value, "kind": str(name), **rest} if not rest:
            return values.decode(value, _KNOWN.get(name, Any))
        case {"instruction": str(name), "fields": list(parts), **rest} if not rest:
            return _INSTRUCTIONS[name](*map(unpack, parts))
        case {"opaque": [str(kind), str(shown), str(pickled), bool(is_true)], **rest} if not rest:
            return Opaque(kind[:80], shown[:80], pickled, is_true)
        case {"float": "inf" | "-inf" as infinity, **rest} if not rest:
            return float(infinity)
        case {"int": str(digits), **rest} if not rest and int(digits, 16).bit_length() <= _MAX_BITS:
            return int(digits, 16)
        case {"items": packed, "form": form, **rest} if not rest:
            return special_dict(unpack(packed), unpack(form))
        case {"items": packed, "original": {"opaque": _} as original, **rest} if not rest:
            container = unpack(packed)
            stand_in = _STAND_INS[type(container)](container)
            stand_in.original = unpack(original)
            return stand_in
        case dict() if len(data) == 1:
            [(name, items)] = data.items()
            if name in _COLLECTIONS and isinstance(items, list):
                return _COLLECTIONS[name]([unpack(item) for item in items])
            if name in _MAPS and isinstance(items, list):
                return _MAPS[name]([tuple(map(unpack, pair)) for pair in items])
    raise Garbage(f"{data!r} is no value"[:200])


def thaw(value: Any) -> Any:
    """Restore opaque values, in the process from which they came."""
    match value:
        case Opaque():
            return pickle.loads(base64.b64decode(value.data))  # noqa: S301  its own bytes, which came back
        case _StandIn():
            return thaw(value.original)
        case State() if value.extra:  # the fields that the answer's class declares
            return replace(value, extra=thaw(value.extra))
        case FrozenDict():
            return FrozenDict(thaw(dict(value)), thaw(value.form))
        case FrozenMap():
            return FrozenMap({thaw(key): thaw(item) for key, item in value.items()})
        case dict() if type(value) is dict:
            return {thaw(key): thaw(item) for key, item in value.items()}
        case _ if type(value) in _COLLECTIONS.values():
            return type(value)(thaw(item) for item in value)
    return value


# --- A step ---
def write(value: Any) -> Any:
    """Return a part of a step's outcome as JSON. `sim/saved/outcomes.py` calls this for each part that changed."""
    if type(value) is FrozenMap:  # the fields that the answer's class declares, which can contain anything
        return pack(value)
    return _written(ExactKey((value,)))


@functools.lru_cache(maxsize=20_000)
def _written(key: ExactKey) -> str:
    (value,) = key
    try:
        return dumps(values.encode_in_order(value))
    except TraceError as error:
        raise HandlerError(str(error)) from None


def read(data: Any, kind: Any) -> Any:
    """Return the part of an outcome that `write` wrote. It must be of the type `kind`."""
    if typing.get_origin(kind) is FrozenMap:
        extra = unpack(data)
        if not isinstance(extra, FrozenMap):
            raise Garbage(f"{data!r} are no fields"[:200])
        return extra
    if not isinstance(data, str):
        raise Garbage(f"{data!r} is no text"[:200])
    return _reader(kind)(data)


@functools.cache
def _reader(kind: Any) -> Callable[[str], Any]:
    """Return a function that reads values of one type. It has a cache, since many steps send the same values."""
    return functools.lru_cache(maxsize=20_000)(lambda text: values.decode(loads(text), kind))


# --- Text ---
_ENCODER = json.JSONEncoder(separators=(",", ":"), sort_keys=True)  # `json.dumps` would make one for each value


def dumps(data: Any) -> str:
    """Return `data` as JSON."""
    return _ENCODER.encode(data)


def loads(text: str | bytes) -> Any:
    """Read JSON. Raise a `ValueError` for anything else, and for Infinity, NaN and integers of more than 64 bits."""
    return json.loads(text, parse_int=_int_64, parse_constant=_refuse_constant)


def _int_64(digits: str) -> int:
    if len(digits) <= 20:  # converting a very long number would take long
        number = int(digits)
        if -(2**63) <= number < 2**63:
            return number
    raise ValueError("a number of more than 64 bits")


def _refuse_constant(name: str) -> float:
    raise ValueError(f"{name} is no number")


DAMAGE = (Garbage, ValueError, TypeError, KeyError, IndexError, AttributeError, RecursionError, OverflowError)
"""Errors that reading garbage may raise."""
