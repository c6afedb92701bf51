"""Programs that run as clients alongside the servers, and the processes that run them.

A program is a generator. It yields requests and receives the responses:

    def program():
        response = yield Put("x", "1")           # raises `EtcdError` or `Unknown` here if the request fails
        yield Pause(20_000)
        watch = yield WatchCreate("x")
        responses = yield watch                  # waits until there are new events
        return response.revision

When the cluster goes back in time, programs start again, and are told what they were told before. So they must not
depend on anything else, such as random numbers, and whatever they print is printed again.
"""

import gc
import inspect
from collections.abc import Callable, Generator
from dataclasses import dataclass
from functools import partial
from itertools import islice
from types import FunctionType
from typing import Any, TypeAlias

from raft_lab.base.values import Value
from raft_lab.kv.clients.call import Call, Caller
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.requests import Request, WatchCreate
from raft_lab.sim import Action, ActionRefused, Step


class Pause(Value):
    """Wait for `us` microseconds."""

    us: int


class Until(Value):
    """Wait until the cluster's clock shows this time."""

    us: int


Instruction: TypeAlias = Request | Pause | Until | WatchCreate | Watch  # what a program can yield
Program: TypeAlias = Generator[Any, Any, Any]


def one_request(request: Any) -> Program:
    """Make one request and return its response, or pause once."""
    return (yield request)


def call_at(us: int, function: Callable[[], object]) -> Program:
    """Call a function at this time."""
    yield Until(us)
    function()


NOBODY = Caller("", [""])  # the client of programs that only wait


@dataclass(slots=True)
class TimedCall:
    """A call, and the numbers of the cluster's steps after which it began and ended."""

    client: str
    call: Call
    called: int
    returned: int | None = None  # the step that answered it; None if there is none, or if the outcome is unknown


class Process:
    """A program that runs on behalf of a client."""

    def __init__(self, caller: Caller, program: Program) -> None:
        self.start_over(caller, program)

    def start_over(self, caller: Caller, program: Program) -> None:
        """Forget everything, and run a program from its beginning."""
        self.caller = caller
        self.program = program
        self.result: Any = None  # the program's return value, once it has ended
        self.error: Exception | None = None  # the exception that ended the program
        self.done = False
        self.asked: TimedCall | None = None
        self.sends: Action | None = None  # what it sends to a server next
        self.watch: Watch | None = None
        self.wakes_us: int | None = None  # when the program continues, if it waits for nothing else
        self.woken_at: Step | None = None  # the step at which its last pause ran out
        self._sleeps_us = 0  # how long its last pause was

    @property
    def name(self) -> str:
        """The client's name."""
        return self.caller.name

    @property
    def due_us(self) -> int | None:
        """When the process acts next by itself, or None."""
        if self.sends is not None:
            return 0
        return self.caller.due_us if self.asked is not None else self.wakes_us

    def sleep(self, us: int, now_us: int) -> None:
        """Pause the program for `us` microseconds, counted from `now_us`."""
        self._sleeps_us = us
        self.wakes_us = now_us + us

    def wakes(self, us: int | None) -> None:
        """Let the program continue at the time `us`. With None, it does not continue by itself."""
        self.wakes_us = us

    def wakes_by(self, now_us: int) -> None:
        """Shorten the pause, so that from `now_us` on it is no longer than the program asked for."""
        if self.wakes_us is not None:
            self.wakes_us = min(self.wakes_us, now_us + self._sleeps_us)

    def __repr__(self) -> str:
        return f"<{self.name}: {'done' if self.done else self.asked.call.request if self.asked else 'waits'}>"


def starter(program: Program) -> Any:
    """Return how to start a program again and again: its request if it only makes one, and otherwise a function.

    A generator cannot be copied. But until it runs, it is only a function and its arguments.
    """
    generator: Any = program
    made_by = next((it for it in gc.get_referents(program) if isinstance(it, FunctionType)), None)
    if made_by is None or inspect.getgeneratorstate(program) != inspect.GEN_CREATED:
        return partial(_only_once, [program])
    values, code = dict(generator.gi_frame.f_locals), made_by.__code__
    if made_by is one_request:
        return values["request"]
    names = iter(code.co_varnames)
    by_place = [values[name] for name in islice(names, code.co_argcount)]
    by_name = {name: values[name] for name in islice(names, code.co_kwonlyargcount)}
    by_place += values[next(names)] if code.co_flags & inspect.CO_VARARGS else ()
    by_name |= values[next(names)] if code.co_flags & inspect.CO_VARKEYWORDS else {}
    return partial(made_by, *by_place, **by_name)


def _only_once(programs: list[Program]) -> Program:
    if not programs:
        raise ActionRefused("this program was running already when it became a client, so it cannot go back in time")
    return (yield from programs.pop())
