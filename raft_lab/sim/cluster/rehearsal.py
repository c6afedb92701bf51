"""Try several actions beside the tape, so that a call that is refused halfway leaves nothing behind."""

from raft_lab.base.cell_progress import note_work
from raft_lab.sim.actions import Action
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.tape import Step


class Rehearsal:
    """Steps that follow a cluster's present one, but that nobody sees until `keep`. Hold the cluster's lock meanwhile.

    Attributes:
        now: the last of these steps.
    """

    def __init__(self, cluster: Simulation) -> None:
        self.now = cluster.now
        self._cluster = cluster
        self._steps: list[Step] = []

    def perform(self, action: Action) -> Step:
        """Do an action that takes no time, or raise `ActionRefused`."""
        cluster, before = self._cluster, self.now
        if refusal := cluster._refusal(action, before.world):
            raise ActionRefused(refusal)
        note_work("steps")
        number = max(len(cluster.tape), before.id + 1)
        step = cluster._after(before, action, timed=False, now_us=before.schedule.now_us, number=number)
        step = cluster.tape.twin_of(step) or step
        self._steps.append(step)
        self.now = step
        return step

    def keep(self) -> None:
        """Put the steps on the tape, and move the cluster to the last of them."""
        cluster = self._cluster
        with cluster.as_one_change():
            for step in self._steps:
                cluster.tape.take(step)
            cluster.now = self.now
