"""Elections in which the votes bring different orders for the same index, and what a wrong choice does to a customer.

Each `Dispute` has a real history. Its earlier leaders were all elected by the servers that take no part in the last
election, and the latest of them also copied its order to these servers. So that order is committed, although the new
leader cannot see this. No other choice is safe, which lets the exercise of lesson 11 refute each with a run.
"""

from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import product

from raft_lab import Cluster, Command, Counterexample, Entry, PaxosShop
from raft_lab.base.values import Value
from raft_lab.sim.choices import Choices
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.orders import WANTED_SEAT, Order
from raft_lab.sim.shop.promises import UNKNOWN_AT_THE_DOOR

CUSTOMERS = ("Ben", "Cleo", "Dan", "Eva", "Mia")
MAX_ENTRIES = 9
_MAX_EXHAUSTIVE_ENTRIES = 3  # up to this many entries, every order of terms is tried
_LIMITS = (10, 100, 256, 1_000)  # where terms need another digit or byte


class Dispute(Value):
    """What the candidate S1 and its voters S2, S3, … have at one index. Each has an order for the same seat.

    Attributes:
        orders: for each of these servers, the term of its entry and the customer. The first server that has an entry
            of some term was the leader of that term.
    """

    orders: tuple[tuple[int, str], ...]

    @property
    def entries(self) -> list[Entry]:
        """The orders as log entries."""
        return [Entry(term, Command(f"buy {WANTED_SEAT} {customer}")) for term, customer in self.orders]

    @property
    def ticket_holder(self) -> str:
        """The customer whose order is committed."""
        _, customer = max(self.orders)
        return customer

    def run_with(self, customer: str) -> Counterexample:
        """Return the run in which S1 chooses this customer's order, and then turns the `ticket_holder` away."""
        cluster = Cluster.at(self._before_the_election(_choosing(customer)).world)
        start = cluster.world
        voters = cluster.servers[1 : len(self.orders)]
        director = Director(cluster).elect("S1", *voters, tries=1)
        cluster.deliver_all()
        cluster.propose(str(Order("show", WANTED_SEAT, self.ticket_holder)), "S1")
        cluster.deliver_all()
        director.heartbeat("S1")
        step, harm = next(found for found in cluster.violations if found[1].invariant == UNKNOWN_AT_THE_DOOR)
        actions = tuple(earlier.action for earlier in step.path()[1:] if earlier.action)
        return Counterexample(start, actions, harm, shortest=False)

    def _before_the_election(self, server: type[PaxosShop]) -> Cluster:
        """Play the earlier terms. Then the servers that take no part in the last election crash."""
        cluster = Cluster(_servers_for(len(self.orders)), server=server)
        director = Director(cluster)
        holders, others = cluster.servers[: len(self.orders)], cluster.servers[len(self.orders) :]
        for term, customer in sorted(set(self.orders)):
            leader, *followers = (name for name, (its, _) in zip(holders, self.orders, strict=True) if its == term)
            if (term, customer) == max(self.orders):
                followers += others
            _lead(director, leader, term, voters=others)
            _take_an_order(director, leader, customer, followers)
        for name in others:
            cluster.crash(name)
        latest_term, _ = max(self.orders)
        while cluster["S1"].current_term + len(cluster.servers) <= latest_term:
            cluster.timeout("S1")
        return director.lose_all().cluster


def _lead(director: Director, leader: str, term: int, voters: Sequence[str]) -> None:
    """Let a server win one of its own terms."""
    while director.cluster[leader].current_term < term:
        director.lose_all().cluster.timeout(leader)
    for voter in voters:
        director.ask(leader, voter, "RequestVote")


def _take_an_order(director: Director, leader: str, customer: str, followers: Sequence[str]) -> None:
    """Let a leader copy an order to some followers. Then it restarts, and forgets whether it has committed it."""
    director.order(customer, WANTED_SEAT, leader)
    for follower in followers:
        director.ask(leader, follower, "AppendEntries", times=2)
    director.lose_all().attempt("crash", leader).attempt("restart", leader)


