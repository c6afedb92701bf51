"""Check that a class always does the same thing for the same state and event. Searches and replays depend on that.

A handler may use only its server's state and the message. If anything else decides (randomness, a clock, a variable
that servers share, the order of a set), this module finds it and names it: first by reading the code, then by running
it in a sample of small situations.
"""

import dis
import logging
import re
from collections import Counter
from collections.abc import Iterator, Mapping, MutableSequence
from dataclasses import replace
from types import FunctionType, ModuleType
from typing import Any
from weakref import WeakKeyDictionary

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError, ImpureHandler
from raft_lab.compare.situations.situation import Situation
from raft_lab.compare.situations.small import KINDS, small_situations
from raft_lab.raft import Event, Outcome, Rejected, Server
from raft_lab.raft.guard.step import mistake
from raft_lab.raft.guard.student_code import outside_values, student_code
from raft_lab.search.renaming import renamed

SAMPLE = 10  # how many situations of each kind to try

OUTSIDE = frozenset({"os", "pathlib", "shutil", "tempfile", "socket", "subprocess", "threading"})
"""Modules that reach files, the network, other programs or threads."""
_ELSEWHERE = OUTSIDE | {"random", "_random", "secrets", "uuid", "time", "datetime", "posix", "nt", "asyncio"}
_BUILTINS = frozenset({"id", "hash", "input", "open"})
_NAMINGS = tuple(  # other names for the servers, which sort in the same order
    {f"S{number}": f"S{number}{digits}" for number in range(1, 10)} for digits in ("1", "47", "902", "38", "6", "555")
)


class NamesServers(ImpureHandler):
    """A class treats some servers differently by name. Searches then cannot rename servers, and exercises refuse it."""


# For each class, why it was refused, or ''. A second check might miss the reason, such as once a shared list is full.
_TRIED: WeakKeyDictionary[type[Server], tuple[type[ImpureHandler], str]] = WeakKeyDictionary()


def impurity(server: Any) -> str:
    """Return why `server` cannot be trusted, or ''. It may name servers. Endless loops are left to the searches."""
    try:
        refuse_impure(server)
    except HandlerError as error:
        return str(error) if type(error) is ImpureHandler else ""
    return ""


def refuse_impure(server: Any) -> None:
    """Raise an `ImpureHandler` that says why a class is not pure. This package's own code is trusted."""
    if not (isinstance(server, type) and issubclass(server, Server)) or not student_code(server).functions:
        return
    if server not in _TRIED:
        try:
            _refuse_what_it_uses(server)
            _refuse_what_it_does(server)
            _TRIED[server] = ImpureHandler, ""
        except ImpureHandler as error:
            _TRIED[server] = type(error), str(error)
    kind, why = _TRIED[server]
    if why:
        raise kind(why)


def names_servers(server: Any) -> bool:
    """Return whether a class treats some servers differently because of their names."""
    try:
        refuse_impure(server)
    except HandlerError as error:
        return isinstance(error, NamesServers)
    return False


def _refuse_what_it_uses(server: type[Server]) -> None:
    for function in student_code(server).functions:
        for name, value in outside_values(function).items():
            module = value.__name__ if isinstance(value, ModuleType) else str(getattr(value, "__module__", ""))
            if module.split(".")[0] in _ELSEWHERE and (isinstance(value, ModuleType) or callable(value)):
                raise ImpureHandler(_not_allowed(server, function.__qualname__, name))
    for where, code in student_code(server).codes.items():
        for step in dis.get_instructions(code):
            if step.opname == "LOAD_GLOBAL" and step.argval in _BUILTINS:
                raise ImpureHandler(_not_allowed(server, where.split(":")[0], f"{step.argval}()"))
            if step.opname == "IMPORT_NAME" and step.argval.split(".")[0] in _ELSEWHERE:
                raise ImpureHandler(_not_allowed(server, where.split(":")[0], step.argval))


def _not_allowed(server: type[Server], where: str, name: str) -> str:
    return mistake("not allowed", server, used=name, where=where.rsplit(".", maxsplit=1)[-1])


