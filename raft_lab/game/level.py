"""A level: a board, a goal, the fewest moves that reach it, and its words."""

from raft_lab.base.values import Value
from raft_lab.game.board import Board
from raft_lab.game.goals import Goal
from raft_lab.raft.rules import Rule, rule


class Words(Value):
    """What the game says about a level.

    Attributes:
        title: a few words that give no solution away.
        flaw: what these servers do wrong, for a player who has never heard of Raft.
        start: what has happened before the player begins, or ''.
        hints: help on request, the smallest first.
        moral: what a win shows, in one or two sentences.
        remedy: what servers with the missing rule do instead.
    """

    title: str
    flaw: str = ""
    start: str = ""
    hints: tuple[str, ...] = ()
    moral: str = ""
    remedy: str = ""


class Level(Value, repr=False):
    """One puzzle of the game. `LEVELS` has ours.

    Attributes:
        board: the servers, the customers and the tools.
        goal: what wins.
        words: what the game says about it.
        par: the fewest moves that win, or None if the level cannot be won.
        solution: such moves, or '' if they are secret.
        prepared: the moves that are made before the player begins. They do not count.
        number: its place in `LEVELS`, or None.
        lesson: the number of the lesson that teaches its rule, or None.
        is_for_visitors: whether it can be played without any lesson.

    Example:
        >>> from raft_lab.game import LEVELS
        >>> LEVELS[3]
        <Level 3, without the rule "election restriction": Sell seat 14 to both Ben and Cleo. Par 5>
    """

    board: Board
    goal: Goal
    words: Words
    par: int | None = None
    solution: str = ""
    prepared: str = ""
    number: int | None = None
    lesson: int | None = None
    is_for_visitors: bool = False

    @property
    def missing_rule(self) -> Rule | None:
        """The rule of Raft that is off. It is None for the whole of Raft, and for servers that are not Raft at all."""
        return rule(self.board.without[0]) if self.board.without else None

    def __repr__(self) -> str:
        name = "Level" if self.number is None else f"Level {self.number}"
        missing = f', without the rule "{self.missing_rule.name}"' if self.missing_rule else ""
        par = "" if self.par is None else f" Par {self.par}"
        return f"<{name}{missing}: {self.goal.text}{par}>"
