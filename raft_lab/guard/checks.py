"""Check what a student's class declares, and what its handlers leave behind after a step."""

import copy
import functools
import re
import tomllib
from collections.abc import Collection
from dataclasses import fields
from pathlib import Path
from types import FunctionType
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError
from raft_lab.base.own_data import refuse_shared_parts, stored
from raft_lab.base.values import NEVER, freeze
from raft_lab.guard.spelling import closest
from raft_lab.guard.student_code import student_code
from raft_lab.raft.clients import Clients
from raft_lab.raft.core import Core
from raft_lab.raft.log import Entry, Log
from raft_lab.raft.machine import Machine
from raft_lab.raft.messages import MESSAGE_TYPES, AppendEntries, Envelope
from raft_lab.raft.own_messages import USUAL_KINDS, handler_of
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate

FIELD_TYPES: dict[str, tuple[type, ...]] = {  # the fields of a server that handlers may set
    "current_term": (int,),
    "voted_for": (str, type(None)),
    "log": (Log,),
    "commit_index": (int,),
    "last_applied": (int,),
    "machine": (Machine,),
    "role": (Follower, PreCandidate, Candidate, Leader),
}
_OTHER_FIELDS = (
    *("id", "now", "_on_disk", "_waiting", "_released", "_outbox", "_answers", "_is_rebuilt"),
    *("_timer_reset", "_quorum_timer_reset"),
)
FIELDS = frozenset({*FIELD_TYPES, *_OTHER_FIELDS})  # all attributes that a server has while it handles an event


class _Expected(NamedTuple):
    kind: type  # the exact class of the value
    name: str  # how an error message calls it


_YES_OR_NO = _Expected(bool, "bool")
_MESSAGE_FIELD_TYPES: dict[object, _Expected] = {  # by the annotation of a message's field. Others are not checked.
    str: _Expected(str, "str"),
    int: _Expected(int, "int"),
    bool: _YES_OR_NO,
    tuple[Entry, ...]: _Expected(tuple, "tuple[Entry, ...]"),
}
_BEYOND_64_BITS = 2**63
_MISTAKES: dict[str, str] = tomllib.loads(Path(__file__).with_name("mistakes.toml").read_text(encoding="utf-8"))
NO_OWN_TIMERS = _MISTAKES["own timer"]
_UNSUPPORTED = {  # for each kind of mistake, the names that people try
    "own timer": r"(set|start|add|create|schedule)_time(r|out)|schedule|call_later|on_\w+_time(r|out)",
    "own timeout": r"(min_|max_)?(election|heartbeat)_(timeout|interval)(_ms|_us|_range)?|heartbeat_ms|timing",
    "own crash": r"(on_)?(crash|shutdown|shut_down|stop|exit)",
    "broadcast": r"broadcast|send_(to_)?all",
}


def advice_on_unsupported(name: str) -> str:
    """Return what to do instead, if this name stands for something that a server cannot have. Otherwise, ''."""
    return next((_MISTAKES[kind] for kind, names in _UNSUPPORTED.items() if re.fullmatch(names, name.lower())), "")


def mistake(kind: str, cls: Any, /, **gaps: object) -> str:
    """Explain a mistake of a class. `kind` is a key in mistakes.toml, and `gaps` fills the gaps in its text."""
    return _MISTAKES[kind].format(name=cls.__name__, **gaps)


def check_declaration(cls: type[Core]) -> None:
    """Check a class as soon as it is defined.

    Raises:
        HandlerError: it overrides `step` or `initial`, has an `__init__`, declares a field under a name that is
            already taken, or gives a field a first value that a server cannot keep.
    """
    own = vars(cls)
    for name in ("step", "initial"):
        if name in own:
            raise HandlerError(mistake("no handler", cls, method=name))
    if "__init__" in own:
        raise HandlerError(mistake("has an __init__", cls))
    if isinstance(own.get("timers"), Collection) or _takes_self(own.get("timers")):
        raise HandlerError(f"{cls.__name__} replaces timers, a class method that lists Raft's timers. {NO_OWN_TIMERS}")
    for name, first_value in (*own.get("durable", {}).items(), *own.get("volatile", {}).items()):
        if name in FIELDS or any(name in vars(base) for base in cls.__mro__):
            raise HandlerError(
                f"{cls.__name__} declares {name!r}, but every server already has a {name}: choose another name"
            )
        stored(first_value)  # raises if a server cannot keep it
    refuse_shared_parts(_first_values(cls))


def _first_values(cls: type[Core]) -> dict[str, Any]:
    """Return the first values of the fields and the data that a class declares or inherits, by their names in code."""
    values = {"first_data": getattr(cls, "first_data", None)}
    for base in reversed(cls.__mro__):
        for kind in ("durable", "volatile"):
            values |= {f"self.{name}": value for name, value in vars(base).get(kind, {}).items()}
    return values


def own_fields(server: Core) -> dict[str, Any]:
    """Return the values of the fields that a server's class declares, by their names in code."""
    return {f"self.{name}": vars(server).get(name) for name in (*server.durable, *server.volatile)}


def _takes_self(method: object) -> bool:
    return isinstance(method, FunctionType) and method.__code__.co_varnames[:1] == ("self",)


