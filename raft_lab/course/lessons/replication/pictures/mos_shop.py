"""Mo's plan: a shop that sends a ticket once a fixed number of servers have the order."""

from functools import cache
from typing import ClassVar

from raft_lab import Cluster, Leader, Shop
from raft_lab.raft import Applied, Command
from raft_lab.sim.scenarios.director import Director, led_by_s1

SERVERS = 5
SEAT = 14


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

    def advance_commit_index(self) -> None:
        """Commit what a majority stores. A plan that needs more than a majority makes the commit wait."""
        if self.quorum_min(self.match_index) <= self._last_with_enough_copies():
            super().advance_commit_index()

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
