"""The runs that answer the questions of lesson 05."""

from raft_lab import Cluster, Shop, without
from raft_lab.course.runs.steps import run_until


def mia_asks_the_old_leader(cluster: Cluster) -> None:
    """Mia asks S1 about the seat that Ben has bought from S3."""
    cluster.ask("Mia", seat=14, server="S1")


def read_before_the_no_op(cluster: Cluster) -> None:
    """S2 answers as soon as S3 has confirmed that it leads."""
    cluster.swap(without(Shop, "own-term commit before a read"))
    _ask_and_wait(cluster, "S2")


def _ask_and_wait(cluster: Cluster, server: str) -> None:
    read = cluster.ask("Mia", seat=14, server=server)
    waiting = read.status
    run_until(cluster, lambda: read.status != waiting)
