"""What the tape records of a program, so that the program can start again after going back in time.

A generator cannot be copied. But until it first runs, it is only a function and its arguments, and these can be taken
from it. A file cannot contain a function, so single requests and the library's own programs are recorded as values.
"""

import gc
import inspect
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from types import FunctionType
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.call import Patience, Unknown
from raft_lab.kv.clients.concurrency import Turn
from raft_lab.kv.clients.process import Instruction, Pause, Program, one_request
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import LeaseKeepAlive
from raft_lab.sim import ActionRefused
from raft_lab.sim.saved import values


def _keep_alive_forever(lease: int, ttl: int) -> Program:
    """Renew a lease without ever giving up. The runs that raft_lab 1.6 and 1.7 have saved do that."""
    while True:
        yield Pause(ttl * 1_000_000 // 3)
        with suppress(EtcdError, Unknown):
            response = yield LeaseKeepAlive(lease)
            if response.ttl == 0:
                return concurrency.RenewalsEnd.REFUSED


_LIBRARY: dict[str, Callable[..., Program]] = {  # saved runs contain these names, so they must never change
    "acquire": concurrency.acquire,
    "keep_alive": _keep_alive_forever,
    "leader": concurrency.leader,
    "leave": concurrency.leave,
    "proclaim": concurrency.proclaim,
    "release": concurrency.release,
    "renew": concurrency.keep_alive,
}
_NAME_IN_LIBRARY = {program: name for name, program in _LIBRARY.items()}


class LibraryCall(Value):
    """A call of one of the programs behind leases, locks and elections.

    Attributes:
        name: the program's name.
        arguments: all its arguments, as a tuple.
    """

    name: str
    arguments: Any

    def __call__(self) -> Program:
        if not self.is_valid():  # a damaged file can contain anything
            raise ActionRefused(f"there is no program {self.name!r:.50} with these arguments")
        return _LIBRARY[self.name](*self.arguments)

    def is_valid(self) -> bool:
        """Return whether the program exists, and the arguments have the types that it declares."""
        if self.name not in _LIBRARY:
            return False
        kinds = [kind for name, kind in _LIBRARY[self.name].__annotations__.items() if name != "return"]
        return len(kinds) == len(self.arguments) and all(map(isinstance, self.arguments, kinds))


class WatchNumber(Value):
    """Stands for a program that waits for news from a user's watch. `UsersWatches` explains the `number`."""

    number: int

    def __str__(self) -> str:
        return f"wait for watch {self.number}"


values.register(LibraryCall, Patience, Pause, Turn, WatchNumber)

Starter = Instruction | WatchNumber | Callable[[], Program]
"""What the tape records to start a program again: its only instruction, or a function that returns the program."""

Turns = dict[bytes, Turn]
"""The locks and elections that a client has won and not given up, by its key in their queues."""


def starter(program: Program) -> Starter:
    """Return what is needed to start a program again. `program_from` does the opposite."""
    generator: Any = program  # the type `Generator` does not declare what `inspect` needs
    function = _function_of(program)
    if function is None or inspect.getgeneratorstate(generator) != inspect.GEN_CREATED:
        return partial(_run_only_once, _SingleUse(program))  # the call that created it cannot be repeated
    arguments = dict(inspect.getgeneratorlocals(generator))
    if function is one_request:
        request: Instruction = arguments["request"]
        return request
    repeat = _bind(function, arguments)
    library_call = LibraryCall(_NAME_IN_LIBRARY.get(function, ""), repeat.args)
    return library_call if library_call.is_valid() else repeat


def program_from(start: Starter, turns: Turns) -> Program:
    """Return a new program from what `starter` has returned. It keeps its client's `turns` up to date."""
    if isinstance(start, LibraryCall):
        return _run_library_call(start, start(), turns)
    return start() if callable(start) else one_request(start)


def noting_turns(program: Program, turns: Turns) -> Program:
    """Return a program that also keeps its client's `turns` up to date. This is for connections without a tape."""
    start = starter(program)
    return program_from(start, turns) if isinstance(start, LibraryCall) else program


def _run_library_call(call: LibraryCall, program: Program, turns: Turns) -> Program:
    result = yield from program
    match call:  # without an answer, the client keeps its turn, so that it can try again
        case LibraryCall("acquire"):
            turns[result.key] = result
        case LibraryCall("release", (Turn(key),)) | LibraryCall("leave", (key,)):
            turns.pop(key, None)
        case LibraryCall("proclaim", (turn, _)) if not result and turns.get(turn.key) == turn:
            del turns[turn.key]
    return result


def _function_of(program: Program) -> FunctionType | None:
    """Return the function that created a generator. Only the garbage collector can reveal it."""
    return next((part for part in gc.get_referents(program) if isinstance(part, FunctionType)), None)


def _bind(function: FunctionType, arguments: dict[str, Any]) -> partial[Program]:
    """Return a function that repeats a call. `arguments` has the value of each parameter, by its name."""
    parameters = inspect.getargs(function.__code__)
    positional_count = function.__code__.co_argcount
    positional = [arguments[name] for name in parameters.args[:positional_count]]
    keywords = {name: arguments[name] for name in parameters.args[positional_count:]}
    if parameters.varargs:
        positional += arguments[parameters.varargs]
    if parameters.varkw:
        keywords |= arguments[parameters.varkw]
    return partial(function, *positional, **keywords)


@dataclass(eq=False)
class _SingleUse:
    """A program that cannot be started again, usually because it had already begun to run."""

    program: Program
    was_started: bool = False


def _run_only_once(single_use: _SingleUse) -> Program:
    """Run the program the first time, and fail every later time."""
    if single_use.was_started:
        raise ActionRefused("this program was running already when it became a client, so it cannot go back in time")
    single_use.was_started = True
    return (yield from single_use.program)
