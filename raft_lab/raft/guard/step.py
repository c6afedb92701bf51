"""Run one step of a student's class: limit its work, explain its errors, and check its declaration and results."""

import difflib
import re
import tomllib
import traceback
from collections.abc import Callable
from contextlib import suppress
from dataclasses import FrozenInstanceError, fields
from functools import partial
from pathlib import Path
from typing import Any, TypeVar, get_origin

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError
from raft_lab.base.values import freeze
from raft_lab.raft.clients import Clients
from raft_lab.raft.core import Core
from raft_lab.raft.guard.numpy_values import without_numpy
from raft_lab.raft.guard.student_code import student_code
from raft_lab.raft.guard.work_limit import is_students_file, limited
from raft_lab.raft.log import Entry, Log
from raft_lab.raft.machine import Machine
from raft_lab.raft.messages import MESSAGE_TYPES
from raft_lab.raft.state import Candidate, Event, Follower, Leader, Outcome, PreCandidate, Receive, State

T = TypeVar("T")

_PART_TYPES: dict[Any, str] = {str: "str", int: "int", bool: "bool", tuple[Entry, ...]: "tuple[Entry, ...]"}
FIELD_TYPES: dict[str, tuple[type, ...]] = {  # the fields of a server that handlers may set
    "current_term": (int,),
    "voted_for": (str, type(None)),
    "log": (Log,),
    "commit_index": (int,),
    "last_applied": (int,),
    "machine": (Machine,),
    "role": (Follower, PreCandidate, Candidate, Leader),
}
_INNER = ("id", "now", "_on_disk", "_waiting", "_released", "_outbox", "_timer_reset", "_answers")
FIELDS = frozenset({*FIELD_TYPES, *_INNER})  # all attributes that a server has while it handles an event
_MISTAKES: dict[str, str] = tomllib.loads(Path(__file__).with_name("mistakes.toml").read_text(encoding="utf-8"))


def mistake(kind: str, of: Any, /, **parts: object) -> str:
    """Explain a mistake of a class, with its text from `mistakes.toml`."""
    return _MISTAKES[kind].format(name=of.__name__, **parts)


def check_results(server: Core, name_before: str) -> None:
    """Check all fields of `server` and all messages that it sent."""
    name = type(server).__name__
    if server.id != name_before:
        raise HandlerError(f"{name} changed self.id on {name_before}, but a server must keep its name")
    if unknown := server.__dict__.keys() - FIELDS - server.durable.keys() - server.volatile.keys():
        one = min(unknown)
        in_snake_case = re.sub("([A-Z])", r"_\1", one).lower().strip("_")  # votedFor becomes voted_for
        if meant := difflib.get_close_matches(in_snake_case, [*FIELD_TYPES, "send"], n=1, cutoff=0.8):
            raise HandlerError(f"{name} set self.{one}, which is not a server's field. Did you mean self.{meant[0]}?")
        raise HandlerError(mistake("field not declared", type(server), field=one))
    for field_name, types in FIELD_TYPES.items():
        value = getattr(server, field_name)
        if not isinstance(value, types) or isinstance(value, bool):
            expected = " or ".join("None" if t is type(None) else t.__name__ for t in types)
            raise HandlerError(f"{name} set self.{field_name} to {value!r}; it must be {expected}")
        if isinstance(value, int) and abs(value) >= 2**63:
            raise HandlerError(f"{name} set self.{field_name} to a number that does not fit into 64 bits")
    for message in server._outbox:
        if not isinstance(message, MESSAGE_TYPES):
            raise HandlerError(f"{name} sent {message!r}, which is not a message such as RequestVoteReply(…)")
        if message.src != server.id or message.dst == server.id:
            raise HandlerError(mistake("sent for another", type(server), server=server.id, message=message))
        for part in fields(message):
            value = getattr(message, part.name)
            if isinstance(value, int) and abs(value) >= 2**63:
                raise HandlerError(f"{name} sent a {part.name} that does not fit into 64 bits")
            if part.type in _PART_TYPES and type(value) is not (get_origin(part.type) or part.type):
                what = f"{part.name}={value!r} in its {type(message).__name__}"
                raise HandlerError(f"{name} sent {what}; it must be {_PART_TYPES[part.type]}")
        freeze(message)
    freeze(server.role)


