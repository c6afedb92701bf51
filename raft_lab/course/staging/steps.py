"""Steps that the runs of several lessons have in common."""

from collections.abc import Callable

from raft_lab import Cluster, Shop

_MAX_STEPS = 500  # each run is much shorter, unless its question is asked about another cluster


def run_until(cluster: Cluster, condition: Callable[[], bool]) -> None:
    """Let time pass until a condition is true."""
    cluster.run_until(condition, max_steps=_MAX_STEPS)


def run_until_all_have_replied(cluster: Cluster) -> None:
    """Let time pass until no message is in flight."""
    run_until(cluster, lambda: not cluster.messages)


def order(cluster: Cluster, customer: str, seat: int) -> int:
    """Place an order at S1, and return the index of its entry."""
    behaviour = cluster.world.behaviour
    if isinstance(behaviour, type) and issubclass(behaviour, Shop):
        cluster.order(customer, seat=seat, server="S1")
    else:
        cluster.propose(f"set seat{seat} {customer}", "S1")
    return cluster["S1"].log.last_index


def sell(cluster: Cluster, customer: str, seat: int) -> None:
    """Place an order at S1, and run until S1 commits it."""
    index = order(cluster, customer, seat)
    run_until(cluster, lambda: cluster["S1"].commit_index >= index)
