"""The runs that answer the questions of lesson 04."""

from raft_lab import Cluster
from raft_lab.course.runs.steps import run_until
from raft_lab.sim.scenarios import Director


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


def removed_leader_steps_down(cluster: Cluster) -> None:
    """S1 leads until its own removal is committed."""
    cluster.reconfigure(remove={"S1"})
    run_until(cluster, lambda: not cluster["S1"].is_leader)


def removed_server_wins(cluster: Cluster) -> None:
    """S1 restarts, and S4 and S5 elect it. Then it sells Ben's seat to Cleo."""
    cluster.crash("S1")
    cluster.restart("S1")
    director = Director(cluster).elect("S1", "S4", "S5")
    cluster.deliver_all()
    director.order("Cleo", 14, "S1").lose_all(lambda message: message.dst in ("S2", "S3"))
    director.ask("S1", "S4").ask("S1", "S5")
