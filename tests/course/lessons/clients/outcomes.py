"""What the runs of lesson 05 must show."""

from raft_lab import Cluster
from raft_lab.sim.shop.harms import harms


def _told(cluster: Cluster, customer: str) -> object:
    return cluster.world.customers.visits[customer][-1].answer


def _broken(cluster: Cluster) -> list[str]:
    return [harm.invariant for harm in harms(cluster.world)]


SHOWS_THE_ANSWER = {"05-mia": lambda c: _told(c, "Mia") == "free" and _broken(c) == ["Sold Means Sold"]}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN: set[str] = set()
