"""Simulated pods: processes with their own clocks, which can be paused, disconnected and killed."""

from collections.abc import Callable
from dataclasses import dataclass, field
from math import ceil
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.election.context import Context
from raft_lab.kube.election.elector import SECOND, LeaderElector
from raft_lab.kube.election.settings import Settings
from raft_lab.kube.election.sidecar import Sidecar
from raft_lab.kube.pods.guarded import Turn
from raft_lab.kube.pods.timeline import PAUSED
from raft_lab.kv.clients.clients import Process

EPOCH_US = 1_551_286_800 * SECOND  # the correct wall-clock time at the cluster's time 0: 27 February 2019, 17:00 UTC

FOREVER_US = 1 << 60
RUNNING, CRASHED, ENDED, DELETED = "running", "crashed", "ended", "deleted"
"""With `PAUSED`, the states of a pod's process. A deleted pod starts no new process."""


class PodClock:
    """A clock that may run fast or slow, and show a wrong time of day."""

    def __init__(self, real: Callable[[], int], speed: float = 1.0, offset_us: int = 0) -> None:
        self._real = real  # returns the cluster's time
        self._since_us = self._showed_us = real()
        self.speed = speed  # 1 is correct, 1.1 is fast
        self.offset_us = offset_us  # the error of its wall clock. It does not affect how long a process waits.

    def now_us(self) -> int:
        return self._showed_us + int((self._real() - self._since_us) * self.speed)

    def wall_us(self) -> int:
        return EPOCH_US + self.now_us() + self.offset_us

    def run_at(self, speed: float) -> None:
        self._showed_us, self._since_us, self.speed = self.now_us(), self._real(), speed

    def real_us(self, us: int) -> int:
        """Return the cluster's time at which this clock shows `us`."""
        return self._since_us + ceil((us - self._showed_us) / self.speed)


@dataclass(slots=True)
class Call:
    """A request on its way to a server, or its answer on the way back."""

    pod: str  # the name of the sender
    to: str  # "api", or "store" for requests that go to etcd directly
    request: Any
    sent_us: int  # when it was sent
    answered_us: int | None = None  # when the server answered; None until then, like the following time
    received_us: int | None = None  # when the answer reached the pod
    outcome: Any = None  # the answer or the error
    given_up: bool = False  # whether the sender no longer waits for the answer
    stuck_way: str = ""  # "there" or "back" while the message is stuck in a disconnected network
    carrier: Process | None = None  # what carries the message

    def __str__(self) -> str:
        what = f"{type(self.request).__name__.lower()} {getattr(self.request, 'resource', self.to)}"
        if isinstance(self.outcome, Exception):
            return f"{self.pod}: {what}: {self.outcome}"
        if self.received_us is None:
            return f"{self.pod}: {what}{': no answer' if self.given_up else ' …'}"
        return f"{self.pod}: {what}"


@dataclass(eq=False)
class Pod:
    """A process that takes part in an election, and works while it leads."""

    name: str
    identity: str  # its identity in the lease
    settings: Settings  # also those of its next process, unless `restart` changes them
    clock: PodClock
    context: Context  # ends when the pod is asked to stop
    starts: int  # how many processes this pod has started
    candidate: LeaderElector | Sidecar  # its elector or its sidecar
    threads: list[Process] = field(default_factory=list)  # its programs that run; the first one is its candidate
    state: str = RUNNING  # "running", "paused", "crashed", "ended" or "deleted"
    paused_until_us: int = 0  # when a pause ends
    cuts: set[tuple[str, str]] = field(default_factory=set)  # the disconnected directions, such as ("api", "back")
    work: Context | None = None  # the context of its work; None if it has never led
    turn: Turn | None = None
    stuck: list[Call] = field(default_factory=list)  # messages that wait until the network is connected again

    def wake(self, now_us: int) -> None:
        """Let its programs find out whether they can go on now. After a pause, the one that was due first is first."""
        for thread in self.threads:
            thread.wakes_us = min(now_us, (thread.wakes_us or 0) % FOREVER_US)

    @property
    def lives(self) -> bool:
        """Whether it has a process, paused or not."""
        return self.state in (RUNNING, PAUSED)

    @property
    def elector(self) -> LeaderElector:
        """Its elector, which may be inside a sidecar."""
        return self.candidate.elector if isinstance(self.candidate, Sidecar) else self.candidate

    @property
    def believes(self) -> bool:
        """Whether it believes that it leads: `IsLeader` in client-go, or the sidecar's answer."""
        return self.lives and self.leader == self.identity

    @property
    def works(self) -> bool:
        """Whether the context of its work is still active."""
        return self.lives and self.work is not None and not self.work.canceled

    @property
    def leader(self) -> str:
        """The leader, as far as the pod knows."""
        return self.candidate.name if isinstance(self.candidate, Sidecar) else self.candidate.leader

    @property
    def answer(self) -> str | None:
        """The sidecar's HTTP answer; None if the pod has no sidecar, or does not run."""
        return self.candidate.answer() if self.state == RUNNING and isinstance(self.candidate, Sidecar) else None

    def __str__(self) -> str:
        so = [word for word, is_so in (("believes that it leads", self.believes), ("works", self.works)) if is_so]
        return f"{self.name}: {', '.join([self.state, *so])}"


class PodView(Value):
    """The state of a pod after a step of the cluster."""

    name: str
    identity: str
    state: str
    believes: bool
    works: bool
    leader: str
    observed_us: int | None  # when it last saw the record change, in the cluster's time; None if it never did
    cut: bool  # whether it is disconnected from the API server
    answer: str | None


def view(pod: Pod) -> PodView:
    """Return the current state of a pod."""
    observed_us = pod.elector.observed_time_us
    observed = pod.clock.real_us(observed_us) if observed_us > 0 else None
    cut = pod.state != DELETED and any(where == "api" for where, _ in pod.cuts)
    return PodView(pod.name, pod.identity, pod.state, pod.believes, pod.works, pod.leader, observed, cut, pod.answer)
