"""The network between pods, the API server and etcd: latency, faults and partitions."""

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any

from raft_lab.base.values import Value
from raft_lab.base.words import counted
from raft_lab.kube.api.dispatch import perform
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Request
from raft_lab.kube.election.context import NoAnswer
from raft_lab.kube.pods.pod import API, BACK, EPOCH_US, FOREVER_US, STORE, THERE, Call, Pod
from raft_lab.kv.clients.call import Caller, Unknown
from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.clients.members import members_of
from raft_lab.kv.clients.process import NOBODY, Pause, Process, Program, Until, one_request
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.sim.schedule import DRAWS, Draws

API_FAILED = ApiError(500, "InternalError", "Internal error occurred: the API server fails")


class Fault(Enum):
    """What goes wrong with one request to the API server; see `Faults`."""

    ERROR = auto()
    LATE_ERROR = auto()
    HANG = auto()
    LOST_ANSWER = auto()
    SLOW = auto()
    REFUSAL = auto()  # the server refuses the connection


_OUTAGES = {"errors": Fault.ERROR, "hangs": Fault.HANG, "refuses": Fault.REFUSAL}
FAILURES = tuple(_OUTAGES)  # the ways in which `Electors.fail_api` can let all requests fail


class Faults(Value):
    """The probabilities with which the API server fails a pod's request. A request has at most one fault.

    Attributes:
        error: the server answers with status 500, and does nothing.
        late_error: the server answers with status 500, but has performed the request.
        hang: the server does nothing, and never answers.
        lost_answer: the server performs the request, but the answer is lost.
        slow: the server performs the request, and the answer is delayed.
        slow_us: the shortest and the longest delay of a slow answer, in microseconds.

    Raises:
        ValueError: a probability is not between 0 and 1, their sum exceeds 1, or `slow_us` is not a positive range.

    Example:
        >>> from raft_lab.kube import Faults, scenarios
        >>> electors = scenarios.three_pods(faults=Faults(error=1.0))
        >>> print(electors.network.calls[0])
        pod-a: get leases: Internal error occurred: the API server fails
    """

    error: float = 0.0
    late_error: float = 0.0
    hang: float = 0.0
    lost_answer: float = 0.0
    slow: float = 0.0
    slow_us: tuple[int, int] = (500_000, 4_000_000)

    def __post_init__(self) -> None:
        odds = _odds(self).values()
        are_probabilities = all(isinstance(number, int | float) and 0 <= number <= 1 for number in odds)
        if not are_probabilities or sum(odds) > 1:
            raise ValueError("each fault must be a probability, and their sum must not exceed 1")
        shortest_us, longest_us = self.slow_us
        if not 0 < shortest_us <= longest_us:
            raise ValueError("slow_us must be two numbers of microseconds, 0 < shortest <= longest")


def _odds(faults: Faults) -> dict[Fault, float]:
    return {
        Fault.ERROR: faults.error,
        Fault.LATE_ERROR: faults.late_error,
        Fault.HANG: faults.hang,
        Fault.LOST_ANSWER: faults.lost_answer,
        Fault.SLOW: faults.slow,
    }


class Chance(Draws):
    """Random numbers for pods. They differ from those that the cluster draws with the same seed."""

    def draw(self, purpose: str) -> int:
        return super().draw(f"kube/{purpose}")

    def fraction(self, purpose: str) -> float:
        """Return a number from 0 up to, but not including, 1."""
        return self.draw(purpose) / DRAWS

    def fault(self, purpose: str, faults: Faults) -> Fault | None:
        """Return the fault that happens now, if any."""
        drawn = self.fraction(purpose)
        for fault, probability in _odds(faults).items():
            if drawn < probability:
                return fault
            drawn -= probability
        return None


