"""The pieces of a story that must work with any right answer of a student.

Right answers differ in how many messages they need. So these functions do not count steps: they let the leader send
heartbeats until the result is there, and raise `Stuck` if it never comes.
"""

from collections.abc import Callable

from raft_lab.base.errors import RaftLabError
from raft_lab.sim import Cluster, World
from raft_lab.sim.scenarios import Director

_MAX_HEARTBEATS = 24  # for one result; Raft's own handlers need at most two


class Stuck(RaftLabError):
    """The servers do not get to the result of an act."""


def run_until(cluster: Cluster, leader: str, is_done: Callable[[], object], otherwise: str) -> None:
    """Deliver all messages, and more heartbeats if necessary, until something is true."""
    _deliver_until(cluster, is_done)
    for _ in range(_MAX_HEARTBEATS):
        if is_done():
            return
        Director(cluster).attempt("heartbeat", leader)
        _deliver_until(cluster, is_done)
    raise Stuck(f"{otherwise}.")


def _deliver_until(cluster: Cluster, is_done: Callable[[], object], max_deliveries: int = 200) -> None:
    """Deliver messages, oldest first, and lose those that cannot arrive. Stop at the step that makes something true."""
    for _ in range(max_deliveries):
        if is_done() or not cluster.messages:
            return
        message = cluster.messages[0]
        if cluster.world.blocked(message):
            cluster.drop(message)
        else:
            cluster.deliver(message)


def settle(cluster: Cluster) -> None:
    """Deliver all messages that can arrive, and lose the others."""
    _deliver_until(cluster, lambda: False)


def elect(cluster: Cluster, candidate: str) -> None:
    """Let a server start an election, and win it."""
    cluster.timeout(candidate)
    settle(cluster)
    if not cluster[candidate].is_leader:
        raise Stuck(f"{candidate} does not win its election.")


def has_equal_logs(world: World) -> bool:
    """Return whether all servers have the same log."""
    return len({state.log for state in world.servers.values()}) == 1


def answer_to(customer: str, cluster: Cluster) -> object:
    """Return the answer to a customer's latest request, or None."""
    visit = cluster.world.customers.latest(customer)
    return visit.answer if visit else None


def until_ticket(cluster: Cluster, customer: str, leader: str) -> None:
    """Run until a customer has a ticket."""
    run_until(cluster, leader, lambda: cluster.world.customers.tickets(customer), f"{customer} gets no ticket")


def sell(cluster: Cluster, customer: str, seat: int, leader: str) -> None:
    """Let a customer order a seat, and run until the ticket arrives."""
    settle(cluster)
    cluster.order(customer, seat, leader)
    until_ticket(cluster, customer, leader)


def catch_up(cluster: Cluster, follower: str, leader: str) -> None:
    """Run until a follower has committed the leader's whole log."""

    def has_caught_up() -> bool:
        return cluster[follower].commit_index == cluster[leader].log.last_index

    run_until(cluster, leader, has_caught_up, f"{follower} does not catch up with {leader}")


def try_in_vain(cluster: Cluster, leader: str) -> None:
    """Let a leader that cannot reach a majority send one more heartbeat."""
    settle(cluster)
    Director(cluster).attempt("heartbeat", leader)
    settle(cluster)
