"""Find the rules that have stopped a reader's moves, by making the same moves without each of them."""

from collections.abc import Iterable
from dataclasses import replace

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names
from raft_lab.course.safety.changes import RaftChange
from raft_lab.game.board import Board
from raft_lab.game.play import Play
from raft_lab.game.referee import Referee
from raft_lab.game.search import shortest
from raft_lab.sim.switches.names import needed_by
from raft_lab.view.game.tricks import would_harm

_MAX_RULES = 2  # if many rules stop some moves, none of them is the reason
_MOVES_TO_LOOK_AHEAD = 2


def what_has_stopped(play: Play, flaws: Iterable[RaftChange]) -> str:
    """Say which rule has stopped these moves. Return "" unless they do harm with one further flaw, and only then."""
    rules: dict[str, None] = {}
    for flaw in flaws:
        if (board := _with_flaw(play.level.board, flaw)) and would_harm(Referee(board), play):
            rules[f"“{flaw.rule}”"] = None
    if not 0 < len(rules) <= _MAX_RULES:
        return ""
    if shortest(play.referee, play.position, play.level.goal, _MOVES_TO_LOOK_AHEAD) is not None:
        return ""  # the reader is close to a harm, perhaps by another trick
    return f"This attempt is stopped by {names(list(rules))}. If you undo some moves, others may still work."


def _with_flaw(board: Board, flaw: RaftChange) -> Board | None:
    """Return a board that differs only in this flaw, or None if there is no such board."""
    if flaw.name in board.without or not set(needed_by(flaw.name)) <= set(board.rules):
        return None
    try:
        return replace(board, without=(*board.without, flaw.name))
    except RaftLabError:  # both changes replace the same method
        return None
