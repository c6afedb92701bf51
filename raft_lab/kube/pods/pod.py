"""Simulated pods: processes with their own clocks, which can be paused, disconnected and killed."""

from collections.abc import Callable
from dataclasses import dataclass, field
from math import ceil
from typing import Any

from raft_lab.base.guesses import guides_guesses
from raft_lab.base.values import Value
from raft_lab.kube.election.context import Context
from raft_lab.kube.election.elector import SECOND, LeaderElector
from raft_lab.kube.election.settings import Settings
from raft_lab.kube.election.sidecar import Sidecar
from raft_lab.kube.pods.guarded import Turn
from raft_lab.kube.pods.timeline import PAUSED
from raft_lab.kv.clients.copies import FoundInCopies
from raft_lab.kv.clients.process import Process

EPOCH_US = 1_551_286_800 * SECOND  # the correct wall-clock time at the cluster's time 0: 27 February 2019, 17:00 UTC

FOREVER_US = 1 << 60  # later than every time of a run

# The states of a pod's process, besides `PAUSED`
RUNNING = "running"
CRASHED = "crashed"
ENDED = "ended"
DELETED = "deleted"  # a deleted pod starts no new process
NOT_STARTED = "not started"  # the cluster has gone back to before this process

# The servers that a pod talks to
API = "api"
STORE = "store"  # etcd itself, which has the guarded key

# The directions of a message
THERE = "there"  # from the pod to the server
BACK = "back"


class PodClock:
    """A clock that may run fast or slow, and show a wrong time of day.

    Attributes:
        speed: how fast it runs; 1 is correct, 1.1 is fast.
        offset_us: the error of its wall clock. It does not affect how long a process waits.
    """

    def __init__(self, real_now_us: Callable[[], int], speed: float = 1.0, offset_us: int = 0) -> None:
        self._real_now_us = real_now_us  # returns the cluster's time
        self._since_us = real_now_us()  # the cluster's time when the speed last changed
        self._showed_us = self._since_us  # what this clock showed then
        self.speed = speed
        self.offset_us = offset_us

    def now_us(self) -> int:
        """Return the monotonic time, by which the process waits."""
        return self._showed_us + int((self._real_now_us() - self._since_us) * self.speed)

    def wall_us(self) -> int:
        """Return the time of day in microseconds since 1970."""
        return EPOCH_US + self.now_us() + self.offset_us

    def run_at(self, speed: float) -> None:
        """Change the speed from now on, without a jump."""
        self._showed_us = self.now_us()
        self._since_us = self._real_now_us()
        self.speed = speed

    def real_us(self, us: int) -> int:
        """Return the cluster's time at which this clock shows `us`."""
        return self._since_us + ceil((us - self._showed_us) / self.speed)


@dataclass(slots=True)
class Call:
    """A request on its way to a server, or its answer on the way back. Times are the cluster's.

    Attributes:
        pod: the name of the sender.
        to: "api", or "store" for requests that go to etcd directly.
        request: a request of the API or of etcd.
        sent_us: when it was sent.
        answered_us: when the server answered; None until then.
        received_us: when the answer reached the pod; None until then.
        outcome: the answer or the error.
        given_up: whether the sender no longer waits for the answer.
        stuck_way: "there" or "back" while the message is stuck in a disconnected network; otherwise "".
        carrier: the simulated process that carries the message.
    """

    pod: str
    to: str
    request: Any
    sent_us: int
    answered_us: int | None = None
    received_us: int | None = None
    outcome: Any = None
    given_up: bool = False
    stuck_way: str = ""
    carrier: Process | None = None

    def __str__(self) -> str:
        what = f"{type(self.request).__name__.lower()} {getattr(self.request, 'resource', self.to)}"
        if isinstance(self.outcome, Exception):
            return f"{self.pod}: {what}: {self.outcome}"
        if self.received_us is not None:
            return f"{self.pod}: {what}"
        if self.given_up:
            return f"{self.pod}: {what}: no answer"
        return f"{self.pod}: {what} …"

    def __repr__(self) -> str:
        return f"<{self.sent_us / SECOND:.3f} s  {self}>"


