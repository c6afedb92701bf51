"""Where the tour's scenes begin, and the steps that several of them take."""

from collections.abc import Callable

from raft_lab import Cluster, Shop
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director

SEAT = 14


def settle(cluster: Cluster, until: Callable[[], bool] = lambda: False) -> None:
    """Lose the messages that cannot arrive, and deliver the others. Stop early if a condition becomes true."""
    while cluster.messages and not until():
        Director(cluster).lose_all(lambda message: cluster.world.blocked(message) is not None)
        if cluster.messages:
            cluster.deliver(cluster.messages[0])


def order(customer: str, server: str, cluster: Cluster, seat: int = SEAT) -> None:
    """Let a customer order a seat, and deliver messages until the answer has come or cannot come."""
    Director(cluster).order(customer, seat, server)
    settle(cluster, until=lambda: _has_answer(customer, cluster))


def _has_answer(customer: str, cluster: Cluster) -> bool:
    """Return whether a customer's latest request has been answered."""
    visit = cluster.world.customers.latest(customer)
    return visit is not None and visit.answer is not None


def behind_the_back_of_s1(*, is_ben_waiting: bool) -> Cluster:
    """Return three servers, of which S1 is cut off and still believes that it leads. S2 has sold seat 14 to Cleo."""
    cluster = scenarios.led(3, Shop)
    cluster.partition({"S1"})
    Director(cluster).elect("S2", "S3")
    settle(cluster)
    if is_ben_waiting:
        order("Ben", "S1", cluster)
    order("Cleo", "S2", cluster)
    cluster.heartbeat("S2")
    settle(cluster)
    return cluster
