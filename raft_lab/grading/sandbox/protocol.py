"""The messages between the grader and the process in which an answer runs.

The grader sends pickles, all from one pickler: it remembers what several requests have in common, and sends that once.
It never unpickles anything from the answer: replies are JSON, the reader names the type that it expects, and anything
else is `Garbage`. The outcome of a step is sent as changes, since both sides know the state before it.
"""

import base64
import functools
import json
import pickle
import typing
from collections.abc import Callable
from dataclasses import field, is_dataclass, replace
from types import ModuleType
from typing import Any

from raft_lab import HandlerError, Log, Server, State, TraceError
from raft_lab.base.values import FrozenMap, Value
from raft_lab.kv import EtcdError
from raft_lab.kv.clients import clients
from raft_lab.kv.protocol import requests
from raft_lab.raft import Event, log, machine, membership, messages, state, switched
from raft_lab.sim.saved import values

Rules = tuple[tuple[str, ...], tuple[str, ...]]  # the rules that are off, and the optional ones that are on
Asked = tuple[Rules, State, Event, int]  # everything that determines a step: rules, state, event and local time
BATCH = 50  # the number of steps or calls that are sent in one request, if they are known beforehand
TOO_LONG = "it takes too long: in total"  # begins the message for a step that the earlier ones left no time for


@functools.lru_cache(maxsize=256)
def with_rules(server: type, rules: Rules) -> type[Server]:
    """Return a class of servers with rules switched."""
    return switched(server, off=rules[0], on=rules[1])


class Garbage(Exception):
    """A reply does not fit the request."""


class Opaque(Value):
    """A value that only the answer's own process can read. Two are equal if their bytes are."""

    kind: str  # the name of its class there
    shown: str = field(compare=False)  # how it describes itself
    data: str  # its bytes, which go back as they came

    def __repr__(self) -> str:
        return self.shown


# --- Any value ---
def _dataclasses(*modules: ModuleType) -> dict[str, type]:
    kinds = [kind for module in modules for kind in vars(module).values() if isinstance(kind, type)]
    return {kind.__name__: kind for kind in kinds if is_dataclass(kind)}


_KNOWN = _dataclasses(log, machine, membership, messages, state, requests) | {
    "Pause": clients.Pause,
    "EtcdError": EtcdError,
    "Log": Log,
    "bytes": bytes,
}
"""Classes whose values an answer may return, besides plain ones."""
_MAPS: dict[str, Callable[[Any], Any]] = {"dict": dict, "FrozenMap": lambda pairs: FrozenMap(dict(pairs))}
_CONTAINERS = _MAPS | {"tuple": tuple, "list": list, "set": set, "frozenset": frozenset}
_PLAIN = (type(None), bool, int, float, str)


def pack(value: Any) -> Any:
    """Return `value` as plain JSON. Values of unknown classes become opaque."""
    kind = type(value)
    if kind in _PLAIN:
        return value
    if kind in (tuple, list):
        return {kind.__name__: [pack(item) for item in value]}
    if kind in (frozenset, set):
        return {kind.__name__: sorted((pack(item) for item in value), key=dumps)}
    if kind in (FrozenMap, dict):
        return {kind.__name__: sorted(([pack(key), pack(item)] for key, item in value.items()), key=dumps)}
    if _KNOWN.get(kind.__name__) is kind or kind in values._PLAIN:
        return {"ours": values.encode(value), "kind": kind.__name__}
    try:
        data = base64.b64encode(pickle.dumps(value, 5)).decode()
    except Exception as error:
        raise HandlerError(
            f"a {kind.__name__} cannot be stored or returned ({error}): use numbers, strings, tuples, lists, sets, "
            "dicts, or a dataclass that is not defined inside a function"
        ) from None
    return {"opaque": [kind.__name__, repr(value)[:80], data]}


def unpack(data: Any) -> Any:
    """Return the value from which `pack` made `data`. Opaque values stay opaque."""
    match data:
        case None | bool() | int() | float() | str():
            return data
        case {"ours": value, "kind": str(name), **rest} if not rest:
            return values.decode(value, _KNOWN.get(name, Any))
        case {"opaque": [str(kind), str(shown), str(bytes_)], **rest} if not rest:
            return Opaque(kind[:80], shown[:80], bytes_)
        case dict() if len(data) == 1 and (name := next(iter(data))) in _CONTAINERS and isinstance(data[name], list):
            items = [unpack(item) if name not in _MAPS else tuple(map(unpack, item)) for item in data[name]]
            return _CONTAINERS[name](items)
    raise Garbage(f"{data!r} is no value"[:200])


def thaw(value: Any) -> Any:
    """Restore opaque values, in the process from which they came."""
    match value:
        case Opaque():
            return pickle.loads(base64.b64decode(value.data))  # noqa: S301  its own bytes, which came back
        case State() if value.extra:  # the fields that the answer's class declares
            return replace(value, extra=thaw(value.extra))
        case FrozenMap():
            return FrozenMap({thaw(key): thaw(item) for key, item in value.items()})
        case tuple() if type(value) is tuple:
            return tuple(thaw(item) for item in value)
        case frozenset():
            return frozenset(thaw(item) for item in value)
    return value


# --- A step ---
def write(value: Any) -> Any:
    """Return a part of a step as JSON; see outcomes.py."""
    return pack(value) if type(value) is FrozenMap else _written(value)


@functools.lru_cache(maxsize=20_000)
def _written(value: Any) -> str:
    try:
        return dumps(values.encode(value))
    except TraceError as error:
        raise HandlerError(str(error)) from None


def read(data: Any, kind: Any) -> Any:
    """Return the part of a step that `write` wrote."""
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
    return functools.lru_cache(maxsize=20_000)(lambda text: values.decode(loads(text), kind))


# --- Text ---
def dumps(data: Any) -> str:
    """Return `data` as JSON."""
    return json.dumps(data, separators=(",", ":"), sort_keys=True)


def loads(text: str | bytes) -> Any:
    """Read JSON. Raise a `ValueError` for anything else, and for Infinity, NaN and integers of more than 64 bits."""
    return json.loads(text, parse_int=_whole, parse_constant=_nothing)


def _whole(digits: str) -> int:
    number = int(digits) if len(digits) <= 20 else 2**63
    if not -(2**63) <= number < 2**63:
        raise ValueError("a number of more than 64 bits")
    return number


def _nothing(name: str) -> float:
    raise ValueError(f"{name} is no number")


DAMAGE = (Garbage, ValueError, TypeError, KeyError, IndexError, AttributeError, RecursionError, OverflowError)
"""Errors that reading garbage may raise."""
