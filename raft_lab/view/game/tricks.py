"""Recognize the tricks of the first levels when the player tries them against the whole of Raft."""

from dataclasses import replace

from raft_lab.game.goals import ANY_HARM
from raft_lab.game.level import Level
from raft_lab.game.levels import LEVELS
from raft_lab.game.moves import MoveRefused, Send
from raft_lab.game.notation import Choice
from raft_lab.game.play import Play
from raft_lab.game.referee import Referee
from raft_lab.view.payload import Json

WITH_TRICKS = [level for level in LEVELS if level.is_for_visitors and level.missing_rule]
"""The levels whose tricks the player is asked to try again."""


class Tricks:
    """A checklist. A trick is stopped if the same moves would do harm without the rule of its level.

    Args:
        level: the level with all rules.

    Attributes:
        stopped: the numbers of the levels whose tricks were stopped, in any attempt.
        latest: the level whose trick the last move has added, or None.
    """

    def __init__(self, level: Level) -> None:
        self.stopped: list[int | None] = []
        self.latest: Level | None = None
        self._referees = [
            (earlier, Referee(replace(level.board, without=earlier.board.without, rules=earlier.board.rules)))
            for earlier in WITH_TRICKS
        ]

    def look_at(self, play: Play) -> None:
        """Tick the tricks that these moves try."""
        self.latest = None
        for earlier, referee in self._referees:
            if earlier.number not in self.stopped and would_harm(referee, play):
                self.stopped.append(earlier.number)
                self.latest = earlier

    def checklist(self) -> list[Json]:
        """Return each trick's level, and whether the trick was stopped."""
        return [{"level": level.number, "is_stopped": level.number in self.stopped} for level in WITH_TRICKS]

    def news(self) -> str:
        """Say which trick the last move has added, and what stopped it. Return '' if there is none."""
        if self.latest is None:
            return ""
        return f"That would work without the rule of level {self.latest.number}. {self.latest.words.remedy}"


def would_harm(referee: Referee, play: Play) -> bool:
    """Return whether the moves do harm on another board: at once, or by sending a customer where Raft allows none."""
    at = referee.start()
    try:
        for choice in referee.notation.line(play.line):
            at = referee.after(at, choice)
    except MoveRefused:
        return False
    new_sends = [move for move in referee.possible(at) if isinstance(move, Send) and move.refusal(play.position)]
    return any(map(ANY_HARM.is_met, [at, *(referee.after(at, Choice(move)) for move in new_sends)]))
