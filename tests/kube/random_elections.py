"""Random questions for `can_two_work`, and random runs of the lab's pods within the limits of a question.

The runs know nothing of the proof or of the attacks. They only prefer moments and lengths at which things tend to go
wrong: just after a write, and just before a timeout.
"""

from __future__ import annotations

from contextlib import suppress
from math import ceil
from random import Random
from typing import Any

from raft_lab import Cluster
from raft_lab.kube import Delete, Electors
from raft_lab.kube.api.errors import ApiError
from raft_lab.kv import KVServer
from raft_lab.sim import ActionRefused, Timing

FAULTS = ("slow_clocks", "cuts", "pauses", "deleted_leases")
QUIET = Timing(election_timeout_us=(200_000_000, 400_000_000), heartbeat_us=100_000_000)
VICTIM = "pod-a"


def random_question(seed: int) -> dict[str, Any]:
    """Return arguments for `can_two_work`. The lease is usually close to a sum of the other durations."""
    pick = Random(seed)
    retry = pick.choice([0.2, 0.45, 0.7, 1, 1, 1.5, 2, 2, 2.5, 5, 26])
    deadline = round(retry * pick.uniform(1.3, 5), 1)
    timeout = pick.choice([None, None, None, 0, round(deadline * pick.uniform(0.15, 2.5), 2)])
    to_stop = pick.choice([0, 0, 0, round(retry * pick.uniform(0.1, 3), 2)])
    release = pick.random() < 0.3
    faults = {
        "cuts": pick.choice([0, 1, 1, 1, 1, 2, 2, 2, 3]),
        "slow_clocks": int(pick.random() < 0.2),
        "pauses": int(pick.random() < 0.04),
        "deleted_leases": int(pick.random() < 0.04),
    }

    waits = timeout or max(1, deadline / 2)
    critical = retry + to_stop + (retry < 1)
    if faults["cuts"]:
        critical = max(critical + deadline + release * min(waits, deadline), waits)
    if faults["cuts"] > 1:
        critical += min(deadline, 2 * waits)
    critical *= 1 + faults["slow_clocks"]
    close = ceil(critical) + pick.choice([-2, -1, 0, 0, 0, 1]) + pick.choice([0, 0, 0.9])
    lease = close if pick.random() < 0.65 else round(critical * pick.uniform(0.5, 1.5), 1)
    return {
        "lease_duration": max(lease, round(deadline + 0.1, 1), 1),
        "renew_deadline": deadline,
        "retry_period": retry,
        "request_timeout": timeout,
        "release_on_cancel": release,
        "time_to_stop": to_stop,
        **faults,
    }


class RandomRun:
    """Up to four pods, of which the first one leads and suffers the faults that a question allows."""

    def __init__(self, question: dict[str, Any], seed: int) -> None:
        self.pick = Random(seed)
        self.faults = [fault for fault in FAULTS for _ in range(question.get(fault, 0))]
        cluster = Cluster(1, server=KVServer, seed=seed, timing=QUIET)
        cluster.checks_invariants = False  # other tests check Raft
        cluster.timeout("S1")
        cluster.run_until(leader=True)
        settings = {name: value for name, value in question.items() if name not in FAULTS}
        self.electors = Electors(cluster, latency=(0.0001, 0.001), work_every=0, **settings)
        self.settings = self.electors.settings
        self.slowdown = 2 if "slow_clocks" in self.faults else 1

    def overlaps(self) -> bool:
        """Perform the run, and return whether two pods worked at the same time."""
        electors, pick, settings = self.electors, self.pick, self.settings
        electors.start(VICTIM, offset=pick.choice([0, pick.uniform(-3600, 3600)]))
        if pick.random() < 0.2:
            pick.shuffle(self.faults)
        elif self.slowdown > 1:
            self.slow_clocks()
            self.faults.remove("slow_clocks")
        for _ in range(pick.choice([1, 1, 2, 3, 3, 4, 6])):
            self.wait_for_a_write()
        for name in ("pod-b", "pod-c", "pod-d")[: pick.randint(1, 3)]:
            electors.start(name, jitter=pick.choice([None, pick.random(), pick.random() ** 3]))

        while self.faults:
            self.wait_for_a_moment()
            with suppress(ActionRefused, ApiError):  # the pod has ended, or the Lease is gone
                getattr(self, self.faults.pop(0))()
        if pick.random() < 0.3:
            electors.run(seconds=pick.random() * settings.retry_period * self.slowdown + 0.001)
            with suppress(ActionRefused):
                electors.stop(VICTIM)

        longest_s = self.slowdown * (settings.retry_period + 2 * settings.renew_deadline + settings.time_to_stop + 1)
        with suppress(ActionRefused):
            electors.run_until(lambda: not electors[VICTIM].lives or len(electors.workers) > 1, longest_s)
        electors.run(seconds=2.2 * settings.retry_period)  # its last act may have been to release another pod's lease
        return bool(electors.overlaps())

    # Moments and lengths

    def wait_for_a_write(self) -> None:
        versions = len(self.electors.leases)
        with suppress(ActionRefused):
            self.electors.run_until(lambda: len(self.electors.leases) > versions, 2.1 * self.settings.retry_period)

    def wait_for_a_moment(self) -> None:
        match self.pick.choice(["now", "now", "now", "write", "write", "soon", "later"]):
            case "write":
                self.wait_for_a_write()
            case "soon":
                self.electors.run(seconds=0.01)
            case "later":
                self.electors.run(seconds=self.pick.uniform(0.01, max(1, self.settings.retry_period)))

    def length(self) -> float:
        settings = self.settings
        timeout = (settings.request_timeout_us or 2e6 * settings.lease_duration) / 1e6
        gives_up = settings.retry_period + settings.renew_deadline
        limit = self.pick.choice([timeout, 2 * timeout, settings.renew_deadline, gives_up + timeout])
        fraction = self.pick.choice([self.pick.uniform(0.01, 1), self.pick.uniform(0.9, 1)])
        return self.slowdown * limit * fraction

    # Faults

    def cuts(self) -> None:
        is_last = "cuts" not in self.faults
        pod = VICTIM if self.pick.random() < 0.9 else "pod-b"
        self.electors.cut(pod, way=self.pick.choice(["both", "both", "there", "back"]))
        if not is_last or self.pick.random() < 0.4:
            self.electors.run(seconds=self.length())
            self.electors.mend(pod)
            if self.pick.random() < 0.5:
                self.electors.run(seconds=0.01)  # long enough for the messages that were held

    def pauses(self) -> None:
        seconds = self.pick.uniform(0.5, 3) * self.settings.lease_duration
        self.electors.pause(VICTIM, seconds=seconds)
        self.electors.run(seconds=seconds)

    def slow_clocks(self) -> None:
        self.electors.set_clock(VICTIM, speed=0.5)

    def deleted_leases(self) -> None:
        self.electors.ask(Delete("leases", "default", "demo"))


def find_overlap(question: dict[str, Any], runs: int) -> int | None:
    """Return the seed of the first of these runs in which two pods work at the same time, or None."""
    return next((seed for seed in range(runs) if RandomRun(question, seed).overlaps()), None)
