"""The runs of the questions that only earlier editions of lesson 01 ask."""

from raft_lab import Cluster
from raft_lab.course.runs.steps import run_until


def election_after_the_return(cluster: Cluster) -> None:
    """S5's term deposes S1, and another server than S5 wins the next election."""
    run_until(cluster, lambda: cluster.leader is None)
    run_until(cluster, lambda: cluster.leader is not None)