def check_results(server: Core, name_before: str) -> None:
    """Raise a `HandlerError` if a handler has left a field of `server` invalid, or has sent an invalid message."""
    if server.id != name_before:
        raise HandlerError(f"{type(server).__name__} changed self.id on {name_before}, but a server must keep its name")
    if undeclared := vars(server).keys() - FIELDS - server.durable.keys() - server.volatile.keys():
        raise HandlerError(_explain_undeclared(type(server), min(undeclared)))
    _check_fields(server)
    for message in server._outbox:
        _check_message(server, message)
    freeze(server.role)  # raises if a part of it is not a value
    if server.durable or server.volatile:
        refuse_shared_parts(own_fields(server))


def _explain_undeclared(cls: type[Core], field: str) -> str:
    if meant := closest(field, [*FIELD_TYPES, "send"], cutoff=0.8):
        return f"{cls.__name__} set self.{field}, which is not a server's field. Did you mean self.{meant}?"
    if re.fullmatch(_UNSUPPORTED["own timeout"], field):
        return f"{cls.__name__} set self.{field}, which changes no timer. {_MISTAKES['own timeout']}. {NO_OWN_TIMERS}"
    return mistake("field not declared", cls, field=field)


def _check_fields(server: Core) -> None:
    class_name = type(server).__name__
    for field, types in FIELD_TYPES.items():
        value = getattr(server, field)
        if not isinstance(value, types) or isinstance(value, bool):
            if isinstance(value, type) and issubclass(value, types):
                raise HandlerError(f"{class_name} set self.{field} to a class. To make one, write {value.__name__}(…)")
            expected = " or ".join("None" if kind is type(None) else kind.__name__ for kind in types)
            raise HandlerError(f"{class_name} set self.{field} to {value!r}; it must be {expected}")
        if isinstance(value, int) and abs(value) >= _BEYOND_64_BITS:
            raise HandlerError(f"{class_name} set self.{field} to a number that does not fit into 64 bits")


@functools.lru_cache(maxsize=128)
def _fields_of(kind: Any) -> tuple[tuple[str, _Expected | None], ...]:
    """Return the name of each field in a kind of message, and its type if that is checked."""
    return tuple((field.name, _MESSAGE_FIELD_TYPES.get(field.type)) for field in fields(kind))


def with_truth_values(message: Any) -> Any:
    """Return a message with True or False in each field for a yes or no. As in Python, 1 is yes, and None is no."""
    if not isinstance(message, Envelope):
        return message
    for name, expected in _fields_of(type(message)):
        if expected is _YES_OR_NO and type(value := getattr(message, name)) is not bool:
            message = copy.copy(message)
            object.__setattr__(message, name, bool(value))  # messages are frozen
    return message


def _check_own_message(cls: type[Core], message: object) -> None:
    """Check that a value of another class than Raft's messages can be sent, and will reach the right handler."""
    kind = type(message).__name__
    if not isinstance(message, Envelope):
        kind = "Priority" if is_ours(type(message)) else kind
        raise HandlerError(mistake("not a message", cls, message=message, kind=kind, handler=handler_of(kind)))
    if hasattr(Clients, handler_of(kind)) and not isinstance(message, USUAL_KINDS.get(kind, ())):
        raise HandlerError(mistake("name of message is taken", cls, kind=kind, handler=handler_of(kind)))
    try:
        hash((message, message.entries) if isinstance(message, AppendEntries) else message)  # it hashes only one entry
    except TypeError:
        raise HandlerError(mistake("changeable field", cls, message=message)) from None


def _check_message(server: Core, message: Any) -> None:
    cls = type(server)
    message_class: type = type(message)
    if message_class not in MESSAGE_TYPES:
        _check_own_message(cls, message)
    if message.src != server.id or message.dst == server.id:
        if _is_built_by_us(cls, message):
            raise HandlerError(mistake("had it sent to itself", cls, server=server.id, kind=message_class.__name__))
        raise HandlerError(mistake("sent for another", cls, server=server.id, message=message))
    for name, expected in _fields_of(message_class):
        value = getattr(message, name)
        kind = int if value is NEVER else type(value)
        if isinstance(value, int) and abs(value) >= _BEYOND_64_BITS:
            raise HandlerError(_about_field(cls, message, f"a {name} that does not fit into 64 bits"))
        if expected is not None and kind is not expected.kind:
            raise HandlerError(f"{_about_field(cls, message, f'{name}={value!r}')}; it must be {expected.name}")
    freeze(message)  # raises if a part of it is not a value


def _is_built_by_us(cls: type[Core], message: object) -> bool:
    """Return whether one of Raft's messages cannot come from a class's own lines, because they never send it."""
    return type(message) in MESSAGE_TYPES and student_code(cls).names.isdisjoint({"send", type(message).__name__})


def _about_field(cls: type[Core], message: object, field: str) -> str:
    """Say who has put a wrong value into a message."""
    kind = type(message).__name__
    if _is_built_by_us(cls, message):
        return f"{cls.__name__} gave raft_lab's code a value that leads to {field} in the next {kind}"
    return f"{cls.__name__} sent {field} in its {kind}"