def _choosing(customer: str) -> type[PaxosShop]:
    """Return servers that choose this customer's order wherever a vote brings it."""
    wanted = Command(f"buy {WANTED_SEAT} {customer}")

    class YourPaxos(PaxosShop):
        def choose(self, entries: list[Entry]) -> Entry:
            return super().choose([entry for entry in entries if entry.value == wanted] or entries)

    return YourPaxos


def _servers_for(majority: int) -> int:
    return max(3, 2 * majority - 1)


@lru_cache(maxsize=2)
def disputes(seed: int) -> tuple[Dispute, ...]:
    """Return all small disputes, and larger ones that `seed` chooses. Those with few entries come first."""
    choices = Choices("disputes", seed)
    drawn = sorted([*_large(choices), *_across_limits(choices)], key=lambda dispute: max(dispute.orders))
    return tuple(sorted(dict.fromkeys([*_small(), *drawn]), key=lambda dispute: len(dispute.orders)))


def _small() -> Iterator[Dispute]:
    """Yield every order of terms. Each earlier leader took the same order as the latest one, or another."""
    for size in range(1, _MAX_EXHAUSTIVE_ENTRIES + 1):
        for turns in product(range(size), repeat=size):
            leaders = len(set(turns))
            if max(turns) < leaders:  # the other tuples only repeat these with gaps
                for latest_first in product(CUSTOMERS[:2], repeat=leaders):
                    if leaders == 1 or len(set(latest_first)) > 1:  # otherwise, every choice is right
                        yield _dispute(turns, latest_first[::-1], pauses=[0] * leaders)


def _large(choices: Choices) -> Iterator[Dispute]:
    """Yield the latest entry in every place, against one older term and against many. Also yield several copies."""
    for size in range(_MAX_EXHAUSTIVE_ENTRIES, MAX_ENTRIES + 1):
        latest = size - 1
        for place in range(size):
            for older, longest_pause in (([0] * latest, 0), (choices.shuffled(range(latest)), choices.one_of((0, 2)))):
                yield _drawn(choices, (*older[:place], latest, *older[place:]), longest_pause)
        for copies in sorted({2, (size + 1) // 2, size - 1}):
            older = [choices.between(0, 1) for _ in range(size - copies)]
            yield _drawn(choices, tuple(choices.shuffled([latest] * copies + older)), longest_pause=3)


def _across_limits(choices: Choices) -> Iterator[Dispute]:
    """Yield a latest term at or just above each limit. The older one is just below it, very low, or adjacent."""
    servers = _servers_for(2)
    for limit, turns in product(_LIMITS, ((0, 1), (1, 0))):
        customers = tuple(choices.shuffled(CUSTOMERS))
        rounds = limit // servers
        for pauses in ([rounds - 1, 1], [1, rounds - 1], [rounds, 0]):
            yield _dispute(turns, customers, pauses)


def _drawn(choices: Choices, turns: tuple[int, ...], longest_pause: int) -> Dispute:
    """Return a dispute in which only the latest leader took the committed order, so that no other choice is right."""
    ticket_holder, *others = choices.shuffled(CUSTOMERS)
    customers = (*(others[turn % len(others)] for turn in range(max(turns))), ticket_holder)
    pauses = [choices.between(0, longest_pause) if longest_pause else 0 for _ in customers]
    return _dispute(turns, customers, pauses)


def _dispute(turns: tuple[int, ...], customers: tuple[str, ...], pauses: list[int]) -> Dispute:
    """Return a dispute whose terms belong to the servers that led them.

    Args:
        turns: for each server, from which of the earlier leaders it has its entry. The one with number 0 led first.
        customers: whose order each of these leaders took.
        pauses: how many of its own terms each of them skipped.
    """
    servers = _servers_for(len(turns))
    owners = sorted(f"S{number + 1}" for number in range(servers))  # as in `Configuration.members`: S10 before S2
    terms: dict[int, int] = {}
    term = 0
    for turn in sorted(set(turns)):
        leader = f"S{turns.index(turn) + 1}"
        terms_of_others = (owners.index(leader) - term) % servers
        term += terms_of_others + 1 + servers * pauses[turn]
        terms[turn] = term
    return Dispute(tuple((terms[turn], customers[turn]) for turn in turns))
