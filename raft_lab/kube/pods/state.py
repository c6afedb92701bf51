"""What users can ask about pods: who leads, who works, and when two worked at the same time."""

import json
from typing import Any

from raft_lab.kube.pods.history import PodHistory
from raft_lab.kube.pods.observer import LeaseVersion
from raft_lab.kube.pods.pod import Pod, PodView
from raft_lab.kube.pods.timeline import CUT, MAY, PAUSED, WORKS, Overlap
from raft_lab.kube.records import LeaderElectionRecord, annotation_of
from raft_lab.sim import UnknownName


class PodState(PodHistory):
    """The pods and their lease at the present step."""

    def __getitem__(self, name: str) -> Pod:
        if isinstance(name, Pod):
            raise UnknownName(f"give the pod's name, {name.name!r}, instead of the pod itself")
        if name is None and self.pods and self.leader is None:  # as in electors.crash(electors.leader)
            advice = self._trouble_in_etcd() or "call electors.run_until(leader=True) first"
            raise UnknownName(f"no pod leads now; {advice}")
        if not isinstance(name, str) or name not in self.pods:
            raise UnknownName(f"there is no pod {name!r}; the pods are: {', '.join(self.pods) or 'none yet'}")
        return self.pods[name]

    def _trouble_in_etcd(self) -> str:
        """Return why no pod can write the record until the user repairs etcd, or ''."""
        obstacle = self.cluster.world._obstacle_to_election()
        return f"in etcd, {obstacle}" if obstacle else ""

    @property
    def time_ms(self) -> float:
        """The cluster's time, in milliseconds. etcd may have run for a while before the first pod started."""
        return self.cluster.time_ms

    @property
    def workers(self) -> tuple[str, ...]:
        """The pods that work. There should never be two. A paused pod does not work."""
        return tuple(name for name, pod in self.pods.items() if pod.works and pod.state != PAUSED)

    @property
    def believers(self) -> tuple[str, ...]:
        """The pods that believe that they lead."""
        return tuple(name for name, pod in self.pods.items() if pod.believes)

    @property
    def leader(self) -> str | Any:  # with None in the type, mypy would refuse `electors.crash(electors.leader)`
        """The pod that has the leader's job, even if it is paused; None if there is none.

        If several pods have not yet stopped working, it is the one that acquired the lease last.
        """
        acquired_at = {name: pod.turn.version for name, pod in self.pods.items() if pod.works and pod.turn}
        return max(acquired_at, key=lambda name: acquired_at[name], default=None)

    def _leads_undisturbed(self, name: str | None) -> bool:
        """Return whether a pod works, and has renewed the lease lately and since its last pause, cut or outage."""
        if name is None or name not in self.workers:
            return False
        pod = self.pods[name]
        if pod.context.canceled or pod.identity not in self.timeline.now(MAY):
            return False
        written_us = self.leases[-1].us
        disturbances = [*self.timeline.intervals(PAUSED, name), *self.timeline.intervals(CUT, name)]
        ends_us = [self.network.fails_until_us, *(disturbance.end_us for disturbance in disturbances)]
        return all(us is not None and us <= written_us for us in ends_us) and not self._trouble_in_etcd()

    @property
    def leases(self) -> list[LeaseVersion]:
        """All versions of the lease, in order."""
        return self._observer.leases

    @property
    def lease(self) -> LeaderElectionRecord | None:
        """The current record of the election; None if there is none."""
        return self.leases[-1].record if self.leases else None

    @property
    def annotation(self) -> dict[str, Any] | Any:
        """The record as the five fields of `control-plane.alpha.kubernetes.io/leader`; None if there is no record.

        Pods write this annotation, as JSON, only if their lock is an Endpoints object or a ConfigMap, as with
        `kind="sidecar"`. By default, the lock is a Lease, which has no such annotation. You then see its `spec` in the
        annotation's form: `leaseTransitions` is called `leaderTransitions`, and the times are whole seconds.
        `raft_lab.kube.explain` says what each field means.

        Example:
            >>> from raft_lab import Electors
            >>> annotation = Electors(3, kind="sidecar").annotation
            >>> list(annotation)
            ['holderIdentity', 'leaseDurationSeconds', 'acquireTime', 'renewTime', 'leaderTransitions']
            >>> annotation["holderIdentity"]
            'pod-a'
        """
        return None if self.lease is None else json.loads(annotation_of(self.lease))

    def overlaps(self, what: str = WORKS) -> list[Overlap]:
        """Return the periods during which something was true for two pods.

        Args:
            what: "works" (both did the leader's work), "believes" (both believed that they led), or "may" (the record
                named both, which never happens).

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
