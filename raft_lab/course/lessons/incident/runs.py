"""The runs that answer the questions of lesson 10. `scenes.py` makes the clusters with which they begin."""

from raft_lab import Cluster
from raft_lab.course.staging.steps import run_until

FLAPPING_MEMBER = "etcd-1"
_CUSTOMERS_AND_SEATS = (("Ben", 14), ("Cleo", 15), ("Dan", 16))
MS_WITHOUT_LINK = 350  # more than the longest election timeout


def link_returns_three_times(cluster: Cluster) -> None:
    """The link to etcd-1 returns, and fails again. Each time it returns, a customer comes to the latest leader."""
    for number, (customer, seat) in enumerate(_CUSTOMERS_AND_SEATS):
        if number > 0:
            lose_the_link(cluster)
        come_when_the_link_returns(cluster, customer, seat)


def lose_the_link(cluster: Cluster) -> None:
    """Once there is a leader, etcd-1 is cut off for longer than its election timeout."""
    run_until(cluster, lambda: bool(cluster.leaders))
    cluster.partition({FLAPPING_MEMBER})
    cluster.run(MS_WITHOUT_LINK)


def come_when_the_link_returns(cluster: Cluster, customer: str, seat: int) -> None:
    """Heal the network. The customer orders as soon as the leader and etcd-1 are in the same term and in touch."""
    leader = cluster.leader
    assert leader is not None
    cluster.heal()

    def have_met() -> bool:
        return not cluster[leader].is_leader or cluster[FLAPPING_MEMBER].leader_id == leader

    run_until(cluster, have_met)
    cluster.order(customer, seat=seat, server=leader)
    run_until_answered(cluster, customer)


def run_until_answered(cluster: Cluster, customer: str) -> None:
    """Let time pass until a customer no longer waits."""
    run_until(cluster, lambda: cluster.world.customers.visits[customer][-1].status != "waiting")


def enter_bens_purchase_and_send_eva(cluster: Cluster) -> None:
    """Ben's purchase is entered again. Then Eva orders his seat."""
    for customer in ("Ben", "Eva"):
        cluster.order(customer, seat=14)
        run_until_answered(cluster, customer)
