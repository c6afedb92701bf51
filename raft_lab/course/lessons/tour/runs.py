"""The runs that answer the questions of lesson 00."""

from raft_lab import Cluster
from raft_lab.course.staging.steps import run_until
from raft_lab.sim.scenarios import Director

_ATTEMPTS = 3


def s2_asks_in_vain(cluster: Cluster) -> None:
    """S2 starts one election after another."""
    last_term = cluster["S2"].current_term + _ATTEMPTS
    run_until(cluster, lambda: cluster["S2"].current_term == last_term)


def s5_asks_for_votes(cluster: Cluster) -> None:
    """S5 asks the three other servers that are running, and gets their replies."""
    cluster.timeout("S5")
    Director(cluster).lose_to("S1").ask("S5", "S4").ask("S5", "S2").ask("S5", "S3")
