"""The runs that answer the questions of lesson 05."""

from raft_lab import Cluster, Server, Shop, without
from raft_lab.course.runs.steps import run_until
from raft_lab.sim.cluster.handles import ReadHandle


def mia_asks_the_old_leader(cluster: Cluster) -> None:
    """Mia asks S1 about the seat that Ben has bought from S3."""
    cluster.ask("Mia", seat=14, server="S1")


def read_waits_for_the_no_op(cluster: Cluster) -> None:
    """S2 answers a read only after it has committed its no-op."""
    _ask_and_wait(cluster, "S2")


def read_before_the_no_op(cluster: Cluster) -> None:
    """S2 answers as soon as S3 has confirmed that it leads."""
    _switch_off(cluster, "own-term commit before a read")
    _ask_and_wait(cluster, "S2")


def _ask(cluster: Cluster, server: str, customer: str = "Mia") -> ReadHandle:
    """Let a customer ask about seat 14. Earlier editions of the lesson have no shop, so they get a plain read."""
    return cluster.ask(customer, seat=14, server=server) if cluster.world.is_shop else cluster.read(server)


def _ask_and_wait(cluster: Cluster, server: str, customer: str = "Mia") -> None:
    read = _ask(cluster, server, customer)
    waiting = read.status
    run_until(cluster, lambda: read.status != waiting)


def _switch_off(cluster: Cluster, rule: str) -> None:
    cluster.swap(without(Shop if cluster.world.is_shop else Server, rule))
