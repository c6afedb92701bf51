"""Scenarios that show, on the student's own cluster, what would follow from an answer to a prediction question.

Each function gets the cluster at the step at which the question was asked. `predictions/` uses the functions' names.
"""

from dataclasses import replace

from raft_lab import Cluster, Server, without
from raft_lab.base.values import FrozenMap
from raft_lab.sim.scenarios import Director


# --- Lesson 02 ---
def lost_with_the_leader(cluster: Cluster) -> None:
    """S1 crashes while the command is only in its own log."""
    cluster.propose("set x 1", "S1")
    Director(cluster).lose_all()
    cluster.crash("S1")
    cluster.run_until(leader=True)


def no_consistency_check(cluster: Cluster) -> None:
    """S2 appends the entries without checking the entry before them."""
    cluster.swap(without(Server, "log consistency check"))
    cluster.deliver("S1", "S2")


# --- Lesson 03 ---
def a_tail_that_does_not_fit(cluster: Cluster) -> None:
    """S3 keeps its entries after the snapshot without checking that they fit."""
    cluster.swap(without(Server, "a tail must fit the snapshot"))
    cluster.deliver("S1", "S3", "InstallSnapshot")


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


# --- Lesson 04 ---
def two_majorities(cluster: Cluster) -> None:
    """Each side elects a leader of term 2."""
    Director(cluster).elect("S2", "S3", tries=1).elect("S4", "S1", "S5", tries=1)


def a_change_without_a_commit(cluster: Cluster) -> None:
    """S2 and S3 remove S1. Then S4 and S5 elect S1 again, and it overwrites a committed entry."""
    cluster.swap(without(Server, "own-term commit before a single-server change"))
    cluster.reconfigure(remove={"S1"}, single=True, server="S2")
    director = Director(cluster).ask("S2", "S3", "AppendEntries", times=4)
    cluster.crash("S1")
    cluster.restart("S1")
    director.elect("S1", "S4", "S5")
    for follower in ("S4", "S5", "S4"):
        director.ask("S1", follower, "AppendEntries")


# --- Lesson 05 ---
def answers_from_memory(cluster: Cluster) -> None:
    """S1 answers at once from its own state."""
    cluster.read("S1", how="local")


def no_round_of_heartbeats(cluster: Cluster) -> None:
    """S1 answers without waiting for a round of heartbeats."""
    cluster.swap(without(Server, "read-index round"))
    cluster.read("S1")


def commands_twice(cluster: Cluster) -> None:
    """Alice sends a command again, and it is applied again."""
    cluster.swap(without(Server, "session de-duplication"))
    cluster.propose("add x 1", "S2", client="alice", seq=1)
    cluster.deliver_all()
