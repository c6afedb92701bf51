"""Clusters with electors."""

from __future__ import annotations

from typing import Any

from raft_lab import Cluster
from raft_lab.kube.pods.electors import Electors
from raft_lab.kv import KVServer
from raft_lab.sim.timing import Timing

MS, SECOND = 1000, 1_000_000
QUIET = Timing(election_timeout_us=(20 * SECOND, 40 * SECOND), heartbeat_us=10 * SECOND)
"""Rare heartbeats, for tests that are not about Raft."""
QUICK = {"lease_duration": 6, "renew_deadline": 4, "retry_period": 1}
TIGHT = {"lease_duration": 4, "renew_deadline": 3.9, "retry_period": 3}
"""NewLeaderElector accepts these durations, although the lease ends before its holder gives up."""


def quiet(seed: int = 1, **options: Any) -> Electors:
    """Return electors on a store of one server."""
    cluster = Cluster(1, server=KVServer, seed=seed, timing=QUIET)
    cluster.timeout("S1")
    cluster.run_until(leader=True)
    return Electors(cluster, **options)


def steady(**options: Any) -> Electors:
    """Return electors whose times are easy to work out: each message takes 10 ms, and no pause is random."""
    durations = {} if options.get("kind") == "sidecar" else QUICK
    return quiet(**{"latency": (0.01, 0.01), "jitter": 0, **durations, **options})


def with_raft(seed: int = 1, servers: int = 3, timing: Timing | None = None, **options: Any) -> Electors:
    """Return electors on a store of three servers."""
    cluster = Cluster(servers, server=KVServer, seed=seed, timing=timing)
    cluster.run_until(leader=True)
    return Electors(cluster, **options)


def started(electors: Electors, *names: str, seconds: float = 5, **settings: Any) -> Electors:
    """Start pods, and let the first one become the leader."""
    electors.start(names[0], **settings)
    electors.run(0.5)
    for name in names[1:]:
        electors.start(name, **settings)
    electors.run(seconds)
    assert electors.leader == names[0]
    return electors


def when(electors: Electors, who: str, what: str) -> float:
    """Return when this last happened to a pod, in seconds."""
    times = [
        event.us / SECOND for event in electors.timeline.events if event.who == who and event.what.startswith(what)
    ]
    assert times, f"{what} did not happen to {who}: {[str(event) for event in electors.timeline.events]}"
    return times[-1]


def last_renewal(electors: Electors, who: str) -> float:
    """Return when a pod last received the answer to a renewal, in seconds."""
    calls = [call for call in electors.network.calls if call.pod == who and type(call.request).__name__ == "Update"]
    return max(call.received_us for call in calls if call.received_us and isinstance(call.outcome, dict)) / SECOND
