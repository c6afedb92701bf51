"""Find all goals that need exactly some number of moves, and the exact odds of reaching each by guessing.

A guesser picks each move from those that are possible, and all are equally likely. The search follows all guessers at
once, and adds up the share of them that is in each position after each move.
"""

from collections import defaultdict
from fractions import Fraction
from functools import cache
from math import lcm
from typing import NamedTuple

from raft_lab.game.moves import Join, Move, PartitionMove, Send
from raft_lab.game.notation import Choice
from raft_lab.game.personal.facts import Facts, answers_in, facts_in
from raft_lab.game.personal.kinds import PuzzleKind
from raft_lab.game.position import Interned, Position
from raft_lab.game.referee import Referee
from raft_lab.game.search import Choices
from raft_lab.raft import State
from raft_lab.sim.shop.customers import Customers


class Chance(NamedTuple):
    """The `odds` that a guesser meets a goal, and one `line` of moves that does."""

    odds: Fraction
    line: Choices


class _Crowd(NamedTuple):
    """How many `guessers` are in a position, and the `line` of the first one."""

    guessers: int
    line: Choices


class Guessing:
    """Searches the starts of one kind of puzzle. It gets faster, and larger, as it is used.

    Attributes:
        kind: that kind.
        referee: makes the moves. The starts must be positions of this referee.
    """

    def __init__(self, kind: PuzzleKind) -> None:
        self.kind = kind
        self.referee = Referee(kind.board)
        self._has_answers = cache(_has_answers)

    def goals_at(self, moves: int, start: Position) -> dict[Facts, Chance]:
        """Return the goals that need this many `moves` from `start`, and a customer whom the player must still send."""
        # The guessers split evenly at each move, whatever the number of possible moves. So the odds are exact.
        divisible_by_all = lcm(*range(1, len(self.referee.moves) + 1))
        everyone = divisible_by_all**moves
        goals_in = cache(self._goals_in)

        crowds = {start: _Crowd(everyone, ())}
        too_easy: set[Facts] = set()
        for number in range(1, moves + 1):
            following: dict[Position, _Crowd] = {}
            for at, crowd in crowds.items():
                too_easy.update(goals_in(at.servers, at.diary))
                possible = self.referee.possible(at)
                share = crowd.guessers // len(possible)
                for move in possible if number < moves else _final_moves(possible, at, start):
                    position = self.referee.after(at, Choice(move))
                    there = following.get(position) or _Crowd(0, (*crowd.line, Choice(move)))
                    following[position] = _Crowd(there.guessers + share, there.line)
            crowds = following

        winners: defaultdict[Facts, list[_Crowd]] = defaultdict(list)
        for at, crowd in crowds.items():
            for goal in goals_in(at.servers, at.diary):
                winners[goal].append(crowd)
        return {
            goal: Chance(Fraction(sum(crowd.guessers for crowd in won), everyone), won[0].line)
            for goal, won in winners.items()
            if goal not in too_easy and any(fact.needs_the_player(start) for fact in goal)
        }

    def _goals_in(self, servers: tuple[Interned[State], ...], diary: Interned[Customers]) -> list[Facts]:
        if not self._has_answers(diary):  # each goal needs one, and most positions have none
            return []
        true = dict.fromkeys(facts_in(diary.value, [server.value for server in servers]))
        return list(self.kind.goals_among(true))


def _has_answers(diary: Interned[Customers]) -> bool:
    return any(answers_in(diary.value))


def _final_moves(possible: list[Move], at: Position, start: Position) -> list[Move]:
    """Return the last moves that may meet a goal. Leaving out the others saves most of the search's time."""
    has_sent_nobody = at.diary is start.diary
    if has_sent_nobody:
        return [move for move in possible if isinstance(move, Send)]
    return [move for move in possible if not isinstance(move, PartitionMove | Join)]  # these send no messages
