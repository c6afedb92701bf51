"""Mo's plan: a shop that sends a ticket once a fixed number of servers have the order."""

from functools import cache
from typing import ClassVar

from raft_lab import Cluster, Leader, Shop
from raft_lab.raft import Applied, Candidate, Command
from raft_lab.sim.scenarios.director import Director, led_by_s1
from raft_lab.sim.shop.customers import Visit
from raft_lab.sim.shop.orders import SOLD_OUT
from raft_lab.view.questions import Progress

SERVERS = 5
MAJORITY = 3
SEAT = 14
_CELL = "the cell"  # the next step is outside the lab


class MosShop(Shop):
    """A shop whose leader sends a ticket when it knows of enough copies of the order, whether or not it is committed.

    Attributes:
        copies_for_a_ticket: how many servers must have an order, the leader included. The lab shows this number.
        promises: the names of Raft's invariants that are checked: none. The plan is judged by what customers suffer.
    """

    copies_for_a_ticket: ClassVar[int] = 2
    promises: ClassVar[frozenset[str]] = frozenset()

    def replicate_new_entry(self) -> None:
        """Send the new entry. If the leader's own copy is enough, answer the customer at once."""
        super().replicate_new_entry()
        self._answer_early(after=self.log.last_index - 1)

    def note_match(self, peer: str, match_index: int) -> None:
        """Record that `peer` has the entries up to `match_index`, and answer the orders that now have enough copies."""
        answered = self._last_with_enough_copies()
        super().note_match(peer, match_index)
        self._answer_early(after=answered)

    def may_commit(self, index: int) -> bool:
        """Return whether to commit entry `index`. A plan that needs more than a majority makes the commit wait."""
        return super().may_commit(index) and index <= self._last_with_enough_copies()

    def _last_with_enough_copies(self) -> int:
        known = sorted(map(self.match_index, (self.id, *self.peers)), reverse=True)
        return known[self.copies_for_a_ticket - 1] if len(known) >= self.copies_for_a_ticket else 0

    def _answer_early(self, after: int) -> None:
        """Answer the orders after this index that have enough copies, as if they were sure to be committed."""
        if not isinstance(self.role, Leader):
            return
        seats = self.machine.data
        for index in range(self.last_applied + 1, self._last_with_enough_copies() + 1):
            command = self.log.entry(index).value
            if isinstance(command, Command):
                seats, reply = self.apply(seats, command.op)
                if index > after:
                    self.answer(Applied(index, command, reply))


@cache
def shop_with(copies: int) -> type[MosShop]:
    """Return Mo's shop for this number of copies. Its name ends with the number, so that saved runs can find it."""
    return type(f"MosShop{copies}", (MosShop,), {"copies_for_a_ticket": copies, "__module__": __name__})


MosShop1, MosShop2, MosShop3, MosShop4, MosShop5 = map(shop_with, range(1, SERVERS + 1))  # for saved runs


def before_bens_order(copies: int) -> Cluster:
    """Return Mo's shop for this number of copies. S1 leads, and nothing has been sold."""
    world = Director(led_by_s1(SERVERS, shop_with(copies))).heartbeat("S1").cluster.world
    origin = f"from {__name__} import before_bens_order\ncluster = before_bens_order({copies})"
    return Cluster.at(world, seed=1, origin=origin)


def after_bens_ticket(copies: int) -> Cluster:
    """Return a cluster in which Ben has just got his ticket, and exactly this many servers have his order."""
    if type(copies) is not int or not 1 <= copies <= SERVERS:
        raise ValueError(f"the shop has {SERVERS} servers, so choose from 1 to {SERVERS} copies, not {copies!r}")
    cluster = before_bens_order(copies)
    director = Director(cluster).order("Ben", SEAT, "S1")
    for unlucky in cluster.servers[copies:]:
        director.lose_to(unlucky)
    for follower in cluster.servers[1:copies]:
        director.ask("S1", follower)
    return cluster


def cheating_ben(copies: int, cluster: Cluster) -> Progress:
    """Return how far the reader has come in testing a number of copies, and what the test has shown."""
    leaders = (state for step in cluster.history for state in step.world.servers.values() if state.is_leader)
    has_new_leader = any(state.current_term > 1 for state in leaders)
    is_sold_twice = sum(ticket.seat == str(SEAT) for ticket in cluster.world.customers.tickets()) > 1
    is_sold_out = any(visit.answer == SOLD_OUT for visit in _other_visits(cluster))
    milestones = (
        ("Another server becomes leader.", has_new_leader),
        (f"It answers a second order for seat {SEAT}.", is_sold_twice or is_sold_out),
    )
    is_settled = is_sold_twice or (has_new_leader and is_sold_out and copies >= MAJORITY)
    asks_for = ""
    if is_sold_twice and copies < MAJORITY:
        summary = "This number of copies is not enough."
    elif is_sold_twice:
        summary = "That took more than crashes. Raft needs servers that keep their disks and follow its rules."
    elif is_settled:
        summary = _why_ben_is_safe(copies)
    else:
        summary, asks_for = _advice(copies, cluster)
    return Progress(f"Try to sell seat {SEAT} a second time.", summary, is_settled, milestones, asks_for=asks_for)


def _other_visits(cluster: Cluster) -> list[Visit]:
    return [visit for visit in cluster.world.customers.all_visits() if visit.customer != "Ben"]


def _why_ben_is_safe(copies: int) -> str:
    if copies == MAJORITY:
        return (
            "Ben is safe. Only two servers lacked his order, and a leader needs three votes. No smaller number works."
        )
    return f"Ben is safe, but with {SERVERS - copies + 1} of {SERVERS} servers down, sales stop. Try a smaller number."


def _advice(copies: int, cluster: Cluster) -> tuple[str, str]:
    """Return what the reader can do next, and what to press for it."""
    leader = cluster.leader
    if leader is None:
        if any(isinstance(state.role, Candidate) for state in cluster.world.servers.values()):
            return "An election has begun. Press Play.", "Play"
        return "There is no leader. Click S5, and choose Election timeout.", "S5"
    if cluster[leader].current_term == 1:
        return f"{leader} knows that the seat is Ben’s. Click {leader} to crash it.", leader
    if copies < MAJORITY and cluster[leader].log.matches(2, 1):
        return f"Ben was lucky: {leader} has his order. Go Back, and let a server without it time out first.", "Back"
    waiting = [visit.customer for visit in _other_visits(cluster) if visit.answer is None and visit.server == leader]
    if not waiting:
        return f"{leader} leads now. Press Order to send a customer there.", "Order"
    running = SERVERS - len(cluster.world.crashed)
    if running < copies:
        return (
            f"{waiting[0]} waits for {copies} copies, but only {running} servers are up. Try a smaller number.",
            _CELL,
        )
    return f"{waiting[0]} has ordered. Press Play.", "Play"
