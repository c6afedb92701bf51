"""The runs that answer the questions of lesson 11. `scenes.py` makes the clusters with which they begin."""

from raft_lab import Cluster
from raft_lab.sim.scenarios import Director


def cleo_orders(cluster: Cluster, leader: str) -> None:
    """A new leader commits its log, and answers Cleo's order for seat 14."""
    cluster.deliver_all()
    cluster.order("Cleo", seat=14, server=leader)
    cluster.deliver_all()


def both_time_out(cluster: Cluster) -> None:
    """S2 and S3 start elections at the same moment, and their requests cross."""
    cluster.timeout("S2")
    cluster.timeout("S3")
    director = Director(cluster).deliver("S2", "S3", "RequestVote").deliver("S3", "S2", "RequestVote")
    director.deliver("S3", "S2").deliver("S2", "S3")