def check_declaration(cls: type[Core]) -> None:
    """Raise a `HandlerError` as soon as a class is defined, if its methods or its declared fields cannot work."""
    for name in ("step", "initial"):
        if name in cls.__dict__:
            raise HandlerError(mistake("no handler", cls, method=name))
    if "__init__" in cls.__dict__:
        raise HandlerError(mistake("has an __init__", cls))
    for kind in ("durable", "volatile"):
        for name, initial in cls.__dict__.get(kind, {}).items():
            if name in FIELDS or any(name in base.__dict__ for base in cls.__mro__):
                why = f"every server already has a {name}: choose another name"
                raise HandlerError(f"{cls.__name__} declares {name!r}, but {why}")
            freeze(initial)


def step(cls: type[Core], state: State, event: Event, now: int) -> Outcome:
    """Do what `Core.step` does, but limit the work, and turn every error into a `HandlerError` that explains it."""
    what = type(event.message).__name__ if isinstance(event, Receive) else type(event).__name__
    try:
        server = cls(state, now)
        limited(cls, f"{state.id} while handling {what}", server._handle, event)
        try:
            if student_code(cls).uses_numpy:
                vars(server).update(without_numpy(vars(server)))
            check_results(server, state.id)
            return server._outcome(state)
        except (AttributeError, RecursionError) as error:
            why = "a value is nested without an end" if isinstance(error, RecursionError) else str(error)
            raise HandlerError(f"{cls.__name__} left {state.id} invalid while handling {what}: {why}") from error
    except (Exception, SystemExit, GeneratorExit) as error:
        why = _missing_return(cls, state, event, now) if "None" in str(error) else ""
        if isinstance(error, HandlerError) and not why:
            raise
        why = why or where_it_failed(error)
        raise HandlerError(f"{cls.__name__} failed on {state.id} while handling {what}: {why}") from error


_GIVES = {  # the methods of Raft that return a value, and never None
    name
    for cls in Clients.__mro__
    for name, method in vars(cls).items()
    if getattr(method, "__annotations__", {}).get("return") in (bool, int, "bool", "int")
}


def _missing_return(cls: type[Core], state: State, event: Event, now: int) -> str:
    """Repeat a step that failed, and say which method of `_GIVES` returned None in it, or ''."""
    found: list[str] = []

    def noted(name: str, server: Core, *arguments: Any) -> Any:
        given = getattr(cls, name)(server, *arguments)
        found.extend([name] if given is None else [])
        return given

    with suppress(Exception, SystemExit, GeneratorExit):
        server = cls(state, now)
        server.__dict__ |= {name: partial(noted, name, server) for name in _GIVES if not is_ours(getattr(cls, name))}
        limited(cls, state.id, server._handle, event)
    return _MISTAKES["returned nothing"].format(method=found[0]) if found else ""


def explained(where: str, call: Callable[..., T], *arguments: Any) -> T:
    """Call a student's code. If it fails, the `HandlerError` begins with `where`."""
    try:
        return call(*arguments)
    except HandlerError:
        raise
    except Exception as error:
        raise HandlerError(f"{where}: {type(error).__name__}: {error}") from error


def where_it_failed(error: BaseException) -> str:
    """Return the error, and the last line of the student's code that led to it."""
    words = " ".join(str(error).split())[:300]
    said = f"{type(error).__name__}: {words}" if words else type(error).__name__
    if isinstance(error, RecursionError):
        said = "it takes too long, because it calls itself again and again"
    elif isinstance(error, FrozenInstanceError):
        said += "; messages, entries and roles cannot be changed: create a new one with dataclasses.replace(…)"
    frames = [f for f in traceback.extract_tb(error.__traceback__) if f.filename != "<string>"]
    if not frames:
        return said
    theirs = [f for f in frames if is_students_file(f.filename)]
    last = (theirs or frames)[-1]
    line = f": {last.line}" if last.line else ""
    return f"{said} (line {last.lineno} of {last.name}{line})"
