"""The last hint: a good next move, wherever the player has got to."""

from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.game.notation import MAX_MOVES, Choice
from raft_lab.game.play import Play, check_play
from raft_lab.game.search import shortest

POSITIONS_FOR_ADVICE = 8_000
"""How far the search for advice goes. The player waits for it, so it should take less than a second."""


class Advice(NamedTuple):
    """A way to win.

    Attributes:
        undo: how many moves to take back first. The attempt may be winnable without that, by a way that was not found.
        move: the move to make then.
        moves_left: how many moves this way needs, `move` included.
    """

    undo: int
    move: Choice
    moves_left: int


def advise(play: Play) -> Advice | None:
    """Return the next move of a way to win. Return None if the level is won, cannot be won, or has a secret solution.

    If the player follows each advice, the ways get shorter, so the level is won.

    Raises:
        RaftLabError: the level's own solution does not win it.
    """
    check_play(play)
    level = play.level
    if play.won or not level.solution:
        return None
    known = _along_the_solution(play)
    if known.undo == 0 or play.obstacle:
        return known
    within = min(len(play.referee.notation.line(level.solution)), MAX_MOVES - len(play.made))
    line = shortest(play.referee, play.position, level.goal, within, POSITIONS_FOR_ADVICE)
    return known if line is None else Advice(0, line[0], len(line))


def _along_the_solution(play: Play) -> Advice:
    """Return the advice to go back to the latest position that the level's own solution passes, too."""
    referee = play.referee
    solution = referee.notation.line(play.level.solution)
    at = referee.start(play.level.prepared)
    ahead = {}
    for number, choice in enumerate(solution):
        ahead[at] = solution[number:]
        at = referee.after(at, choice)
    if not play.level.goal.is_met(at):
        raise RaftLabError(f"there is no advice, because the level's solution does not win: {play.level.solution}")
    for kept in range(len(play.made), 0, -1):
        rest = ahead.get(play.made[kept - 1].position)
        if rest and kept + len(rest) <= MAX_MOVES:
            return Advice(len(play.made) - kept, rest[0], len(rest))
    return Advice(len(play.made), solution[0], len(solution))
