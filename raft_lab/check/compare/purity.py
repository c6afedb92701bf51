"""Check that a class always does the same thing for the same state and event. Searches and replays depend on that.

A handler may use only its server's state and the message. If anything else decides (randomness, a clock, a variable
that servers share, the order of a set), this module finds it and names it: first by reading the code, then by running
it in a sample of small situations.
"""

import dis
import functools
import itertools
import logging
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, MutableSequence
from contextlib import suppress
from dataclasses import replace
from types import FunctionType, ModuleType
from typing import Any, NamedTuple, cast
from weakref import WeakKeyDictionary

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import TOO_MUCH_WORK, HandlerError, ImpureHandler
from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.situations.situation import Situation, make_state
from raft_lab.check.compare.situations.small import KINDS, small_situations
from raft_lab.check.search.renaming import renamed
from raft_lab.guard.checks import mistake
from raft_lab.guard.drift import sources_of_drift
from raft_lab.guard.student_code import outside_values, student_code
from raft_lab.raft import Event, Outcome, Rejected, Server
from raft_lab.sim.traits import ServerTraits

SAMPLE = 10  # how many situations of each kind to try

OUTSIDE = frozenset({"os", "pathlib", "shutil", "tempfile", "socket", "subprocess", "threading"})
"""Modules that reach files, the network, other programs or threads."""
_IMPURE_MODULES = OUTSIDE | {"random", "_random", "secrets", "uuid", "time", "datetime", "posix", "nt", "asyncio"}
_IMPURE_BUILTINS = frozenset({"hash", "input", "open"})
_OTHER_NAMES = tuple(  # other names for the servers, which sort in the same order but have other hashes
    {f"S{number}": f"S{number}{digits}" for number in range(1, 10)} for digits in ("1", "47", "902", "38", "6", "555")
)
_ATOMS = (str, bytes, int, float, type(None))
_CODE = (ModuleType, type, FunctionType)


class NamesServers(ImpureHandler):
    """A class treats some servers differently by name. Searches then cannot rename servers, and exercises refuse it."""


class _Refusal(NamedTuple):
    """The error for an impure class. The error itself is not kept, because its traceback would keep the class alive."""

    kind: type[ImpureHandler]
    message: str


# The verdict on each class so far. A second check might miss the reason, such as once a shared list is full.
_REFUSALS: WeakKeyDictionary[type[Server], _Refusal | None] = WeakKeyDictionary()


def impurity(server: Any) -> str:
    """Return why `server` cannot be trusted, or ''.

    It does not count here if the class prefers some servers by name. Endless loops are left to the searches.
    """
    try:
        refuse_impure(server)
    except NamesServers:
        return ""
    except ImpureHandler as error:
        return str(error)
    except HandlerError:  # such as an endless loop
        return ""
    return ""


def refuse_impure(server: Any, sample: Iterable[Situation] | None = None) -> None:
    """Raise an `ImpureHandler` that says why a class is not pure. This package's own code is trusted.

    Args:
        server: the class.
        sample: the situations in which to run it, without crashes. By default, these are small ones of every kind.
    """
    is_server_class = isinstance(server, type) and issubclass(server, Server)
    if not is_server_class or not student_code(server).functions:
        return
    if server not in _REFUSALS:
        _REFUSALS[server] = _examine(server, _sample() if sample is None else sample)
    if refusal := _REFUSALS[server]:
        raise refusal.kind(refusal.message)


def share_verdict(server: type[Server], variant: Any) -> None:
    """Give the verdict on a class to a variant that a check has made of it, such as one with an optional rule.

    Do this only for an answer that has failed already. Examining the variant would be more thorough, but it needs the
    small situations, which take a second to find.
    """
    has_same_code = isinstance(variant, type) and student_code(variant).functions == student_code(server).functions
    if has_same_code and server in _REFUSALS:
        _REFUSALS.setdefault(variant, _REFUSALS[server])


def _examine(server: type[Server], sample: Iterable[Situation]) -> _Refusal | None:
    try:
        if ServerTraits(server).changes_only_the_program:
            _check_program(server)
        else:
            _check_outside_values(server)
            _check_instructions(server)
            _check_behaviour(server, sample)
    except ImpureHandler as error:
        return _Refusal(type(error), str(error))
    return None


def names_servers(server: Any) -> bool:
    """Return whether a class treats some servers differently because of their names. A page or a program may do so."""
    if ServerTraits(server).is_page or ServerTraits(server).changes_only_the_program:
        return True
    try:
        refuse_impure(server)
    except HandlerError as error:
        return isinstance(error, NamesServers)
    return False


