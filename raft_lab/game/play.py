"""One attempt at a level: the player's moves, and a real cluster that has gone through them."""

from typing import NamedTuple

from raft_lab.game.dead_ends import settled_sale
from raft_lab.game.level import Level, check_level
from raft_lab.game.moves import Move, MoveRefused
from raft_lab.game.notation import MAX_MOVES, Choice, line_of
from raft_lab.game.position import Position
from raft_lab.game.referee import Referee
from raft_lab.sim.actions import Hold
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.shop.harms import Harm, harms
from raft_lab.sim.tape import Step


class Made(NamedTuple):
    """A move that has been made. It prints as its text.

    Attributes:
        choice: the move, and its pause.
        hops: the cluster's steps: first those of the move itself, which can be none, and then those of each hop.
        position: the position after it.
        start: the cluster's step before it.
        end: the cluster's step after it.
    """

    choice: Choice
    hops: tuple[tuple[Step, ...], ...]
    position: Position
    start: Step
    end: Step

    @property
    def steps(self) -> list[Step]:
        """All steps of the move, in order."""
        return [step for hop in self.hops for step in hop]

    def __repr__(self) -> str:
        return str(self.choice)


class Play:
    """A level that is being played. Moves are text, such as "tear S1", "timer S2", "Ben to S1" or "join".

    `possible` lists the moves that can be made now, and `help(raft_lab.game.moves)` explains all of them.
    An attempt can have up to 500 moves.

    Args:
        level: the level.
        line: the first moves, separated by commas.

    Attributes:
        level: the level.
        cluster: a real cluster that follows the moves. `cluster.lab()` shows every step.
        referee: knows the rules of the game.
        prepared: the moves that were made before the player began.
        made: the player's moves, in order.

    Raises:
        MoveRefused: a move of `line`, or a prepared move of the level, is not possible.
        TypeError: `level` is not a `Level`.

    Example:
        >>> from raft_lab.game import LEVELS, Play
        >>> play = Play(LEVELS[3], "tear S2, Ben to S1")
        >>> print(play.cluster.world.customers)
        Ben at S1, buy 14: ticket for seat 14
        >>> play.possible
        [tear S1, tear S3, join, timer S1, timer S2, timer S3, Cleo to S1]
    """

    def __init__(self, level: Level, line: str = "") -> None:
        check_level(level)
        self.level = level
        self.referee = Referee(level.board)
        self.cluster = Cluster.at(self.referee.opening)
        for message in self.referee.opening.network:
            self.cluster.perform(Hold(message))
        self._first_step = self.cluster.now
        self.prepared: list[Made] = []
        self.made: list[Made] = []
        self._opening = self.referee.before_preparing(level.prepared)
        for choice in self.referee.notation.line(level.prepared):
            try:
                self.prepared.append(self._carry_out(choice))
            except MoveRefused as refusal:
                raise MoveRefused(f"The level's prepared move '{choice}' is not possible. {refusal}") from None
        for number, choice in enumerate(self.referee.notation.line(line), start=1):
            try:
                self.make(str(choice))
            except MoveRefused as refusal:
                raise MoveRefused(f"Move {number}, '{choice}', is not possible. {refusal}") from None

    def __repr__(self) -> str:
        return f"<Play, {'won' if self.won else 'not won'}: {self.line or 'no moves yet'}>"

    @property
    def position(self) -> Position:
        """The position now, as the referee knows it."""
        so_far = self.made or self.prepared
        return so_far[-1].position if so_far else self._opening

    @property
    def step(self) -> Step:
        """The step of `cluster` at which the last move ends."""
        so_far = self.made or self.prepared
        return so_far[-1].end if so_far else self._first_step

    @property
    def line(self) -> str:
        """The player's moves as one text, which `Play` reads again."""
        return line_of(made.choice for made in self.made)

    @property
    def possible(self) -> list[Move]:
        """The moves that can be made now. Each prints as its text."""
        return [] if self.won else self.referee.possible(self.position)

    @property
    def won(self) -> bool:
        """Whether the goal is met."""
        return self.level.goal.is_met(self.position)

    @property
    def harms(self) -> list[Harm]:
        """How customers have been cheated so far."""
        return harms(self.step.world)

    @property
    def obstacle(self) -> str:
        """Why this attempt cannot be won any more, if there is an obvious reason. '' does not mean that it can."""
        level, at = self.level, self.position
        return settled_sale(level.board, level.goal, at) or level.goal.obstacle(at)

    def make(self, move: str | Move | Choice) -> Made:
        """Make a move, and let its messages travel.

        Args:
            move: its text, one of `possible`, or the move of an `Advice`.

        Raises:
            MoveRefused: it is not possible now.
        """
        choice = self.referee.notation.choice(str(move) if isinstance(move, Move | Choice) else move)
        if self.won:
            raise MoveRefused("You have already won.")
        if len(self.made) == MAX_MOVES:
            raise MoveRefused(f"An attempt has at most {MAX_MOVES} moves. Start again, or undo some.")
        self.made.append(self._carry_out(choice))
        return self.made[-1]

    def pause(self, hops: int) -> Made:
        """Make the last move again, but stop its messages early. The next move comes before they arrive.

        Args:
            hops: how often messages arrive before the pause. With 0, the first ones are still in flight.

        Raises:
            MoveRefused: there is no move or no pause left, or no message is in flight after these hops.
        """
        if not self.made:
            raise MoveRefused("There is no move to pause yet.")
        last = self.made.pop()
        try:
            return self.make(str(Choice(last.choice.move, hops)))
        except MoveRefused:
            self.made.append(last)
            raise

    def undo(self) -> None:
        """Take back the last move, if there is one."""
        del self.made[-1:]
        self.cluster.goto(self.step)

    def start_again(self) -> None:
        """Take back all moves."""
        self.made.clear()
        self.cluster.goto(self.step)

    def _carry_out(self, choice: Choice) -> Made:
        """Let the referee make a move, and repeat its actions on the cluster."""
        turn = self.referee.turn(self.position, choice)
        with self.cluster.as_one_change():
            self.cluster.goto(self.step)  # a lab may have moved it
            hops = tuple(tuple(map(self.cluster.perform, hop)) for hop in turn.record)
        return Made(choice, hops, turn.position(), self.step, self.cluster.now)


def check_play(play: object) -> None:
    """Raise a `TypeError` unless this is a `Play`."""
    if not isinstance(play, Play):
        raise TypeError(f"give an attempt, such as Play(LEVELS[3], 'tear S2'), not {play!r:.80}")
