"""The runs of the questions that only earlier editions of lesson 04 ask."""

from raft_lab import Cluster, Server, without
from raft_lab.course.runs.steps import sell
from raft_lab.sim.scenarios import Director


def empty_voter_delays_a_sale(cluster: Cluster) -> None:
    """Ben's order waits until S4 has the whole log."""
    sell(cluster, "Ben", seat=14)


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
