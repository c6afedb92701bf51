"""The runs that answer the questions of lesson 05."""

from raft_lab import Cluster


def mia_asks_the_old_leader(cluster: Cluster) -> None:
    """Mia asks S1 about the seat that Ben has bought from S3."""
    cluster.ask("Mia", seat=14, server="S1")
