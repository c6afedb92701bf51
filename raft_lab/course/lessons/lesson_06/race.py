"""Let clients count on one store, in any order of their requests that a check asks for.

etcd is linearizable, so every such order can happen in a cluster, and no servers need to be simulated.
All clients run the student's function. So an answer may rely on that, for example by taking a lock.
"""

import functools
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from raft_lab import Cluster
from raft_lab.base.errors import HandlerError, failure_kind_of
from raft_lab.guard.explaining import explain
from raft_lab.guard.work_limit import limited
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import Pause, Program, Until
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.protocol.requests import Put, Txn, WatchCreate
from raft_lab.kv.server import REQUESTS, KVServer, apply
from raft_lab.kv.store.store import Store
from raft_lab.sim import World

Increment = Callable[[str], Program]
"""A program (see `raft_lab.kv.clients`) that adds 1 to the number at a key."""

_TURNS_IN_A_ROW = 30  # a client that needs more may be waiting for another one
_TIMEOUT_US = 5_000_000


class Exchange(NamedTuple):
    """A client's request, and the response; None if it got none. The client never sees one that `is_late`."""

    client: str
    request: Any
    outcome: Any
    is_late: bool = False


@dataclass
class Visit:
    """One call of the student's function.

    Attributes:
        client: the name of the client that makes it.
        program: what the call has returned.
        instruction: what the program has yielded last. It is carried out in the visit's next turn.
        paused_us: the total length of its pauses.
        is_done: whether the program has returned, or has given up after a timeout.
        has_timed_out: whether one of its writes got no answer.
    """

    client: str
    program: Program
    instruction: Any = None
    paused_us: int = 0
    is_done: bool = False
    has_timed_out: bool = False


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
            case Pause(us):
                visit.paused_us += us
                self._resume(visit, None)
            case Until():
                self._resume(visit, None)
            case WatchCreate() as request:
                self._resume(visit, Watch(request, ("S1",), _world_with(self.store), "S1"))
            case Watch() as watch:
                watch.look(_world_with(self.store))
                if responses := watch.hand_over():
                    self._resume(visit, responses)
            case str(line):
                self._resume(visit, self._send(visit.client, parse_request(line)))
            case request:
                self._resume(visit, self._send(visit.client, request))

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
            request: Any = parse_request(visit.instruction) if isinstance(visit.instruction, str) else visit.instruction
            if isinstance(request, Put | Txn) and self._counter_in(apply(self.store, request)[0]) == counted:
                return request
            self.take_turn(visit)
        return None

    def time_out(self, visit: Visit, request: Any) -> None:
        """Raise `Unknown` in a visit that has sent this request. The store gets it only with `apply_unanswered`."""
        self.exchanges.append(Exchange(visit.client, request, None))
        visit.has_timed_out = True
        self._resume(visit, Unknown(request, _TIMEOUT_US))

    def apply_unanswered(self, visit: Visit, request: Any) -> None:
        """Carry out a request for which the visit has stopped waiting."""
        self.store, outcome = apply(self.store, request)
        self.exchanges.append(Exchange(visit.client, request, outcome, is_late=True))

    def _counter_in(self, store: Store) -> bytes:
        kv = store.keys.get(self._key.encode())
        return kv.value if kv else b"0"

    def _send(self, client: str, request: Any) -> Any:
        if not isinstance(request, REQUESTS):
            raise HandlerError(f"it yields {request!r:.60}, which is not a request.")
        self.store, outcome = apply(self.store, request)  # type: ignore[arg-type]
        self.exchanges.append(Exchange(client, request, outcome))
        return outcome

    def _resume(self, visit: Visit, outcome: Any) -> None:
        resume = visit.program.throw if isinstance(outcome, Exception) else visit.program.send
        try:
            visit.instruction = limited(self._increment, "a call", resume, outcome)
        except StopIteration:
            visit.is_done = True
        except Exception as error:
            # In the grader, the answer's process has already said where it failed.
            text = str(error) if isinstance(error, HandlerError) else explain(error)
            kind = failure_kind_of(error)
            # Any error may report a timeout. But a NameError means that the student's `except` clause was not tested.
            if not visit.has_timed_out or kind or "NameError" in text:
                raise HandlerError(text, kind=kind) from None
            visit.is_done = True


def _world_with(store: Store) -> World:
    """Return a world whose only server has this store, since watches read from servers."""
    world = _one_server()
    server = world.servers["S1"]
    return world.with_state(replace(server, machine=replace(server.machine, data=store)))


@functools.cache
def _one_server() -> World:
    cluster = Cluster(1, server=KVServer)
    cluster.run_until(leader=True)  # a watch needs a server that knows a leader
    return cluster.world