@dataclass(eq=False)
class Network:
    """Carry calls from pods to the servers and back, and let the servers perform them.

    Attributes:
        clients: the clients of the cluster. The API server uses them to call etcd.
        chance: chooses latencies and faults.
        latency_us: the shortest and the longest time of a message in one direction.
        faults: how often the API server fails at random.
        on_performed: is called with a call and its outcome when a server has performed it.
        owner: the name of the pods together. It makes the names of their API server's clients unique.
        calls: all calls, in the order in which they were sent.
        fails: how the API server fails all requests during an outage; one of `FAILURES`.
        fails_until_us: when that outage ends.
    """

    clients: Clients
    chance: Chance
    latency_us: tuple[int, int]
    faults: Faults
    on_performed: Callable[[Call, Any], None]
    owner: str
    calls: list[Call] = field(default_factory=list)
    fails: str = ""
    fails_until_us: int = 0
    _idle_callers: list[Caller] = field(default_factory=list)
    _caller_count: int = 0

    def __repr__(self) -> str:
        shortest_ms, longest_ms = (us / 1000 for us in self.latency_us)
        calls = counted(len(self.calls), "call")
        return f"<Network of the pods: latency {shortest_ms:g} to {longest_ms:g} ms, {calls} in network.calls>"

    def wall_us(self) -> int:
        """Return the time of the API server's clock, which is correct."""
        return EPOCH_US + self.clients.now_us

    def send(self, pod: Pod, request: Any) -> Call:
        """Send a request for a pod."""
        to = API if isinstance(request, Request) else STORE
        call = Call(pod.name, to, request, self.clients.now_us)
        self.calls.append(call)
        call.carrier = self.clients.begin(Process(NOBODY, self._carry(pod, call)))
        return call

    def reconnect(self, pod: Pod) -> None:
        """Deliver the messages that waited for a pod's connections, as TCP does, unless their sender has given up."""
        stuck, pod.stuck = pod.stuck, []
        for call in stuck:
            call.stuck_way = ""
            if call.carrier is not None and not call.given_up:
                call.carrier.wakes_us = self.clients.now_us

    def _carry(self, pod: Pod, call: Call) -> Program:
        """Carry a call to its server, let the server perform it, and carry the answer back."""
        yield from self._travel(pod, call, THERE)

        fault = self._next_fault(pod) if call.to == API else None
        outcome: Any
        match fault:
            case Fault.HANG:
                return
            case Fault.LOST_ANSWER:
                yield from self._perform(call)
                return
            case Fault.REFUSAL:
                outcome = NoAnswer("connect: connection refused")
            case Fault.ERROR:
                outcome = API_FAILED
            case Fault.LATE_ERROR:
                yield from self._perform(call)
                outcome = API_FAILED
            case _:
                outcome = yield from self._perform(call)
        call.answered_us = self.clients.now_us
        call.outcome = outcome

        delay_us = self.chance.between(f"slow {pod.name}", *self.faults.slow_us) if fault is Fault.SLOW else 0
        yield from self._travel(pod, call, BACK, delay_us)
        call.received_us = self.clients.now_us
        pod.wake(self.clients.now_us)

    def _travel(self, pod: Pod, call: Call, way: str, delay_us: int = 0) -> Program:
        """Wait until a message has arrived. If its direction is cut, it is sent again when the cut is mended."""
        purpose = f"latency {pod.name} {call.to} {way}"
        yield Pause(self.chance.between(purpose, *self.latency_us) + delay_us)
        while (call.to, way) in pod.cuts:
            call.stuck_way = way
            pod.stuck.append(call)
            yield Until(FOREVER_US)  # `reconnect` ends this wait
            yield Pause(self.chance.between(purpose, *self.latency_us))

    def _next_fault(self, pod: Pod) -> Fault | None:
        if self.clients.now_us < self.fails_until_us:
            return _OUTAGES[self.fails]
        return self.chance.fault(f"fault {pod.name}", self.faults)

    def _perform(self, call: Call) -> Program:
        """Perform a call as one of the API server's clients of etcd. Return the answer or the error."""
        caller = self._idle_callers.pop() if self._idle_callers else self.new_caller("apiserver")
        assert call.carrier is not None
        call.carrier.caller = caller
        program = perform(call.request, self.wall_us) if call.to == API else one_request(call.request)
        try:
            outcome = yield from program
        except (ApiError, EtcdError, Unknown) as error:
            outcome = error
        self._idle_callers.append(caller)
        self.on_performed(call, outcome)
        return outcome

    def new_caller(self, name: str) -> Caller:
        """Return a new client of etcd, with a session of its own."""
        self._caller_count += 1
        election_number = self.owner.removeprefix("electors")  # "" for the first election of a cluster
        session = f"{name} {election_number}-{self._caller_count}"
        return Caller(session, members_of(self.clients.heard.world))
