"""Programs that run as clients alongside the servers, and the processes that run them.

A program is a generator. It yields requests and receives the responses:

    def program():
        response = yield Put("x", "1")           # raises `EtcdError` or `Unknown` here if the request fails
        found = yield "get x"                    # a line of etcdctl is a request, too
        yield Pause(20_000)
        watch = yield WatchCreate("x")
        responses = yield watch                  # waits until there are new events
        watch.cancel()
        return response.revision

If a value is no instruction, its `yield` raises a `TypeError`.

When the cluster goes back in time, programs start again, and receive the same responses as before. So they must not
depend on anything else, such as random numbers. If they print something, it is printed again.
"""

from collections.abc import Callable, Generator
from dataclasses import dataclass
from numbers import Real
from typing import Any

from raft_lab.base.errors import unclear_truth
from raft_lab.base.usage_warnings import warn
from raft_lab.base.values import Value
from raft_lab.kv.clients.call import Call, Caller
from raft_lab.kv.clients.copies import FoundInCopies
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.requests import Request, WatchCreate
from raft_lab.sim import Action, Step


class Pause(Value):
    """What a program yields to let time pass: `yield Pause(20_000)` waits for 20 ms.

    Attributes:
        us: how long to wait, in microseconds.
    """

    us: int

    def __post_init__(self) -> None:
        if isinstance(self.us, Real) and 0 < self.us < 1:  # the `yield` refuses what is no number
            warn(f"Pause counts microseconds. For {self.us:g} seconds, write Pause({round(self.us * 1e6):_}).")


class Until(Value):
    """What a program yields to wait until the cluster's clock shows `us` microseconds."""

    us: int


class ReadClock(Value):
    """What a program yields to get the client's time in microseconds."""


class Within(Value):
    """What a program yields to send a `request`, and to wait at most `us` microseconds for its answer."""

    us: int
    request: Request


Instruction = Request | Pause | Until | ReadClock | Within | WatchCreate | Watch
"""What a program can yield."""

Program = Generator[Any, Any, Any]
"""A generator that yields instructions, receives their outcomes, and returns a result."""

NOBODY = Caller("", [""])
"""The client of programs that only wait, and never send a request."""


def one_request(request: Any) -> Program:
    """Make one request and return its response, or pause once."""
    return (yield request)


def call_at(us: int, function: Callable[[], object]) -> Program:
    """Call a function at this time."""
    yield Until(us)
    function()


@dataclass(slots=True)
class TimedCall:
    """A call, and when it began and ended.

    Attributes:
        client: the name of the client.
        call: the call.
        called: the id of the step after which it began.
        returned: the id of the step at which it ended; None if it has not ended, or if its outcome is unknown.
    """

    client: str
    call: Call
    called: int
    returned: int | None = None


class Process(FoundInCopies):
    """A program that runs on behalf of a client. `Clients.start` returns one.

    It describes the cluster's present step. If the cluster goes back to before its end, it is no longer `done`.

    Attributes:
        caller: the client that sends the program's requests.
        program: the program.
        done: whether the program has ended.
        result: the program's return value, once it has ended.
        error: the error that ended the program, such as an `EtcdError` that it did not catch; otherwise None.
        asked: the call that the program waits for, or None.
        sends: the action that the client wants to send to a server next, or None.
        watch: the watch that the program waits for, or None.
        wakes_us: when the program's pause ends, or None.
        woken_at: the step at which its last pause ran out, or None.
    """

    _last_step: int | None = None  # the step at which it has ended; this stays after going back

    def __init__(self, caller: Caller, program: Program) -> None:
        self.start_over(caller, program)

    def start_over(self, caller: Caller, program: Program) -> None:
        """Forget everything, and prepare to run `program` as the client `caller`."""
        self.caller = caller
        self.program = program
        self.done = False
        self.result: Any = None
        self.error: Exception | None = None
        self.asked: TimedCall | None = None
        self.sends: Action | None = None
        self.watch: Watch | None = None
        self.wakes_us: int | None = None
        self.woken_at: Step | None = None
        self._queue_name: str | bytes | None = None  # the lock or the election that the program wants, if any
        self._renewed_lease: int | None = None  # the id of the lease that the program keeps alive, if any

    @property
    def name(self) -> str:
        """The client's name."""
        return self.caller.name

    @property
    def due_us(self) -> int | None:
        """When the process acts next by itself, or None."""
        if self.sends is not None:
            return 0  # at once
        return self.caller.due_us if self.asked is not None else self.wakes_us

    def sleep(self, us: int, now_us: int) -> None:
        """Pause the program for `us` microseconds, counted from `now_us`."""
        self.wakes_us = now_us + us

    def wakes(self, us: int | None) -> None:
        """Set `wakes_us`, the time at which the pause ends. With None, the program does not continue by itself."""
        self.wakes_us = us

    def __bool__(self) -> bool:
        raise unclear_truth("a client's process", "Test process.done, process.error or process.result")

    def __repr__(self) -> str:
        if self.done:
            return f"<{self.name}: done>" if self.error is None else f"<{self.name}: failed with {self.error!r}>"
        if self.asked is not None:
            return f"<{self.name}: {self.asked.call.request}>"
        return f"<{self.name}: waits>"
