"""What the scripts of the races share: a shop that waits for its cues, and the times of what happens in it."""

from collections.abc import Callable
from typing import NamedTuple

from raft_lab import Cluster, Timing
from raft_lab.raft import Message, Server
from raft_lab.sim.actions.messages import Drop
from raft_lab.sim.world import World

NEVER_MS = (1e6, 2e6)
"""With such election timeouts, only a script starts elections."""
EARLIER, LATER = -9999, 9999
"""Times beyond both ends of every axis."""


class Trip(NamedTuple):
    """A message, with the times at which it leaves, and at which it arrives or is lost."""

    message: Message
    begin: float
    end: float
    is_lost: bool

    @property
    def way(self) -> tuple[str, str, float, float]:
        """Return the sender, the receiver and both times, with which every arrow begins."""
        return self.message.src, self.message.dst, self.begin, self.end


class Race:
    """A cluster with a stopwatch. All times are in ms since `zero_ms`, which by default is now."""

    def __init__(self, cluster: Cluster, zero_ms: float | None = None) -> None:
        self.cluster = cluster
        self.zero_ms = cluster.time_ms if zero_ms is None else zero_ms

    @property
    def now(self) -> float:
        """Return what the stopwatch shows."""
        return self.cluster.time_ms - self.zero_ms

    def run_to(self, time: float) -> None:
        """Let the cluster run until this time, unless it has passed."""
        if time > self.now:
            self.cluster.run(time - self.now)

    def perform(self, *cues: tuple[float, Callable[[], object]]) -> None:
        """Do each thing at its time. The cluster runs in between."""
        for time, act in sorted(cues, key=lambda cue: cue[0]):
            self.run_to(time)
            act()

    def when(self, is_true: Callable[[World], object]) -> float:
        """Return when something first holds of the world, or `LATER` if it never does."""
        return next((step.time_ms - self.zero_ms for step in self.cluster.history if is_true(step.world)), LATER)

    def when_elected(self, server: str) -> float:
        """Return when a server first leads."""
        return self.when(lambda world: world.servers[server].is_leader)

    def when_answered(self, customer: str) -> float:
        """Return when a customer first gets an answer."""
        return self.when(lambda world: (visit := world.customers.latest(customer)) and visit.answer is not None)

    def answer_to(self, customer: str) -> object:
        """Return the answer to a customer's latest request, or None."""
        return self.cluster.world.customers.visits[customer][-1].answer

    def trips(self, since: float = 0) -> list[Trip]:
        """Return the messages that were sent at this time or later."""
        history = self.cluster.history
        flights = {flight.serial: flight for step in history for flight in step.schedule.flights}
        losses = {(step.action.message, step.time_ms) for step in history if isinstance(step.action, Drop)}
        trips = []
        for flight in flights.values():
            sent_ms, due_ms = flight.sent_us / 1000, flight.due_us / 1000
            is_lost = (flight.message, due_ms) in losses
            trips.append(Trip(flight.message, sent_ms - self.zero_ms, due_ms - self.zero_ms, is_lost))
        return [trip for trip in trips if trip.begin >= since]


def staged_shop(server: type[Server], delay_ms: float) -> Cluster:
    """Return three servers that S1 leads. Every message takes equally long, and no timer ever runs out."""
    timing = Timing(election_timeout_ms=NEVER_MS, heartbeat_ms=1e5, latency_ms=(delay_ms, delay_ms))
    cluster = Cluster(3, server=server, timing=timing)
    cluster.elect("S1")
    cluster.run(4 * delay_ms)
    return cluster
