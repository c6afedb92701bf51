"""The runs of the questions that only earlier editions of lesson 03 ask."""

from dataclasses import replace

from raft_lab import Cluster, Server
from raft_lab.base.values import FrozenMap
from raft_lab.course.runs.steps import run_until


def leader_takes_a_snapshot(cluster: Cluster) -> None:
    """S1 replaces its applied entries with a snapshot."""
    cluster.compact("S1")


def order_survives(cluster: Cluster) -> None:
    """All servers restart. S3 starts the first election and loses it. Then it gets Ben's order from the winner."""
    index = cluster["S1"].log.last_index
    for name in cluster:
        cluster.restart(name)
    cluster.timeout("S3")
    run_until(cluster, lambda: cluster["S3"].last_applied >= index)


class ForgetsSessions(Server):
    """Leaves the clients' sessions out of its snapshots."""

    def on_compact(self) -> None:
        super().on_compact()
        snapshot = self.log.snapshot
        without_sessions = replace(snapshot.machine, sessions=FrozenMap())
        self.log = self.log.compact(replace(snapshot, machine=without_sessions))


def a_snapshot_without_sessions(cluster: Cluster) -> None:
    """S1 restarts from such a snapshot and has forgotten alice's session."""
    cluster.swap(ForgetsSessions)
    cluster.compact("S1")
    cluster.crash("S1")
    cluster.restart("S1")
