"""What comes before an election: a new etcd for it, and the checks of a user's arguments.

A saved run does not pass these checks, so it opens even if its arguments would be refused today.
"""

from collections.abc import Mapping
from string import ascii_lowercase

from raft_lab.base.usage_warnings import warn
from raft_lab.base.words import names
from raft_lab.kube.api.validation import LABEL, SUBDOMAIN
from raft_lab.kube.election.settings import CLIENT_GO, SIDECAR
from raft_lab.kube.pods.network import Faults
from raft_lab.kv.server import KVServer
from raft_lab.sim import Cluster, Timing
from raft_lab.sim.actions import Instruct

CALM = Timing(heartbeat_us=250_000, election_timeout_us=(1_000_000, 2_000_000))
"""Slower than etcd's own settings (heartbeats of 100 ms, election timeouts of 1 s), since these runs take minutes."""

USUAL_SEED = 7
RESTART_AFTER_S = 20.0

_NOT_FOR_A_SIDECAR = (
    "lock", "lease_duration", "renew_deadline", "retry_period", "release_on_cancel", "request_timeout", "elector",
    "client_go",
)  # fmt: skip
_TRUE_OF_A_SIDECAR = (("lock", "endpoints"), ("release_on_cancel", False))


def running_etcd(seed: int, servers: int = 3, timing: Timing = CALM) -> Cluster:
    """Return a new cluster of `KVServer`s that has a leader."""
    cluster = Cluster(servers, server=KVServer, seed=seed, timing=timing)
    cluster.run_until(leader=True)
    return cluster


def pod_names(count: object) -> tuple[str, ...]:
    """Return "pod-a", "pod-b" and so on, for the number that a user has given to `Electors`."""
    if type(count) is not int:
        raise TypeError(
            f"Electors takes a number of pods, as in Electors(3), not {count!r:.100}. To name the pods, write "
            "electors = Electors(Cluster(3, server=KVServer)), and start each with electors.start('my-pod')"
        )
    if not 1 <= count <= len(ascii_lowercase):
        raise ValueError(
            f"Electors starts 1 to {len(ascii_lowercase)} pods, not {count}. Add more with electors.start('my-pod')"
        )
    return tuple(f"pod-{letter}" for letter in ascii_lowercase[:count])


def check_election(election: object, namespace: object, latency: object, faults: object) -> None:
    """Explain the most likely mistakes in a call of `Electors`."""
    if not (isinstance(latency, tuple | list) and len(latency) == 2):
        raise TypeError(f"latency is the shortest and the longest time, such as (0.001, 0.005), not {latency!r}")
    if not isinstance(faults, Faults):
        raise TypeError(f"faults must be a Faults, such as Faults(error=0.1), not {faults!r:.100}")
    if not (isinstance(election, str) and isinstance(namespace, str)):
        raise TypeError(f"election and namespace are names such as 'demo', not {election!r} and {namespace!r}")
    for argument, name, syntax in (("election", election, SUBDOMAIN), ("namespace", namespace, LABEL)):
        if syntax.objection(name):
            raise ValueError(
                f"Kubernetes refuses the name {name!r:.100}, so no pod could lead. Use at most {syntax.longest} "
                f"lowercase letters, digits and hyphens, with no hyphen at either end: {argument}='my-app'"
            )


def warn_of_earlier_pods(cluster: Cluster, given: Mapping[str, object]) -> None:
    """Warn if a cluster already has pods, unless the arguments that were `given` name another lock."""

    def lock_in(arguments: Mapping[str, object]) -> dict[str, object]:
        return {name: arguments[name] for name in ("election", "namespace") if name in arguments}

    instructions = [step.action for step in cluster.history if isinstance(step.action, Instruct)]
    with_pods = {action.client for action in instructions if action.what == "start"}
    earlier_locks = [
        lock_in(*action.how.by_place)
        for action in instructions
        if action.what == "elect" and action.client in with_pods
    ]
    lock = lock_in(given)
    if earlier_locks and (not lock or lock in earlier_locks):
        warn(
            "This cluster already has an election, but these new Electors do not get its pods. To open saved pods, "
            "write Electors.load(path) or Electors.from_share(line). For a second election, add election='other'."
        )


def check_all_have_effect(given: Mapping[str, object], inherited_kind: str) -> None:
    """Refuse settings that these pods would never read. They have the `inherited_kind`, unless another is `given`."""
    kind = given.get("kind", inherited_kind)
    if kind == CLIENT_GO and "ttl" in given:
        raise ValueError(
            "ttl is only for pods with kind='sidecar', so give both. Other pods take three durations, as in "
            "lease_duration=6, renew_deadline=4, retry_period=1"
        )
    unused = [name for name in _NOT_FOR_A_SIDECAR if name in given and (name, given[name]) not in _TRUE_OF_A_SIDECAR]
    if kind == SIDECAR and unused:
        raise ValueError(
            f"pods with kind='sidecar' cannot use {names(unused)}. Their lock is always an Endpoints object, and all "
            "their durations follow from ttl, as in ttl=10"
        )