def _check_program(server: type[Server]) -> None:
    """Refuse a user's `apply` that reads a clock, uses chance, or changes something that all servers share."""
    for source in sources_of_drift(server):
        raise ImpureHandler(mistake("drifts apart", server, cause=source.cause, used=source.function))
    traits, shared = ServerTraits(server), _shared_values(server)
    executor, data = server(make_state(0)), traits.first_data
    with suppress(Exception):  # the runs that follow report a command that fails
        for command in traits.example_commands or ["set x 1"]:
            data, _ = executor._run_program(data, command)
    for description, fingerprint in _shared_values(server).items():
        if shared.get(description, fingerprint) != fingerprint:
            raise ImpureHandler(mistake("keeps data outside", server, what=description))


# Reading the code


def _check_outside_values(server: type[Server]) -> None:
    """Refuse a class whose functions refer to an impure module, or to a function from one."""
    for function in student_code(server).functions:
        for name, value in outside_values(function).items():
            if _is_from_impure_module(value):
                raise _not_allowed(server, function.__qualname__, name)


def _is_from_impure_module(value: object) -> bool:
    if isinstance(value, ModuleType):
        return _is_impure_module(value.__name__)
    return callable(value) and _is_impure_module(str(getattr(value, "__module__", "")))


def _is_impure_module(name: str) -> bool:
    return name.split(".")[0] in _IMPURE_MODULES


def _check_instructions(server: type[Server]) -> None:
    """Refuse a class that uses an impure built-in function, or imports an impure module inside a function."""
    for place, code in student_code(server).codes.items():
        function = place.split(":")[0]  # a place begins with the name of its function
        for instruction in dis.get_instructions(code):
            name = instruction.argval
            if instruction.opname == "LOAD_GLOBAL" and name == "id":
                raise ImpureHandler(mistake("built-in id", server, where=function.split(".")[-1]))
            if instruction.opname == "LOAD_GLOBAL" and name in _IMPURE_BUILTINS:
                raise _not_allowed(server, function, f"{name}()")
            if instruction.opname == "IMPORT_NAME" and _is_impure_module(name):
                raise _not_allowed(server, function, name)


def _not_allowed(server: type[Server], function: str, used: str) -> ImpureHandler:
    return ImpureHandler(mistake("not allowed", server, used=used, where=function.split(".")[-1]))


# Running the code


def _check_behaviour(server: type[Server], sample: Iterable[Situation]) -> None:
    """Run the class in a sample of situations. Refuse it if anything but the state and the event matters."""
    own_fields = server.initial("S1", make_state(0).log).extra
    shared = _shared_values(server)
    mentioned = _mentioned_servers(server, shared)
    prefers_servers = False
    for given, other_names in zip(sample, itertools.cycle(_OTHER_NAMES)):
        situation = replace(given, state=replace(given.state, extra=own_fields))
        outcome = _checked_step(server, situation, shared)
        if outcome is None:
            continue  # the search that needs this step reports the failure
        if ServerTraits(server).is_page:
            continue  # its state keeps the order of its dicts, which may harmlessly follow that of a set
        if _depends_on_names(server, situation, outcome, other_names):
            # A class may prefer servers that it mentions, or rank them by their numbers.
            # If names matter beyond that, the order of a set decides.
            unmentioned = {old: new for old, new in other_names.items() if old not in mentioned}
            depends_on = functools.partial(_depends_on_names, server, situation, outcome)
            if depends_on(unmentioned) and any(map(depends_on, _with_same_numbers(list(unmentioned)))):
                raise ImpureHandler(mistake("other names", server))
            prefers_servers = True
    if prefers_servers:  # this is raised last, because any other finding is worse
        raise NamesServers(mistake("other names", server))


def _with_same_numbers(servers: list[str]) -> Iterator[dict[str, str]]:
    """Yield other names with the same numbers, such as S02 for S2. With this many, some reorder any set."""
    for zeros in range(1, 21):
        yield {name: "S" + "0" * zeros + name[1:] for name in servers}


def _checked_step(server: type[Server], situation: Situation, shared: Mapping[str, object]) -> Outcome | None:
    """Return the outcome of a step, or None if the handler fails.

    Refuse the class if the step changes its message or a `shared` value, or does something else when it is repeated.
    """
    copy = replace(situation, event=renamed(situation.event, {}))  # renaming nothing makes a deep copy
    outcome = _try_step(server, copy)
    _check_nothing_shared_changed(server, shared)
    if copy.event != situation.event:
        raise ImpureHandler(mistake("changed message", server))
    if outcome is not None and outcome != _try_step(server, copy):
        raise ImpureHandler(mistake("two different things", server))
    return outcome


