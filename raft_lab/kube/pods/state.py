"""What users can ask about pods: who leads, who works, and when two worked at the same time."""

from raft_lab.kube.pods.history import PodHistory
from raft_lab.kube.pods.network import Network
from raft_lab.kube.pods.observer import LeaseVersion
from raft_lab.kube.pods.pod import Pod, PodView
from raft_lab.kube.pods.timeline import PAUSED, WORKS, Overlap
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.sim import UnknownName


class PodState(PodHistory):
    """The pods and their lease at the present step."""

    def __getitem__(self, name: str) -> Pod:
        if isinstance(name, Pod):
            raise UnknownName(f"give the pod's name, {name.name!r}, instead of the pod itself")
        if name is None and self.pods and self.leader is None:  # as in electors.crash(electors.leader)
            advice = self._trouble_in_etcd() or "call electors.run_until(lambda: electors.leader) first"
            raise UnknownName(f"no pod leads now; {advice}")
        if not isinstance(name, str) or name not in self.pods:
            raise UnknownName(f"there is no pod {name!r}; the pods are: {', '.join(self.pods) or 'none yet'}")
        return self.pods[name]

    def _trouble_in_etcd(self) -> str:
        """Return why no pod can write the record until the user repairs etcd, or ''."""
        obstacle = self.cluster.world._obstacle_to_election()
        return f"in etcd, {obstacle}" if obstacle else ""

    @property
    def wires(self) -> Network:
        """The former name of `network`."""
        return self.network

    @property
    def workers(self) -> tuple[str, ...]:
        """The pods that work. There should never be two. A paused pod does not work."""
        return tuple(name for name, pod in self.pods.items() if pod.works and pod.state != PAUSED)

    @property
    def believers(self) -> tuple[str, ...]:
        """The pods that believe that they lead."""
        return tuple(name for name, pod in self.pods.items() if pod.believes)

    @property
    def leader(self) -> str | None:
        """The pod that has the leader's job, even if it is paused; None if there is none.

        If several pods have not yet stopped working, it is the one that acquired the lease last.
        """
        acquired_at = {name: pod.turn.version for name, pod in self.pods.items() if pod.works and pod.turn}
        return max(acquired_at, key=lambda name: acquired_at[name], default=None)

    @property
    def leases(self) -> list[LeaseVersion]:
        """All versions of the lease, in order."""
        return self._observer.leases

    @property
    def lease(self) -> LeaderElectionRecord | None:
        """The current record of the election; None if there is none."""
        return self.leases[-1].record if self.leases else None

    def overlaps(self, what: str = WORKS) -> list[Overlap]:
        """Return the periods during which something was true for two pods.

        Args:
            what: "works" (both did the leader's work), "believes" (both believed that they led), or "may" (both had a
                valid lease).

        Raises:
            ValueError: `what` is unknown.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.pause("pod-a", 25)
            >>> electors.run(40)
            >>> print(*electors.overlaps())
            pod-c and pod-a from 26.85 s to 36.85 s (10.00 s)
        """
        return self.timeline.overlaps(what, self.now_us)

    def seen_at(self, step: int) -> tuple[PodView, ...]:
        """Return the pods as they were at a step of the cluster, or () if there were none.

        Args:
            step: the number of the step on the cluster's tape.
        """
        return next((pods for step_id, pods in reversed(self.views) if step_id <= step), ())
