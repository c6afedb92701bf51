"""Let the engine play the runs that show the answers about some logs."""

import copy

from raft_lab.base.errors import RaftLabError
from raft_lab.course.examining.findings import Findings
from raft_lab.course.problems.plans import reigns_of
from raft_lab.course.problems.problem import Slide
from raft_lab.course.problems.runs import SMALL_STEPS, election, play, restart
from raft_lab.sim import Cluster
from raft_lab.sim.given_logs.future import Takeover
from raft_lab.sim.given_logs.reigns import ReignWithLogs
from raft_lab.sim.given_logs.terms import Logs


class Runs:
    """Makes a new cluster for each run. The history is played at once, so that the engine confirms every "Yes"."""

    def __init__(self, findings: Findings) -> None:
        self._findings = findings
        self._start: Cluster | None = None
        if findings.can_occur:
            self._start = Cluster(findings.names, without=[] if findings.has_no_ops else ["no-op"])
            _play(self._start, findings.history, dict.fromkeys(findings.names, ()))
            self._crash_those_down(self._start)

    def start(self) -> Cluster:
        """Return the cluster with the given logs: after their history, or without one if none is known."""
        if self._start is None:
            self._start = Cluster(self._findings.names, logs=self._findings.given)
            self._crash_those_down(self._start)
        return self._start

    def election(self, candidate: str) -> tuple[Cluster, Slide]:
        """Return the cluster after a server has asked for votes, and the picture of the answers."""
        if not self._findings.has_elections:
            raise RaftLabError("an election needs logs that are known, and that do not contradict each other")
        cluster = copy.copy(self.start())
        if cluster[candidate].is_leader:
            restart(cluster, candidate)
        return cluster, election(cluster, candidate)

    def takeover(self, takeover: Takeover) -> Cluster:
        """Return the cluster after later leaders have erased some entries."""
        cluster = copy.copy(self.start())
        for name in sorted(self._findings.down):
            cluster.restart(name)
        if self._findings.has_no_ops and not takeover.no_ops:
            cluster.switch("no-op", on=False)
        _play(cluster, takeover.stages, self._findings.logs)
        return cluster

    def _crash_those_down(self, cluster: Cluster) -> None:
        for name in sorted(self._findings.down):
            cluster.crash(name)


def _play(cluster: Cluster, stages: list[ReignWithLogs], logs: Logs) -> None:
    """Play some reigns from these `logs` on. Afterwards, messages carry many entries again."""
    if stages:
        cluster.switch(SMALL_STEPS, on=True)
        play(reigns_of(stages, logs), cluster)
        cluster.switch(SMALL_STEPS, on=False)
