"""One personal puzzle: as a line of text that a sheet can carry, and as a level of the game."""

from collections.abc import Iterator
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.game.level import Level, Words
from raft_lab.game.levels import LEVELS
from raft_lab.game.moves import PartitionMove
from raft_lab.game.personal.facts import AllOf, Fact, What
from raft_lab.game.personal.kinds import KINDS, PuzzleKind
from raft_lab.game.position import Position
from raft_lab.game.referee import Referee

MOVES = 4
"""How many moves each puzzle needs, and allows."""

_NO_FLAW = "These servers follow every rule of Raft."


class PersonalPuzzle(NamedTuple):
    """A start and a goal. It does not know its solution, and prints as the text that `read` takes.

    Attributes:
        kind: has the board.
        prepared: the moves that lead to the start.
        goal: what wins.
    """

    kind: PuzzleKind
    prepared: str
    goal: AllOf

    def __str__(self) -> str:
        return "|".join([self.kind.name, self.prepared, *(":".join(fact) for fact in self.goal.facts)])

    @classmethod
    def read(cls, text: str) -> "PersonalPuzzle":
        """Return the puzzle that prints as this `text`. Raise a `ValueError` if it has another form."""
        kind, prepared, *fact_texts = text.split("|")
        if kind not in KINDS or not fact_texts:
            raise ValueError(f"{text!r:.80} is not a puzzle")
        fields = (fact.split(":") for fact in fact_texts)
        facts = tuple(Fact(What(what), customer, server) for what, customer, server in fields)
        return cls(KINDS[kind], prepared, AllOf(facts))

    def level(self, title: str) -> Level:
        """Return the puzzle as a level with this `title`."""
        board = self.kind.board
        referee = Referee(board)
        start = " ".join(_position_in_words(referee, referee.start(self.prepared)))
        flaws = (level.words.flaw for level in LEVELS if board.without and level.board.without == board.without)
        words = Words(title, flaw=next(flaws, _NO_FLAW), start=start)
        return Level(board, self.goal, words, par=MOVES, prepared=self.prepared)


def _position_in_words(referee: Referee, at: Position) -> Iterator[str]:
    """Yield sentences about the network, the leaders and the customers who have come. None of them has an answer."""
    for move in referee.moves:
        if isinstance(move, PartitionMove) and move.links == at.cuts:
            yield f"{names(move.side)} is cut off."
    leaders = [state.id for state in at.states if state.is_leader]
    if len(leaders) > 1:
        yield f"{names(leaders)} each believe that they lead."
    else:
        yield f"{leaders[0]} believes that it leads." if leaders else "No server leads."
    for visit in at.customers.all_visits():
        yield f"{visit.customer} waits at {visit.server}."