def _mentioned_servers(server: type[Server], shared: Mapping[str, object]) -> frozenset[str]:
    """Return the names of servers that occur in the class's code or in its shared values."""
    constants = [code.co_consts for code in student_code(server).codes.values()]
    as_text = f"{constants} {shared}"  # this also shows the names inside tuples, sets and dictionaries
    return frozenset(re.findall(r"'(S\d+)'", as_text))


def _check_nothing_shared_changed(server: type[Server], before: Mapping[str, object]) -> None:
    for description, fingerprint in _shared_values(server).items():
        if description in before and before[description] != fingerprint:
            raise ImpureHandler(mistake("changes what is shared", server, what=description))


def _depends_on_names(server: type[Server], situation: Situation, outcome: Outcome, names: Mapping[str, str]) -> bool:
    """Return whether the class does something else than `outcome` if servers have these other names."""
    with_other_names = Situation(renamed(situation.state, names), renamed(situation.event, names), situation.now)
    return as_bag(_renamed_outcome(outcome, FrozenMap(names))) != as_bag(_try_step(server, with_other_names))


@functools.lru_cache(maxsize=1024)
def _renamed_outcome(outcome: Outcome, names: FrozenMap[str, str]) -> Outcome:
    """Rename an outcome only once, because most classes do the same in most of the sample.

    Only compare the result. It may come from an equal outcome that a handler could tell apart, as 0 from False.
    """
    return renamed(outcome, names)


def _sample() -> Iterator[Situation]:
    """Yield some situations of each kind, spread evenly from the smallest to the largest."""
    for kind in KINDS:
        if kind != "Crash":
            everything = small_situations(kind)
            stride = max(1, len(everything) // SAMPLE)
            yield from everything[::stride]


def _try_step(server: type[Server], situation: Situation) -> Outcome | None:
    """Return the outcome of a step, or None if the handler fails.

    If the handler never ends, pass its error on. Waiting for it in every sample would take too long.
    """
    event = cast("Event", situation.event)  # the sample has no crashes
    try:
        return server.step(situation.state, event, situation.now)
    except HandlerError as error:
        if error.kind in TOO_MUCH_WORK:
            raise
        return None


def as_bag(outcome: Outcome | None) -> object:
    """Return a value for comparing outcomes. It ignores the order of messages and answers, and reasons of refusals."""
    if outcome is None:
        return None
    answers = [replace(answer, reason="") if isinstance(answer, Rejected) else answer for answer in outcome.answers]
    return outcome.state, Counter(outcome.messages), outcome.timer_reset, Counter(answers)


# What servers share


def _shared_values(server: type[Server]) -> dict[str, object]:
    """Return a fingerprint of each value outside the servers' states that the code can reach, by its description."""
    values: dict[str, object] = {}
    for base in server.__mro__:
        if not is_ours(base):
            values |= _class_attributes(base)
    for function in student_code(server).functions:
        for number, value in enumerate(function.__defaults__ or (), start=1):
            values[f"a default value of {function.__name__} (number {number})"] = value
        for name, value in outside_values(function).items():
            if not isinstance(value, _CODE):
                values[f"{name} (a variable outside the class)"] = value
    return {description: _fingerprint(value) for description, value in values.items()}


def _class_attributes(cls: type) -> dict[str, object]:
    """Return the data that a class defines, by its description."""
    attributes = {}
    for name, value in vars(cls).items():
        is_method = callable(value) or isinstance(value, classmethod | staticmethod | property)
        is_declaration = name.startswith("__") or name in ("durable", "volatile")
        if not is_method and not is_declaration:
            attributes[f"{name} (an attribute of the class {cls.__name__})"] = value
    return attributes


def _fingerprint(value: object, depth: int = 4) -> object:
    """Return an immutable summary that changes if `value` does, down to `depth` levels."""
    if isinstance(value, _ATOMS):
        return value
    if isinstance(value, logging.Logger | logging.LoggerAdapter | logging.Handler):
        return type(value)  # logging changes its caches and streams, but no server reads them
    if depth == 0:
        return type(value)
    if isinstance(value, dict):
        return tuple((_fingerprint(key, depth - 1), _fingerprint(item, depth - 1)) for key, item in value.items())
    if isinstance(value, set | frozenset):
        return frozenset(_fingerprint(item, depth - 1) for item in value)
    if isinstance(value, tuple | MutableSequence):  # such as a list or a deque
        return tuple(_fingerprint(item, depth - 1) for item in value)
    if hasattr(value, "__dict__") and not isinstance(value, _CODE):
        return tuple((name, _fingerprint(item, depth - 1)) for name, item in vars(value).items())
    return id(value)