@guides_guesses(hidden=("alarm_us", "candidate", "context", "stuck", "threads", "wake", "work"))
@dataclass(eq=False)
class Pod(FoundInCopies):
    """A process that takes part in an election, and works while it leads. A restart creates a new `Pod`.

    Attributes:
        name: the pod's name.
        identity: its identity in the lease.
        settings: its settings. Its next process has the same, unless `restart` changes them.
        clock: its own clock.
        context: ends when the pod is asked to stop.
        starts: how many processes this pod has started.
        candidate: its elector or its sidecar.
        threads: its running programs. The first one is its candidate, and the others do the leader's work.
        state: "running", "paused", "crashed", "ended" or "deleted". If the cluster goes back to before this process,
            it is "not started".
        paused_until_us: when its pause ends, in the cluster's time.
        cuts: the disconnected directions, such as ("api", "back").
        work: the context of its latest work; None if it has never led.
        turn: its latest turn as leader, with the fencing token; None if it has never led.
        stuck: the messages that wait until the network is connected again.
    """

    name: str
    identity: str
    settings: Settings
    clock: PodClock
    context: Context
    starts: int
    candidate: LeaderElector | Sidecar
    threads: list[Process] = field(default_factory=list)
    state: str = RUNNING
    paused_until_us: int = 0
    cuts: set[tuple[str, str]] = field(default_factory=set)
    work: Context | None = None
    turn: Turn | None = None
    stuck: list[Call] = field(default_factory=list)

    def alarm_us(self, due_us: int) -> int:
        """Return the time for the alarm (`Process.wakes_us`) of a thread that is due at `due_us`.

        While the process is paused, no alarm may ring. But after the pause, the thread that was due first must run
        first. So a paused process adds `FOREVER_US` to each time, and `wake` removes it again.
        """
        if self.state == RUNNING:
            return due_us
        return FOREVER_US + due_us

    def wake(self, now_us: int) -> None:
        """Let its threads check whether they can go on now. Overdue threads keep their times, and so their order."""
        for thread in self.threads:
            alarm_us = thread.wakes_us or 0  # a thread that is running has no alarm
            due_us = alarm_us % FOREVER_US  # without what `alarm_us` adds during a pause
            thread.wakes_us = min(now_us, due_us)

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
        facts = [self.state]
        if self.believes:
            facts.append("believes that it leads")
        if self.works:
            facts.append("works")
        return f"{self.name}: {', '.join(facts)}"

    def __repr__(self) -> str:
        return f"<{self}>"


class PodView(Value):
    """The state of a pod after a step of the cluster.

    Attributes:
        name: the pod's name.
        identity: its identity in the lease.
        state: "running", "paused", "crashed", "ended" or "deleted".
        believes: whether it believes that it leads.
        works: whether the context of its work is active, even if the pod is paused.
        leader: the leader, as far as the pod knows.
        observed_us: when it last saw the record change, in the cluster's time; None if it never did.
        cut: whether it is disconnected from the API server.
        answer: its sidecar's HTTP answer; None if it has no sidecar, or does not run.
    """

    name: str
    identity: str
    state: str
    believes: bool
    works: bool
    leader: str
    observed_us: int | None
    cut: bool
    answer: str | None


def view(pod: Pod) -> PodView:
    """Return the current state of a pod."""
    observed_us = pod.elector.observed_time_us  # by the pod's clock; negative if it has seen no record yet
    return PodView(
        name=pod.name,
        identity=pod.identity,
        state=pod.state,
        believes=pod.believes,
        works=pod.works,
        leader=pod.leader,
        observed_us=pod.clock.real_us(observed_us) if observed_us > 0 else None,
        cut=pod.state != DELETED and any(server == API for server, _ in pod.cuts),
        answer=pod.answer,
    )