def _refuse_what_it_does(server: type[Server]) -> None:
    extra = server.initial("S1", small_situations("Crash")[0].state.log).extra
    before, prefers = _marks(server), False
    constants = [code.co_consts for code in student_code(server).codes.values()]
    named = frozenset(re.findall(r"'(S\d+)'", f"{constants} {before}"))
    for number, situation in enumerate(_sample()):
        event: Any = renamed(situation.event, {})
        tried = Situation(replace(situation.state, extra=extra), event, situation.now)
        first = _tried(server, tried)
        for name, mark in _marks(server).items():
            if before.get(name, mark) != mark:
                raise ImpureHandler(mistake("changes what is shared", server, what=name))
        if event != situation.event:
            raise ImpureHandler(mistake("changed message", server))
        if first is None:
            continue  # the search that needs this step reports the failure
        if first != _tried(server, tried):
            raise ImpureHandler(mistake("two different things", server))
        naming = _NAMINGS[number % len(_NAMINGS)]
        if _depends_on_names(server, tried, first, naming):
            # Is it about the servers that the class names?
            if _depends_on_names(server, tried, first, {o: n for o, n in naming.items() if o not in named}):
                raise ImpureHandler(mistake("other names", server))
            prefers = True
    if prefers:
        raise NamesServers(mistake("other names", server))


def _depends_on_names(server: type[Server], s: Situation, first: Outcome, names: Mapping[str, str]) -> bool:
    """Return whether the class does something else if servers have these names. `first` is what it did before."""
    elsewhere = Situation(renamed(s.state, names), renamed(s.event, names), s.now)
    return as_bag(renamed(first, names)) != as_bag(_tried(server, elsewhere))


def _sample() -> Iterator[Situation]:
    """Yield some situations of each kind, spread evenly from the smallest to the largest."""
    for kind in KINDS:
        if kind != "Crash":
            everything = small_situations(kind)
            yield from everything[:: max(1, len(everything) // SAMPLE)]


def _tried(server: type[Server], situation: Situation) -> Outcome | None:
    """Return the outcome of a step, or None if the handler fails."""
    event: Event = situation.event  # type: ignore[assignment]
    try:
        return server.step(situation.state, event, situation.now)
    except HandlerError as error:
        if "takes too long" in str(error) or "without an end" in str(error):
            raise
        return None


def as_bag(outcome: Outcome | None) -> object:
    """Return an outcome without the order of its messages, and without the wording of refusals."""
    if outcome is None:
        return None
    told = Counter(replace(answer, reason="") if isinstance(answer, Rejected) else answer for answer in outcome.answers)
    return outcome.state, Counter(outcome.messages), outcome.timer_reset, told


def _marks(server: type[Server]) -> dict[str, object]:
    """Return a fingerprint of everything outside the servers' states that the class's code can reach."""
    found: dict[str, object] = {}
    for base in server.__mro__:
        if is_ours(base):
            continue
        for name, value in vars(base).items():
            plain = not callable(value) and not isinstance(value, classmethod | staticmethod | property)
            if plain and not name.startswith("__") and name not in ("durable", "volatile"):
                found[f"{name} (an attribute of the class {base.__name__})"] = _mark(value)
    for function in student_code(server).functions:
        for number, value in enumerate(function.__defaults__ or ()):
            found[f"a default value of {function.__name__} (number {number + 1})"] = _mark(value)
        for name, value in outside_values(function).items():
            if not isinstance(value, ModuleType | type | FunctionType):
                found[f"{name} (a variable outside the class)"] = _mark(value)
    return found


def _mark(value: object, depth: int = 4) -> object:
    if isinstance(value, logging.Logger | logging.LoggerAdapter | logging.Handler):
        return type(value)  # logging changes its caches and streams, but no server reads them
    if depth == 0 or isinstance(value, str | bytes | int | float | bool | type(None)):
        return value if isinstance(value, str | bytes | int | float | bool | type(None)) else type(value)
    if isinstance(value, dict):
        return tuple((_mark(key, depth - 1), _mark(item, depth - 1)) for key, item in value.items())
    if isinstance(value, set | frozenset):
        return frozenset(_mark(item, depth - 1) for item in value)
    if isinstance(value, tuple | MutableSequence):  # such as a list or a deque
        return tuple(_mark(item, depth - 1) for item in value)
    if hasattr(value, "__dict__") and not isinstance(value, ModuleType | type | FunctionType):
        return tuple((name, _mark(item, depth - 1)) for name, item in vars(value).items())
    return id(value)
