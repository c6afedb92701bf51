"""Scenarios for lessons and experiments about leader election in Kubernetes."""

from typing import Unpack

from raft_lab.kube.election.settings import SIDECAR, SettingChanges
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE
from raft_lab.kube.pods.network import Faults
from raft_lab.kube.pods.starting import CALM as CALM, RESTART_AFTER_S, USUAL_SEED, pod_names, running_etcd
from raft_lab.kv import Put, Txn
from raft_lab.sim import Cluster, Step, Timing
from raft_lab.sim.actions import Propose

PODS = pod_names(3)


class ElectionOptions(SettingChanges, total=False):
    """The keyword arguments that `three_pods` passes on to `Electors`."""

    election: str
    namespace: str
    latency: tuple[float, float]
    faults: Faults


def three_pods(
    *,
    servers: int = 3,
    seed: int = USUAL_SEED,
    fencing: str = NONE,
    timing: Timing = CALM,
    **settings: Unpack[ElectionOptions],
) -> Electors:
    """Start three pods that have elected a leader. This is `Electors(3)`, with a choice of the etcd behind them.

    If a process ends, it is restarted after 20 s. Kubernetes restarts processes, too, with longer and longer delays.

    Args:
        servers: the number of etcd members behind the API server.
        seed: determines the whole run.
        fencing: "none", "resourceVersion" or "leaseTransitions"; see `Electors`.
        timing: the timing of the etcd members.
        **settings: fields of `Settings` for all pods, such as `lease_duration=20`; durations are seconds. You can also
            pass `election`, `namespace`, `latency` and `faults`; see `Electors`.

    Raises:
        BadConfig: client-go refuses the durations.
        TypeError: there is no such setting.
        ValueError: a setting or `fencing` is invalid, or pods of this `kind` would ignore a setting.

    Example:
        >>> from raft_lab.kube import scenarios
        >>> scenarios.three_pods()
        <Electors of default/demo: pod-a: running, believes that it leads, works; pod-b: running; pod-c: running>
    """
    options: ElectionOptions = {"restart_after": RESTART_AFTER_S, **settings}
    electors = Electors(running_etcd(seed, servers, timing), fencing=fencing, **options)
    electors._start_all(PODS)
    return electors


def demo_of_2019(*, seed: int = 7, ttl: float = 10.0) -> Electors:
    """Start the demo application: three pods with the sidecar `leader-elector:0.5`, whose record is an annotation.

    Args:
        seed: determines the whole run.
        ttl: the duration of a lease in seconds (the sidecar's `--ttl`).

    Example:
        >>> from raft_lab.kube import scenarios
        >>> electors = scenarios.demo_of_2019()
        >>> print(electors["pod-b"].answer)
        {"name":"pod-a"}
    """
    return three_pods(seed=seed, kind=SIDECAR, ttl=ttl)


def one_renewal(*, seed: int = 7) -> Cluster:
    """Return the etcd cluster behind three pods, just before a renewal of the lease arrives.

    The following steps are already on the cluster's tape, so you can watch the renewal go through Raft.

    Args:
        seed: determines the whole run.

    Example:
        >>> from raft_lab.kube import scenarios
        >>> cluster = scenarios.one_renewal()
        >>> cluster.servers
        ('S1', 'S2', 'S3')
    """
    electors = three_pods(seed=seed)
    electors.run(9)
    cluster = electors.cluster
    renewals = [step for step in cluster.history if _proposes_a_renewal(step)]
    before = renewals[-2].parent  # the last renewal may not be finished yet
    assert before is not None
    cluster.goto(before)
    return cluster


def _proposes_a_renewal(step: Step) -> bool:
    if not (isinstance(step.action, Propose) and isinstance(step.action.op, Txn)):
        return False
    return any(isinstance(request, Put) and b"/leases/" in request.key for request in step.action.op.success)
