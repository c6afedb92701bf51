"""Make a puzzle from a seed: try random starts until one has a goal of the right difficulty.

A puzzle needs exactly `MOVES` moves, and the odds of guessing it lie between `WORST_ODDS` and `BEST_ODDS`. Its goal
needs a customer whom the player must still send, so letting a clock run can never solve it.
"""

from collections import Counter
from fractions import Fraction
from typing import NamedTuple

from raft_lab.game.moves import Timer
from raft_lab.game.notation import Choice, line_of
from raft_lab.game.personal.facts import AllOf
from raft_lab.game.personal.kinds import PuzzleKind, Topic
from raft_lab.game.personal.odds import Guessing
from raft_lab.game.personal.puzzle import MOVES, PersonalPuzzle
from raft_lab.game.personal.seeded_random import SeededRandom
from raft_lab.game.position import Position
from raft_lab.game.referee import Referee
from raft_lab.sim.shop.customers import Status

WORST_ODDS = Fraction(1, 3000)
BEST_ODDS = Fraction(1, 1000)

_HISTORY_LENGTHS = range(3, 9)
_STARTS_PER_KIND = 8  # then the kind is drawn again. With fewer, the kinds that are easy to find would prevail
_STARTS_PER_SEARCHER = 60  # then its memory is freed


class Solved(NamedTuple):
    """A `puzzle` with what only the instructor may know: a `solution`, and the `odds` of guessing any."""

    puzzle: PersonalPuzzle
    solution: str
    odds: Fraction


class PuzzleMaker:
    """Makes puzzles. Later ones are found sooner, but each depends only on its own seed."""

    def __init__(self) -> None:
        self._searchers: dict[str, Guessing] = {}
        self._uses: Counter[str] = Counter()

    def make(self, topic: Topic, seed: bytes) -> Solved:
        """Return the puzzle of a `topic` that belongs to this `seed`."""
        rng = SeededRandom(seed)
        while True:
            kind = rng.choose(topic.kinds)
            for _ in range(_STARTS_PER_KIND):
                if fitting := self._try_a_start(kind, rng):
                    return rng.choose(fitting)

    def solve(self, puzzle: PersonalPuzzle) -> Solved:
        """Return a `puzzle` that was made earlier with its solution. That takes a single search."""
        searcher = self._searcher_for(puzzle.kind)
        way = searcher.goals_at(MOVES, searcher.referee.start(puzzle.prepared))[puzzle.goal.facts]
        return Solved(puzzle, line_of(way.line), way.odds)

    def _try_a_start(self, kind: PuzzleKind, rng: SeededRandom) -> list[Solved]:
        """Return the puzzles of the right difficulty that begin in one random start."""
        searcher = self._searcher_for(kind)
        prepared, start = _random_start(searcher.referee, rng)
        return [
            Solved(PersonalPuzzle(kind, prepared, AllOf(facts)), line_of(way.line), way.odds)
            for facts, way in sorted(searcher.goals_at(MOVES, start).items())
            if WORST_ODDS <= way.odds <= BEST_ODDS
        ]

    def _searcher_for(self, kind: PuzzleKind) -> Guessing:
        if self._uses[kind.name] % _STARTS_PER_SEARCHER == 0:
            self._searchers[kind.name] = Guessing(kind)
        self._uses[kind.name] += 1
        return self._searchers[kind.name]


def _random_start(referee: Referee, rng: SeededRandom) -> tuple[str, Position]:
    """Return some random moves and the position after them. A customer has come, and the logs differ."""
    while True:
        line = [Choice(Timer(rng.choose(referee.board.servers)))]  # or S1 would be the leader in most stories
        at = referee.after(referee.start(), line[0])
        for _ in range(rng.choose(_HISTORY_LENGTHS)):
            choice = Choice(rng.choose(referee.possible(at)))
            after = referee.after(at, choice)
            if after != at and _leaves_work_for_the_player(after):
                at = after
                line.append(choice)
        logs_differ = len({state.log for state in at.states}) > 1
        if logs_differ and any(at.customers.all_visits()):
            return line_of(line), at


def _leaves_work_for_the_player(at: Position) -> bool:
    """Return whether a customer has yet to come, and all others wait after their first visit."""
    diary = at.customers
    if any(visit.status is not Status.WAITING for visit in diary.all_visits()):
        return False
    return bool(diary.expected) and all(len(visits) <= 1 for visits in diary.visits.values())
