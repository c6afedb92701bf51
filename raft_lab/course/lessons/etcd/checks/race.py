"""Let clients count on one store, in any order of their requests that a check asks for.

etcd is linearizable, so every such order can happen in a cluster, and no servers need to be simulated.
All clients run the student's function. So an answer may rely on that, for example by taking a lock.
Leases run down only while a client pauses and no other is under way, so no lease ends because a check holds one back.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from raft_lab.base.errors import HandlerError, failure_kind_of
from raft_lab.guard.explaining import explain
from raft_lab.guard.work_limit import limited
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.instructions import Meaning, ResumeAtOnce, SendRequest, SleepFor, meaning_of
from raft_lab.kv.clients.one_store import ProgramsWatches
from raft_lab.kv.clients.process import Program
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.requests import LeaseExpire, Put, Range, Txn, WatchCreate
from raft_lab.kv.protocol.responses import PutResponse, RangeResponse, TxnResponse
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

Increment = Callable[[str], Program]
"""A program (see `raft_lab.kv.clients`) that adds 1 to the number at a key."""

_TURNS_IN_A_ROW = 30  # a client that needs more may be waiting for another one
_TIMEOUT_US = 5_000_000


class Exchange(NamedTuple):
    """A client's request, and the response; None if it got none. The client never sees one that `is_late`.

    Attributes:
        turn: if the program is `Followed`, the turn in which it yielded the request.
        last_turn: if it also ended after this request, the turn in which it did.
    """

    client: str
    request: Any
    outcome: Any
    is_late: bool = False
    turn: Any = None
    last_turn: Any = None

    def in_words(self, key: str) -> str:
        """Say what happens, in a sentence. `key` is that of the counter."""
        if self.is_late:
            return f"etcd still applies {self.client}'s unanswered request."
        return f"Client {self.client} {_call_text(key, self.request, self.outcome)}."


@dataclass
class Visit:
    """One call of the student's function.

    Attributes:
        client: the name of the client that makes it.
        program: what the call has returned.
        instruction: the meaning of what the program has yielded last. It is carried out in the visit's next turn.
        watches: the program's watches.
        paused_us: the total length of its pauses. This is also the time on its clock.
        is_done: whether the program has returned, or has given up after a timeout.
        has_timed_out: whether one of its writes got no answer.
    """

    client: str
    program: Program
    instruction: Meaning | None = None
    watches: ProgramsWatches = field(default_factory=ProgramsWatches)
    paused_us: int = 0
    is_done: bool = False
    has_timed_out: bool = False

    @property
    def turn(self) -> Any:
        """The program's latest turn if it is `Followed`, and otherwise None."""
        return getattr(self.program, "turn", None)

    def reads_or_pauses(self) -> bool:
        """Return whether its next instruction is a `Range` or a pause."""
        if isinstance(self.instruction, SendRequest):
            return isinstance(self.instruction.request, Range)
        return isinstance(self.instruction, SleepFor)


