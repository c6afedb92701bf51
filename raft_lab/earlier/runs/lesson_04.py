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


def ben_orders_as_the_change_begins(cluster: Cluster) -> None:
    """S1 appends Ben's order and the joint configuration. Before any copy arrives, S2 and S3 are cut off."""
    director = Director(cluster).order("Ben", 14, "S1")
    cluster.reconfigure(voters=set(cluster.servers))
    cluster.partition({"S2", "S3"})
    director.lose_to("S2").lose_to("S3")


def new_majority_is_not_enough(cluster: Cluster) -> None:
    """Only S4 and S5 receive Ben's order and the joint configuration. They confirm both, and he keeps waiting."""
    if not cluster["S1"].configuration.is_joint:  # earlier editions of the lesson ask before the change begins
        ben_orders_as_the_change_begins(cluster)
    Director(cluster).ask("S1", "S4", times=2).ask("S1", "S5", times=2)


def removed_server_wins(cluster: Cluster) -> None:
    """S1 restarts, and S4 and S5 elect it. Then it sells Ben's seat to Cleo."""
    cluster.crash("S1")
    cluster.restart("S1")
    director = Director(cluster).elect("S1", "S4", "S5")
    cluster.deliver_all()
    director.order("Cleo", 14, "S1").lose_all(lambda message: message.dst in ("S2", "S3"))
    director.ask("S1", "S4").ask("S1", "S5")
