"""Run a worker's function one call at a time, although it is an ordinary function.

The function starts from the beginning each time. It gets the answers that it has had so far, and is stopped at the
first call that has none. So it must depend on nothing but these answers.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, NamedTuple, NoReturn, cast

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kv import KV, EtcdError
from raft_lab.kv.clients.process import Program
from raft_lab.kv.clients.starters import Turns, noting_turns
from raft_lab.kv.server import REQUESTS

MAX_CALLS = 20  # of one worker, including its waits
_NEVER_ENDS = (
    f"A worker has made {MAX_CALLS} calls, and is not done. In a loop, call store.wait(1) before you ask etcd again."
)


class IsFree(Value):
    """A question to the hall: has it printed no ticket for this seat yet?"""

    seat: int


class PrintTicket(Value):
    """An order to the hall's printer."""

    seat: int
    customer: str


class Hall:
    """The hall's printer, as a worker sees it. It knows nothing about etcd, and prints whatever it is given."""

    def __init__(self, call: Callable[[object], Any]) -> None:
        self._call = call

    def is_free(self, seat: int) -> bool:
        """Return whether no ticket has been printed for this seat."""
        return bool(self._call(IsFree(seat)))

    def print_ticket(self, seat: int, customer: str) -> None:
        """Print a ticket, and give it to the customer."""
        self._call(PrintTicket(seat, customer))


Sell = Callable[[KV, Hall, str], object]
"""A worker's function. It gets a client of etcd, the hall, and the name of its customer."""


class NextCall(NamedTuple):
    """What a worker does next.

    Attributes:
        request: a request to etcd or to the hall; None if the worker has ended.
        follows_wait: whether the worker has called `store.wait` since its last call.
        renews: whether it keeps a lease alive.
    """

    request: Any
    follows_wait: bool
    renews: bool


def next_call(sell: Sell, customer: str, answers: Sequence[object]) -> NextCall:
    """Return what a worker does after it has had these answers. An error of etcd that it does not catch ends it."""
    replay = _Replay(answers)
    store = KV.__new__(KV)  # `__init__` is only for simulated clusters
    store.connection = cast(Any, replay)
    with suppress(_Unanswered, EtcdError):
        sell(store, Hall(replay.call), customer)
    return replay.stopped_at or NextCall(None, follows_wait=False, renews=replay.renews)


class _Unanswered(BaseException):
    """Stops a worker's function. It is no `Exception`, so that the function does not catch it."""


class _Replay:
    """A connection for `KV` that gives recorded answers."""

    def __init__(self, answers: Sequence[object]) -> None:
        self.stopped_at: NextCall | None = None
        self.renews = False
        self.turns: Turns = {}
        self._renewals: set[Program] = set()
        self._answers = list(answers)
        self._has_waited = False
        self._calls = 0

    def call(self, request: object) -> Any:
        """Return or raise the next answer. If there is none, note the request, and stop the worker."""
        self._count_call()
        if not self._answers:
            if self.stopped_at is None:  # a `finally` may make more calls while the worker is being stopped
                self.stopped_at = NextCall(request, self._has_waited, self.renews)
            raise _Unanswered
        self._has_waited = False
        answer = self._answers.pop(0)
        if isinstance(answer, EtcdError):
            raise answer
        return answer

    def run(self, program: Program) -> Any:
        program = noting_turns(program, self.turns)
        response = None
        while True:
            try:
                request = program.send(response)
            except StopIteration as end:
                return end.value
            if not isinstance(request, REQUESTS):
                self.watch()
            response = self.call(request)

    def wait(self, _seconds: float) -> None:
        self._count_call()
        self._has_waited = True

    def begin(self, renewals: Program, earlier: Program | None = None) -> Program:
        if earlier is not None and earlier in self._renewals:
            return earlier
        self._renewals.add(renewals)
        self.renews = True
        return renewals

    def stop(self, renewals: Program) -> None:
        if renewals in self._renewals:
            self._renewals.remove(renewals)
            self.renews = False

    def is_running(self, renewals: Program) -> bool:
        return renewals in self._renewals

    def result_of(self, _renewals: Program) -> None:
        return None

    def watch(self, *_: object) -> NoReturn:
        raise RaftLabError(
            "The box office has no watches, so store.lock never works there. "
            "Write the lock yourself, as lesson 06 does: try a transaction in a loop, with store.wait(1) between tries."
        )

    def _count_call(self) -> None:
        self._calls += 1
        if self._calls > MAX_CALLS:
            raise RaftLabError(_NEVER_ENDS)