class Race:
    """Visits that count at one key. If the student's function fails, the methods raise a `HandlerError`.

    Attributes:
        store: the store, after all requests so far.
        visits: all visits that have begun.
        exchanges: all requests so far, in order.
    """

    def __init__(self, increment: Increment, key: str, store: Store) -> None:
        self._increment = increment
        self._key = key
        self._clock_us = 0  # of the leases
        self.store = store
        self.visits: list[Visit] = []
        self.exchanges: list[Exchange] = []

    def begin(self, client: str) -> Visit:
        """Begin a visit by this client, and return it. It sends nothing yet."""
        visit = Visit(client, self._increment(self._key))
        self.visits.append(visit)
        self._resume(visit, None)
        return visit

    def take_turn(self, visit: Visit) -> None:
        """Carry out the next instruction of a visit, unless it is done."""
        if visit.is_done:
            return
        match visit.instruction:
            case ResumeAtOnce(outcome):
                self._resume(visit, outcome)
            case SleepFor(us):
                self._pause(visit, max(us, 0))
                self._resume(visit, None)
            case SendRequest(request):
                self._resume(visit, self._send(visit.client, request, visit.turn))
            case WatchCreate() as request:
                self._resume(visit, visit.watches.begin(request, self.store))
            case BaseWatch() as watch:
                visit.watches.look(self.store)
                if responses := watch.hand_over():
                    self._resume(visit, responses)

    def _pause(self, visit: Visit, us: int) -> None:
        visit.paused_us += us
        if all(other.is_done for other in self.visits if other is not visit):
            self._clock_us += us
            self.store, _ = apply(self.store, LeaseExpire(), self._clock_us)

    def run_alone(self, visit: Visit) -> None:
        """Let a visit run until it is done, or seems to wait for another one."""
        for _ in range(_TURNS_IN_A_ROW):
            if visit.is_done:
                return
            self.take_turn(visit)

    def finish(self) -> bool:
        """Let the visits that are under way run, one after another. Return whether all of them came to an end."""
        under_way = [visit for visit in self.visits if not visit.is_done]
        for _ in range(len(under_way) + 2):
            for visit in under_way:
                self.run_alone(visit)
        return all(visit.is_done for visit in under_way)

    def sell_a_seat(self) -> None:
        """Write another key, so that the store's revision grows while the counter stays as it is."""
        self._send("shop", Put(b"seat14", b"Ben"))

    def run_to_its_write(self, visit: Visit) -> Any:
        """Let a visit run until its next request would add 1 to the counter. Return that request, or None."""
        counted = b"%d" % (int(self._counter_in(self.store)) + 1)
        for _ in range(_TURNS_IN_A_ROW):
            if visit.is_done:
                break
            request = visit.instruction.request if isinstance(visit.instruction, SendRequest) else None
            if isinstance(request, Put | Txn) and self._counter_in(apply(self.store, request)[0]) == counted:
                return request
            self.take_turn(visit)
        return None

    def time_out(self, visit: Visit, request: Any) -> None:
        """Raise `Unknown` in a visit that has sent this request. The store gets it only with `apply_unanswered`."""
        self.exchanges.append(Exchange(visit.client, request, None, turn=visit.turn))
        visit.has_timed_out = True
        self._resume(visit, Unknown(request, _TIMEOUT_US))

    def apply_unanswered(self, visit: Visit, request: Any) -> None:
        """Carry out a request for which the visit has stopped waiting."""
        self.store, outcome = apply(self.store, request, self._clock_us)
        self.exchanges.append(Exchange(visit.client, request, outcome, is_late=True))

    def _counter_in(self, store: Store) -> bytes:
        kv = store.keys.get(self._key.encode())
        return kv.value if kv else b"0"

    def _send(self, client: str, request: Any, turn: Any = None) -> Any:
        self.store, outcome = apply(self.store, request, self._clock_us)
        self.exchanges.append(Exchange(client, request, outcome, turn=turn))
        return outcome

    def _resume(self, visit: Visit, outcome: Any) -> None:
        resume = visit.program.throw if isinstance(outcome, Exception) else visit.program.send
        visit.watches.look(self.store)
        try:
            yielded = limited(self._increment, "a call", resume, outcome)
        except StopIteration:
            visit.is_done = True
            if self.exchanges and self.exchanges[-1].client == visit.client:
                self.exchanges[-1] = self.exchanges[-1]._replace(last_turn=visit.turn)
        except Exception as error:
            # In the grader, the answer's process has already said where it failed.
            text = str(error) if isinstance(error, HandlerError) else explain(error)
            kind = failure_kind_of(error)
            # Any error may report a timeout. But these mean that the student's `except` clause was not tested.
            is_a_typo = "NameError" in text or _is_refused(visit.instruction)
            if not visit.has_timed_out or kind or is_a_typo:
                raise HandlerError(text, kind=kind) from None
            visit.is_done = True
        else:
            visit.instruction = meaning_of(yielded, visit.paused_us)


def _is_refused(instruction: Meaning | None) -> bool:
    """Return whether the program has yielded something that is no instruction."""
    return isinstance(instruction, ResumeAtOnce) and isinstance(instruction.outcome, Exception)


def _call_text(key: str, request: Any, outcome: Any) -> str:
    """Say what a client did, as the rest of a sentence that begins with its name."""
    match request, outcome:
        case _, None:
            return f"gets no answer to “{request}”"
        case _, RangeResponse(_, kvs):
            return f"reads {kvs[0].value.decode(errors='replace')}" if kvs else "finds no key"
        case _, TxnResponse(succeeded=succeeded):
            return f"sends “{request}”, which {'succeeds' if succeeded else 'fails'}"
        case Put(value=value), PutResponse() if request.key == key.encode():
            return f"writes {value.decode(errors='replace')}"
        case _, PutResponse():
            return f"sends “{request}”"
        case _:
            return f"sends “{request}”, and gets {outcome}"
