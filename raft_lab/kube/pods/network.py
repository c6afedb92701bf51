"""The network between pods, the API server and etcd: latency, faults and partitions."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.api.dispatch import perform
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Request
from raft_lab.kube.election.context import NoAnswer
from raft_lab.kube.pods.pod import EPOCH_US, FOREVER_US, Call, Pod
from raft_lab.kv.clients.call import Caller, Unknown
from raft_lab.kv.clients.clients import Clients, Pause, Process, Program
from raft_lab.kv.clients.process import NOBODY, Until, one_request
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.sim.schedule import DRAWS, Draws

API_FAILED = ApiError(500, "InternalError", "Internal error occurred: the API server fails")

FAILURES = ("errors", "hangs", "refuses")  # an API server answers with status 500, never answers, or refuses to connect


class Faults(Value):
    """The probabilities with which the API server fails a request."""

    error: float = 0.0  # it answers with status 500 and does nothing
    late_error: float = 0.0  # it answers with status 500, but has performed the request
    hang: float = 0.0  # it does nothing and never answers
    lost_answer: float = 0.0  # it performs the request, but the answer is lost
    slow: float = 0.0  # the answer is delayed by `slow_us`
    slow_us: tuple[int, int] = (500_000, 4_000_000)  # the shortest and the longest delay

    def __post_init__(self) -> None:
        odds = (self.error, self.late_error, self.hang, self.lost_answer, self.slow)
        if not (all(isinstance(o, int | float) and 0 <= o <= 1 for o in odds) and sum(odds) <= 1):
            raise ValueError("each fault must be a probability, and their sum must not exceed 1")
        low, high = self.slow_us
        if not 0 < low <= high:
            raise ValueError("slow_us must be two numbers of microseconds, 0 < shortest <= longest")


class Chance(Draws):
    """Random numbers for pods. They differ from those that the cluster draws with the same seed."""

    def draw(self, purpose: str) -> int:
        return super().draw(f"kube/{purpose}")

    def fraction(self, purpose: str) -> float:
        """Return a number from 0 up to, but not including, 1."""
        return self.draw(purpose) / DRAWS

    def fault(self, purpose: str, faults: Faults) -> str:
        """Return the name of the fault that happens now, or ""."""
        at = self.fraction(purpose)
        for name in ("error", "late_error", "hang", "lost_answer", "slow"):
            odds = getattr(faults, name)
            if at < odds:
                return name
            at -= odds
        return ""


@dataclass(eq=False)
class Network:
    """Carry calls from pods to the servers and back, and let the servers perform them."""

    clients: Clients  # the clients of the cluster; the API server uses them to call etcd
    chance: Chance  # chooses latencies and faults
    latency_us: tuple[int, int]  # the shortest and the longest time for one direction
    faults: Faults
    done: Callable[[Call, Any], None]  # called with a call and its outcome when a server has performed it
    owner: str  # the name of the pods together. It makes the names of their API server's clients unique.
    calls: list[Call] = field(default_factory=list)  # all calls, in the order in which they were sent
    fails: str = ""  # one of `FAILURES`, until `fails_until_us`
    fails_until_us: int = 0
    _idle: list[Caller] = field(default_factory=list)
    _callers: int = 0

    def wall_us(self) -> int:
        """Return the time of the API server's clock, which is correct."""
        return EPOCH_US + self.clients.now_us

    def send(self, pod: Pod, request: Any) -> Call:
        """Send a request for a pod."""
        to = "api" if isinstance(request, Request) else "store"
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
        yield from self._travel(pod, call, "there")
        fault = self._fault(pod) if call.to == "api" else ""
        slow_us = 0
        if fault in ("hang", "hangs"):
            return
        if fault in ("error", "errors", "refuses"):
            outcome: Any = NoAnswer("connect: connection refused") if fault == "refuses" else API_FAILED
        else:
            outcome = yield from self._perform(call)
            if fault == "lost_answer":
                return
            outcome = API_FAILED if fault == "late_error" else outcome
            slow_us = self.chance.between(f"slow {pod.name}", *self.faults.slow_us) if fault == "slow" else 0
        call.answered_us, call.outcome = self.clients.now_us, outcome
        yield from self._travel(pod, call, "back", slow_us)
        call.received_us = self.clients.now_us
        pod.wake(self.clients.now_us)

    def _travel(self, pod: Pod, call: Call, way: str, longer_us: int = 0) -> Program:
        arrived = False
        while not arrived:
            yield Pause(self.chance.between(f"latency {pod.name} {call.to} {way}", *self.latency_us) + longer_us)
            arrived, longer_us = (call.to, way) not in pod.cuts, 0
            if not arrived:
                call.stuck_way = way
                pod.stuck.append(call)
                yield Until(FOREVER_US)  # or `reconnect`

    def _fault(self, pod: Pod) -> str:
        if self.clients.now_us < self.fails_until_us:
            return self.fails
        return self.chance.fault(f"fault {pod.name}", self.faults)

    def _perform(self, call: Call) -> Program:
        """Perform a call as one of the API server's clients of etcd."""
        caller = self._idle.pop() if self._idle else self.new_caller("apiserver")
        assert call.carrier is not None
        call.carrier.caller = caller
        outcome: Any
        try:
            outcome = yield from perform(call.request, self.wall_us) if call.to == "api" else one_request(call.request)
        except (ApiError, EtcdError, Unknown) as error:
            outcome = error
        self._idle.append(caller)
        self.done(call, outcome)
        return outcome

    def new_caller(self, name: str) -> Caller:
        """Return a new client of etcd, with a session of its own."""
        self._callers += 1
        session = f"{name} {self.owner.removeprefix('electors')}-{self._callers}"
        return Caller(session, self.clients.cluster.servers, self.clients.patience)
