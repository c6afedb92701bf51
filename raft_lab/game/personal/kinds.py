"""The kinds of personal puzzles. A quiz has one puzzle of each topic, whose kind is chosen at random."""

from collections.abc import Collection, Iterator
from itertools import product
from typing import NamedTuple

from raft_lab.game.board import BEN, CLEO, DAN, NOOR, Board
from raft_lab.game.personal.facts import Fact, Facts, What
from raft_lab.sim.shop.orders import ANY, Order

Pattern = tuple[What, ...]


class PuzzleKind(NamedTuple):
    """A board, and the goals that puzzles have on it.

    Attributes:
        name: what sheets call it.
        board: the servers, the customers and the tools.
        patterns: which facts make a goal together.
    """

    name: str
    board: Board
    patterns: tuple[Pattern, ...]

    def goals_among(self, true: Collection[Fact]) -> Iterator[Facts]:
        """Yield the facts of each goal that is met if these facts are `true`."""
        for pattern in self.patterns:
            candidates = [[fact for fact in true if fact.what is what] for what in pattern]
            yield from filter(_go_together, product(*candidates))


def _go_together(facts: Facts) -> bool:
    """Return whether each fact is about another customer. Two tickets must be those of the rivals for seat 14."""
    customers = [fact.customer for fact in facts]
    if tuple(fact.what for fact in facts) == _TWO_TICKETS:
        return customers == [BEN.customer, CLEO.customer]
    return len(set(customers)) == len(customers)


class Topic(NamedTuple):
    """One place on a sheet: its `title`, and the `kinds` of puzzles that can be there."""

    title: str
    kinds: tuple[PuzzleKind, ...]


_TWO_TICKETS = (What.TICKET, What.TICKET)
_THREE_BUYERS = (BEN, CLEO, DAN)
_BUYERS_OF_ANY_SEAT = (Order("buy", ANY, "Ben"), Order("buy", ANY, "Cleo"))

_WITH_ALL_RULES = (
    PuzzleKind(
        "erased-order", Board(customers=_THREE_BUYERS), ((What.TICKET, What.ERASED), (What.SOLD_OUT, What.ERASED))
    ),
    PuzzleKind("old-leader", Board(), ((What.TICKET, What.REPLACED), (What.SOLD_OUT, What.REPLACED))),
)
_MISLEADING = (
    PuzzleKind(
        "stale-read",
        Board(without=("read-index round",), customers=(BEN, CLEO, NOOR)),
        ((What.STALE,), (What.TICKET, What.STALE)),
    ),
    PuzzleKind(
        "paid-twice",
        Board(without=("session de-duplication",), customers=_BUYERS_OF_ANY_SEAT),
        ((What.PAID_TWICE, What.TICKET), (What.PAID_TWICE, What.ERASED), (What.PAID_TWICE, What.REPLACED)),
    ),
)
_SELLING_TWICE = (
    PuzzleKind("any-leader", Board(without=("election restriction",)), (_TWO_TICKETS,)),
    PuzzleKind(
        "longest-log", Board(without=("later term before longer log",), customers=_THREE_BUYERS), (_TWO_TICKETS,)
    ),
    PuzzleKind("unchecked-log", Board(without=("log consistency check",)), (_TWO_TICKETS,)),
    PuzzleKind("two-changes", Board(without=("one change at a time",), tools=("dismiss",)), (_TWO_TICKETS,)),
)

TOPICS = (
    Topic("Steer the whole of Raft", _WITH_ALL_RULES),
    Topic("Cheat one customer", _MISLEADING),
    Topic("Sell seat 14 twice", _SELLING_TWICE),
)
"""The puzzles of a sheet, in order."""

KINDS = {kind.name: kind for topic in TOPICS for kind in topic.kinds}
