"""A level: a board, a goal, the fewest moves that reach it, and its words."""

from raft_lab.base.values import Value
from raft_lab.game.board import Board
from raft_lab.game.goals import Cheat, Goal
from raft_lab.raft.rules import Rule
from raft_lab.sim.switches.names import switch_named, title_of


class Words(Value):
    """What the game says about a level.

    Attributes:
        title: a few words that give no solution away.
        flaw: what these servers do wrong, for a player who has never heard of Raft.
        start: what has happened before the player begins, or ''.
        hints: help on request, the smallest first.
        moral: what a win shows, in one or two sentences.
        remedy: what servers with the missing rule do instead.

    Example:
        >>> from raft_lab.game import LEVELS, Level, Words
        >>> words = Words("A quiet night", hints=("Which server could miss a sale?",))
        >>> Level(LEVELS[3].board, LEVELS[3].goal, words).words.title
        'A quiet night'
    """

    title: str
    flaw: str = ""
    start: str = ""
    hints: tuple[str, ...] = ()
    moral: str = ""
    remedy: str = ""


_FIELDS: tuple[tuple[str, type, str], ...] = (
    ("board", Board, "Board(without=('The election restriction',))"),
    ("goal", Goal, "TWO_TICKETS from raft_lab.game.goals"),
    ("words", Words, "Words('My title') from raft_lab.game.level"),
    ("solution", str, "'tear S1, Ben to S1'"),
    ("prepared", str, "'tear S1, Ben to S1'"),
)
"""The name, the type and an example of each field that a level checks."""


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

    Raises:
        ValueError: a field has the wrong type, `par` is negative, or the goal needs a customer who is not on the board.

    Example:
        >>> from raft_lab.game import LEVELS
        >>> LEVELS[3]
        <Level 3, without "The election restriction: comparing logs": Sell seat 14 to both Ben and Cleo. Par 5>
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

    def __post_init__(self) -> None:
        for name, kind, example in _FIELDS:
            if not isinstance(value := getattr(self, name), kind):
                raise ValueError(f"a level's {name} must be something like {example}, not {value!r:.80}")
        if self.par is not None and (type(self.par) is not int or self.par < 0):
            raise ValueError(f"a level's par must be a number of moves, such as 5, or None, not {self.par!r:.80}")
        on_the_board = [order.customer for order in self.board.customers]
        for name in self.goal.needs if isinstance(self.goal, Cheat) else ():
            if name not in on_the_board:
                raise ValueError(f"the goal {self.goal.text!r} needs {name}, who is not among the board's customers")

    @property
    def missing_rule(self) -> Rule | None:
        """The rule of Raft that is off. It is None for the whole of Raft, and for servers that are not Raft at all."""
        return switch_named(self.board.without[0]) if self.board.without else None

    def __repr__(self) -> str:
        name = "Level" if self.number is None else f"Level {self.number}"
        missing = f', without "{title_of(self.missing_rule.name)}"' if self.missing_rule else ""
        par = "" if self.par is None else f" Par {self.par}"
        return f"<{name}{missing}: {self.goal.text}{par}>"


def check_level(level: object) -> None:
    """Raise a `TypeError` unless this is a `Level`."""
    if not isinstance(level, Level):
        raise TypeError(f"give a level, such as LEVELS[3], not {level!r:.80}")
