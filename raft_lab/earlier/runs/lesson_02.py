"""The runs of the questions that only earlier editions of lesson 02 ask."""

from raft_lab import Cluster
from raft_lab.course.runs.steps import run_until_erased
from raft_lab.sim.scenarios import Director


def longest_log_is_cut(cluster: Cluster) -> None:
    """Server d deletes its entries from term 7."""
    run_until_erased(cluster, "d", cluster["d"].log.last_index)


def lost_with_the_leader(cluster: Cluster) -> None:
    """S1 crashes while the command is only in its own log."""
    cluster.propose("set x 1", "S1")
    Director(cluster).lose_all()
    cluster.crash("S1")
    cluster.run_until(leader=True)
