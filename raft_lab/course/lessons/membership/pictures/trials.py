"""Let both sides of a partition try to sell the same seat, and record what happens."""

from dataclasses import dataclass

from raft_lab import Cluster, State
from raft_lab.course.staging.preparing import order, settle
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import from_now_on


@dataclass(frozen=True)
class Side:
    """What one side of a partition has achieved.

    Attributes:
        customer: who has ordered there.
        servers: their states just before the order. Later, a leader may have gone on to the next list.
        seller: the server that leads, or has the best chance to. It is None if the side has no servers.
        has_ticket: whether the customer has got the seat.
    """

    customer: str
    servers: tuple[State, ...] = ()
    seller: State | None = None
    has_ticket: bool = False

    @property
    def names(self) -> frozenset[str]:
        """The names of the servers."""
        return frozenset(server.id for server in self.servers)

    def needs(self, voters: frozenset[str]) -> bool:
        """Return whether the seller needs a majority of this list."""
        if self.seller is None:
            return False
        return voters in (self.seller.configuration.voters, self.seller.configuration.old)


def sell_with_leader(cluster: Cluster, leader: str, servers: frozenset[str]) -> Side:
    """Let the leader on Ben's side take his order."""
    return _try_to_sell(cluster, "Ben", leader, servers)


def sell_after_election(cluster: Cluster, servers: frozenset[str]) -> Side:
    """Let the server with the most up-to-date log start an election. If it wins, it takes Cleo's order."""
    if not servers:
        return Side("Cleo")
    best = max(sorted(servers), key=lambda name: (cluster[name].log.last_term, cluster[name].log.last_index))
    if cluster[best].configuration.is_voter(best):
        # The voters may have used their votes of the next term already.
        Director(cluster).elect(best, *sorted(servers - {best}), tries=2)
    return _try_to_sell(cluster, "Cleo", best, servers)


def can_win(cluster: Cluster, candidate: str) -> bool:
    """Return whether a server would win an election in which it reaches all others, and no more entries arrive."""
    director = Director(from_now_on(cluster)).lose_all()
    director.attempt("crash", candidate).attempt("restart", candidate)  # a leader would start no election
    if cluster[candidate].configuration.is_voter(candidate):
        director.elect(candidate, *cluster.servers, tries=1)
    return director.cluster[candidate].is_leader


def _try_to_sell(cluster: Cluster, customer: str, seller: str, servers: frozenset[str]) -> Side:
    """If the seller leads, let it send its latest list to the servers on its side, and then take the order."""
    if cluster[seller].is_leader:
        latest = cluster[seller].configuration
        settle(cluster, until=lambda: all(cluster[name].configuration == latest for name in servers))
    states = {name: cluster[name] for name in sorted(servers)}
    if states[seller].is_leader:
        order(customer, seller, cluster)
    has_ticket = bool(cluster.world.customers.tickets(customer))
    return Side(customer, tuple(states.values()), states[seller], has_ticket)
