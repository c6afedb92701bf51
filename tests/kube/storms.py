"""Electors in bad weather: pauses, wrong clocks, disconnected pods, a failing API server and crashes of Raft's leader.

The seed determines a storm. It first chooses the kinds of trouble, so that some runs have one kind and others all of
them. Then it chooses what happens, when, and to whom. This does not depend on fencing: with and without it, the same
seed gives the same storm.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any

from kube.writes import interleaved
from raft_lab import Cluster
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Delete
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.network import FAILURES, Chance, Faults
from raft_lab.kube.pods.timeline import BELIEVES, WORKS, Overlap, Timeline
from raft_lab.kv import KVServer
from raft_lab.sim.timing import Timing

SECOND = 1_000_000
ALONE = Timing(election_timeout_us=(20 * SECOND, 40 * SECOND), heartbeat_us=10 * SECOND)
THREE = Timing(election_timeout_us=(3 * SECOND, 6 * SECOND), heartbeat_us=SECOND)
"""Slow heartbeats: a run takes minutes, and heartbeats would be most of its steps."""

LIKELIHOOD = {
    "pauses": 0.5, "drift": 0.3, "cuts": 0.5, "crashes": 0.5, "api": 0.5, "odds": 0.5, "raft": 0.15, "edits": 0.15,
}  # fmt: skip
"""How likely a storm has each kind of trouble. "odds" are random faults of the API; "edits" delete the lease."""
BREAK_PROMISES = {"pauses", "drift", "edits"}
"""With this trouble, two pods may work at once, whatever the durations."""
DURATIONS = ((6, 4, 1), (15, 10, 2), (10, 6, 2), (9, 5, 1))
"""LeaseDuration, RenewDeadline and RetryPeriod: the lease outlasts the other two."""
TIGHT = (4, 3.9, 3)
"""client-go accepts these durations, although the lease ends before its holder gives up."""

Script = list[tuple[float, Callable[[], None]]]
"""Actions, each with its time in seconds."""


@dataclass
class Outcome:
    """The result of a storm.

    Attributes:
        seed: the seed of the storm.
        trouble: its kinds of trouble.
        promises: whether two pods must never work at once: nobody is paused, clocks are correct, and the lease lasts
            longer than its holder needs to give up.
        interleaved: how many writes of an earlier leader were accepted after one of a later leader.
        rejected: how many writes fencing has rejected.
        writes: how many writes were accepted.
        worked: the times in which two pods worked.
        believed: the times in which IsLeader was true for two pods.
        unique: whether every process had its own identity.
        problem: what was wrong some time after the last trouble, or "".
        longest_gap: the longest time in seconds in which nobody worked after the last trouble.
        longest_wait: the longest acceptable time for that.
        took_over: how often the lease went to another holder.
    """

    seed: int
    trouble: tuple[str, ...]
    promises: bool
    interleaved: int
    rejected: int
    writes: int
    worked: list[Overlap] = field(repr=False)
    believed: list[Overlap] = field(repr=False)
    unique: bool = False
    problem: str = ""
    longest_gap: float = 0.0
    longest_wait: float = 0.0
    took_over: int = 0


def longest_request(slack: float, release: bool) -> float:
    """Return how long a request may take, in seconds, if two pods must never work at once.

    A whole attempt counts, not a single request: an update that succeeds but whose answer is lost, a get, and another
    update that changes nothing. A pod that releases its lease also reads and writes once more before its work ends.
    """
    return 0.95 * slack / (5 if release else 3)


class Storm:
    """One run.

    Args:
        seed: determines everything.
        fencing: what a write to the guarded key must contain.
    """

    def __init__(self, seed: int, fencing: str = "resourceVersion") -> None:
        self.seed = seed
        self.chance = Chance(seed)
        promises = self.happens("keeps its promises", 0.5)
        self.trouble = tuple(
            kind
            for kind, probability in LIKELIHOOD.items()
            if self.happens(f"has {kind}", probability) and not (promises and kind in BREAK_PROMISES)
        )
        self.lease, self.deadline, self.retry = self.one_of("durations", DURATIONS if promises else (*DURATIONS, TIGHT))
        release = self.happens("release", 0.3)
        unique = self.happens("unique identities", 0.6)
        timeout = longest_request(self.lease - self.deadline - self.retry, release) if promises else None
        self.promises = promises
        self.unique = unique
        self.electors = Electors(
            self.cluster(),
            fencing=fencing,
            seed=seed,
            faults=self.faults(),
            lease_duration=self.lease,
            renew_deadline=self.deadline,
            retry_period=self.retry,
            request_timeout=timeout,
            release_on_cancel=release,
            unique_identity=unique,
            work_every=self.lease / 10,
            restart_after=1,
        )

    def go(self) -> Outcome:
        """Run the storm, end all trouble, and check that the pods settle down."""
        electors = self.electors
        for number in range(self.between("pods", 2, 4)):
            speed = 0.6 + self.chance.fraction(f"speed {number}") if "drift" in self.trouble else 1.0
            electors.start(f"pod-{'abcd'[number]}", speed=speed)
        at_s = 0.0
        for due_s, act in sorted(self.script(), key=lambda item: item[0]):
            if due_s > at_s:
                electors.run(due_s - at_s)
                at_s = due_s
            act()
        self.heal()
        healed_us = electors.now_us
        electors.run(self.longest_wait + self.deadline)  # a former leader may still work until its deadline
        problem = self.unsettled()
        if not problem:
            leader = electors.leader
            electors.run(self.lease)
            problem = self.unsettled()
            if electors.leader != leader and not self.cannot_settle:
                problem = "the leader changes in calm weather"
        return self.outcome(healed_us, problem)

    def outcome(self, healed_us: int, problem: str) -> Outcome:
        electors = self.electors
        gaps = idle_times(electors.timeline, healed_us, electors.now_us)
        holders = [lease.record.holder_identity for lease in electors.leases if lease.record]
        return Outcome(
            seed=self.seed,
            trouble=self.trouble,
            promises=self.promises,
            interleaved=len(interleaved(electors.guarded)),
            rejected=len(electors.guarded.rejected),
            writes=len(electors.guarded.writes),
            worked=electors.overlaps(WORKS),
            believed=electors.overlaps(BELIEVES),
            unique=self.unique,
            problem=problem,
            longest_gap=max((end - begin for begin, end in gaps), default=0) / SECOND,
            longest_wait=self.longest_wait,
            took_over=sum(new != old for old, new in pairwise(holders)),
        )

    # The setup

    def cluster(self) -> Cluster:
        servers, timing = (3, THREE) if "raft" in self.trouble else (1, ALONE)
        cluster = Cluster(servers, server=KVServer, seed=self.seed, timing=timing)
        cluster.checks_invariants = False  # other tests check Raft; here the checks would take half of the time
        cluster.timeout("S1")
        cluster.run_until(leader=True)
        return cluster

    def faults(self) -> Faults:
        if "odds" not in self.trouble:
            return Faults()
        probabilities = [self.chance.fraction(f"odds {number}") * 0.1 for number in range(5)]
        return Faults(*probabilities, slow_us=(100_000, 3 * SECOND))

    # What happens

    def script(self) -> Script:
        """Return the storm's actions, in no particular order."""
        actions: Script = []
        for kind, plan in (
            ("pauses", self.pause),
            ("cuts", self.cut),
            ("crashes", self.crash),
            ("api", self.fail),
            ("raft", self.raft),
            ("edits", self.edit),
        ):
            if kind in self.trouble:
                for number in range(self.between(f"how many {kind}", 1, 2)):
                    name = f"{kind} {number}"
                    actions += plan(name, self.lease * (0.5 + 4.5 * self.chance.fraction(f"when {name}")))
        return actions

    def pause(self, name: str, at_s: float) -> Script:
        lasts_s = self.lease * (0.3 + 2 * self.chance.fraction(f"how long {name}"))
        return [(at_s, lambda: self.act_on_a_pod(name, lambda pod: self.electors.pause(pod, lasts_s)))]

    def cut(self, name: str, at_s: float) -> Script:
        lasts_s = self.lease * (0.1 + 1.5 * self.chance.fraction(f"how long {name}"))
        way = self.one_of(f"way {name}", ("both", "there", "back"))
        return [
            (at_s, lambda: self.act_on_a_pod(name, lambda pod: self.electors.cut(pod, way=way))),
            (at_s + lasts_s, self.mend_all),
        ]

    def crash(self, name: str, at_s: float) -> Script:
        return [(at_s, lambda: self.act_on_a_pod(name, self.electors.crash))]

    def fail(self, name: str, at_s: float) -> Script:
        lasts_s = self.lease * (0.1 + 1.2 * self.chance.fraction(f"how long {name}"))
        how = self.one_of(f"how {name}", FAILURES)
        return [(at_s, lambda: self.electors.fail_api(lasts_s, how))]

    def raft(self, name: str, at_s: float) -> Script:
        """The leader of etcd's cluster crashes; all servers run again after a while."""
        cluster = self.electors.cluster
        lasts_s = 1 + 6 * self.chance.fraction(f"how long {name}")

        def crash() -> None:
            if cluster.leader is not None and not cluster.world.crashed:
                cluster.crash(cluster.leader)

        return [(at_s, crash), (at_s + lasts_s, self.restart_servers)]

    def edit(self, name: str, at_s: float) -> Script:
        """Somebody deletes the lease by hand."""

        def delete() -> None:
            with suppress(ApiError):  # there is none, or etcd has no leader
                self.electors.ask(Delete("leases", "default", "demo"))

        return [(at_s, delete)]

    def mend_all(self) -> None:
        for pod in self.electors.pods:
            self.electors.mend(pod)

    def restart_servers(self) -> None:
        for server in sorted(self.electors.cluster.world.crashed):
            self.electors.cluster.restart(server)

    def heal(self) -> None:
        """End all trouble, except for clocks that run at the wrong speed."""
        electors = self.electors
        self.restart_servers()
        electors.network.fails_until_us = 0
        electors.network.faults = Faults()
        for name, pod in electors.pods.items():
            electors.mend(name)
            if pod.state == "paused":
                electors.resume(name)

    @property
    def longest_wait(self) -> float:
        """The longest time in seconds without a leader after the last trouble.

        A candidate sees the last change at its next attempt, waits for the lease duration, and tries again, possibly
        with a slow clock. Before that, a container may have to restart, or etcd to elect a leader.
        """
        slowest = 0.6 if "drift" in self.trouble else 1.0
        return (self.lease + 2 * 2.2 * self.retry) / slowest + (16 if "raft" in self.trouble else 1.5)

    def unsettled(self) -> str:
        """Return what is wrong after a long calm, or ""."""
        workers = self.electors.workers
        if len(workers) != 1 and not self.cannot_settle:
            return f"{', '.join(workers) or 'nobody'} works"
        return ""

    @property
    def cannot_settle(self) -> bool:
        """Whether a fast clock may see a lease expire before a slow one renews it."""
        return "drift" in self.trouble and self.lease / 1.6 < self.retry / 0.6 + 1

    # Draws

    def act_on_a_pod(self, name: str, act: Callable[[str], None]) -> None:
        """Act on a random pod, usually the leader."""
        running = [pod.name for pod in self.electors.pods.values() if pod.state == "running"]
        leader = self.electors.leader
        if leader in running and self.happens(f"leader {name}", 0.7):
            act(leader)
        elif running:
            act(self.one_of(f"who {name}", tuple(running)))

    def happens(self, purpose: str, probability: float) -> bool:
        return self.chance.fraction(purpose) < probability

    def between(self, purpose: str, low: int, high: int) -> int:
        return self.chance.between(purpose, low, high)

    def one_of(self, purpose: str, values: tuple[Any, ...]) -> Any:
        return values[self.chance.draw(purpose) % len(values)]


