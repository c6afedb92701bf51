"""Find the fewest moves that win, by trying all of them."""

from collections.abc import Iterator
from itertools import islice

from raft_lab.base.errors import RaftLabError
from raft_lab.game.goals import Goal
from raft_lab.game.level import Level, check_level
from raft_lab.game.notation import Choice, line_of
from raft_lab.game.position import Position
from raft_lab.game.referee import Referee

Choices = tuple[Choice, ...]

MAX_POSITIONS = 300_000


def reachable(referee: Referee, start: Position, within: int) -> Iterator[tuple[Position, Choices]]:
    """Yield each position that is 1 to `within` moves from `start`, nearest first, with a shortest line to it."""
    seen = {start}
    layer: list[tuple[Position, Choices]] = [(start, ())]
    for _ in range(within):
        if not layer:
            return
        previous, layer = layer, []
        for at, line in previous:
            for choice, after in referee.outcomes(at):
                if after not in seen:
                    seen.add(after)
                    layer.append((after, (*line, choice)))
                    yield layer[-1]


def shortest(
    referee: Referee, start: Position, goal: Goal, within: int, positions: int | None = None
) -> Choices | None:
    """Return a shortest line from `start` to the goal, or None if the first `positions` positions have none."""
    if goal.is_met(start):
        return ()
    candidates = islice(reachable(referee, start, within), positions)
    return next((line for at, line in candidates if goal.is_met(at)), None)


def solve(level: Level, within: int = 8) -> str | None:
    """Return a shortest line of moves that wins a level. None proves that no line of this length wins.

    Each further move takes several times as long. Levels 0 to 15 are solved within seconds. With all the tools of level
    16, the search can try four moves, but not five: it stops after 300,000 positions.

    Args:
        level: the level.
        within: the most moves to try.

    Raises:
        RaftLabError: there are too many positions. The message says up to which length no line wins.
        TypeError: `level` is not a `Level`.
        ValueError: `within` is not a whole number of at least 0.

    Example:
        >>> from raft_lab.game import LEVELS, solve
        >>> solve(LEVELS[0])
        'tear S1, timer S2, Ben to S1, Cleo to S2'
        >>> solve(LEVELS[0], within=3) is None
        True
    """
    check_level(level)
    if type(within) is not int or within < 0:
        raise ValueError(f"within must be a whole number of at least 0, not {within!r:.80}")
    referee = Referee(level.board)
    start = referee.start(level.prepared)
    if level.goal.is_met(start):
        return ""
    for count, (at, line) in enumerate(reachable(referee, start, within)):
        if level.goal.is_met(at):
            return line_of(line)
        if count == MAX_POSITIONS:
            tried = len(line) - 1
            raise RaftLabError(
                f"no line of up to {tried} moves wins. Longer lines lead to more than {MAX_POSITIONS:,} positions, so "
                f"the search has stopped. Use within={tried}, or a board with fewer tools"
            )
    return None
