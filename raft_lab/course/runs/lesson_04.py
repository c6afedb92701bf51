"""The runs that answer the questions of lesson 04."""

from raft_lab import Cluster
from raft_lab.course.runs.steps import run_until


def removed_leader_steps_down(cluster: Cluster) -> None:
    """S1 leads until its own removal is committed."""
    cluster.reconfigure(remove={"S1"})
    run_until(cluster, lambda: not cluster["S1"].is_leader)
