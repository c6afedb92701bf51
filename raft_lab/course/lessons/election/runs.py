"""The runs that answer the questions of lesson 01."""

from raft_lab import Cluster
from raft_lab.course.staging.steps import run_until


def first_leader(cluster: Cluster) -> None:
    """The server whose timer runs out first wins."""
    run_until(cluster, lambda: bool(cluster.leaders))


def bens_order_is_erased(cluster: Cluster) -> None:
    """S1 and S2 hear from the new leader, and delete Ben's order."""
    log = cluster["S1"].log
    run_until(cluster, lambda: not any(cluster[name].log.matches(log.last_index, log.last_term) for name in cluster))
