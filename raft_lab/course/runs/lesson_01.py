"""The runs that answer the questions of lesson 01."""

from raft_lab import Cluster
from raft_lab.course.runs.steps import run_until, run_until_erased


def first_leader(cluster: Cluster) -> None:
    """The server whose timer runs out first wins."""
    run_until(cluster, lambda: cluster.leader is not None)


def bens_order_is_erased(cluster: Cluster) -> None:
    """S1 hears from the new leader, and deletes its last entry."""
    run_until_erased(cluster, "S1", cluster["S1"].log.last_index)


def s3_answers(cluster: Cluster) -> None:
    """S3 gets S1's request for a vote, and refuses."""
    run_until(cluster, lambda: cluster["S3"].current_term == cluster["S1"].current_term)