@dataclass(frozen=True)
class Pair:
    """A storm with fencing, and the same storm without it where that makes a difference.

    Both are identical up to the first rejected write. If none was rejected, only every eighth storm is repeated, to
    check exactly that.
    """

    fenced: Outcome
    free: Outcome | None

    @classmethod
    def of(cls, seed: int) -> Pair:
        """Run the storm."""
        fenced = Storm(seed).go()
        return cls(fenced, Storm(seed, "none").go() if fenced.rejected or seed % 8 == 0 else None)

    @property
    def problems(self) -> list[str]:
        """Everything that must not happen."""
        problems = [problem for outcome in (self.fenced, self.free) if outcome for problem in problems_of(outcome)]
        if self.fenced.interleaved:
            problems.append(f"{self.fenced.interleaved} writes interleave although there is fencing")
        if self.free and self.free.rejected:
            problems.append("something was refused although there is no fencing")
        if self.free and bool(self.free.interleaved) != bool(self.fenced.rejected):
            problems.append(
                f"{self.free.interleaved} interleave without fencing, {self.fenced.rejected} refused with it"
            )
        return problems


def problems_of(outcome: Outcome) -> list[str]:
    """Return what must not happen, with or without fencing."""
    problems = []
    if outcome.promises and outcome.worked:
        problems.append(f"two work although nothing allows it: {outcome.worked}")
    if outcome.promises and outcome.unique and outcome.believed:
        problems.append(f"IsLeader is true of two although nothing allows it: {outcome.believed}")
    if outcome.longest_gap > outcome.longest_wait:
        problems.append(f"nobody leads for {outcome.longest_gap:.1f} s, where {outcome.longest_wait:.1f} s are enough")
    if outcome.problem:
        problems.append(f"in calm weather: {outcome.problem}")
    return problems


def idle_times(timeline: Timeline, begin_us: int, end_us: int) -> list[tuple[int, int]]:
    """Return the periods between two moments in which no pod worked."""
    gaps = []
    idle_since_us = begin_us
    for interval in timeline.intervals(WORKS):
        gaps.append((idle_since_us, min(interval.begin_us, end_us)))
        idle_since_us = max(idle_since_us, interval.until_us(end_us))
    gaps.append((idle_since_us, end_us))
    return [(first_us, last_us) for first_us, last_us in gaps if first_us < last_us]
