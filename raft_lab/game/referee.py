"""The rules of the game: which moves are possible in a position, and where each of them leads."""

from collections.abc import Iterator
from itertools import count

from raft_lab.game.board import Board
from raft_lab.game.moves import Move, MoveRefused, moves_of
from raft_lab.game.notation import Choice, Notation
from raft_lab.game.position import Position
from raft_lab.game.steps import Steps
from raft_lab.game.turn import Turn


class Referee:
    """Makes moves on one board. It remembers every step of a server, so it gets faster, and larger, as it is used.

    Attributes:
        board: the servers, the customers and the tools.
        opening: the world before any move. If it has messages, they are stuck at a tear.
        moves: every move of the board.
        notation: reads these moves from text.
    """

    def __init__(self, board: Board) -> None:
        self.board = board
        self.opening = board.opening().world
        self.moves = moves_of(board)
        self.notation = Notation(self.moves)
        self._steps = Steps(self.opening.behaviour)

    def start(self, prepared: str = "") -> Position:
        """Return the position in which the player begins, after the `prepared` moves.

        Raises:
            MoveRefused: one of these moves is not possible.
        """
        at = self.before_preparing(prepared)
        for choice in self.notation.line(prepared):
            at = self.after(at, choice)
        return at

    def before_preparing(self, prepared: str) -> Position:
        """Return the opening, with extra pauses for the `prepared` moves, so that the player keeps all of theirs."""
        intern = self._steps.intern
        extra_pauses = sum(choice.pause is not None for choice in self.notation.line(prepared))
        servers = tuple(intern(self.opening.servers[name]) for name in self.board.servers)
        diary, stuck = intern(self.opening.customers), tuple(map(intern, self.opening.network))
        return Position(servers, diary, self.opening.cuts, stuck=stuck, pauses_left=self.board.pauses + extra_pauses)

    def possible(self, at: Position) -> list[Move]:
        """Return the moves that can be made in a position."""
        return [move for move in self.moves if move.refusal(at) is None]

    def outcomes(self, at: Position) -> Iterator[tuple[Choice, Position]]:
        """Yield everything that the player can do in a position, pauses included, and the position after it."""
        for move in self.possible(at):
            turn = self._begin(at, move, is_recorded=False)
            for hops in count():
                if turn.is_settled:
                    break
                if at.pauses_left and turn.has_messages:
                    yield Choice(move, hops), turn.position()
                turn.hop()
            yield Choice(move), turn.position()

    def after(self, at: Position, choice: Choice) -> Position:
        """Return the position after a move. Raise `MoveRefused` if it is not possible."""
        return self.turn(at, choice, is_recorded=False).position()

    def turn(self, at: Position, choice: Choice, is_recorded: bool = True) -> Turn:
        """Make a move, and return the finished turn. Raise `MoveRefused` if the move is not possible."""
        if refusal := choice.move.refusal(at):
            raise MoveRefused(refusal)
        if choice.pause is not None and not at.pauses_left:
            raise MoveRefused("You have no pause left." if self.board.pauses else "There are no pauses here.")
        turn = self._begin(at, choice.move, is_recorded)
        hops = 0
        while not turn.is_settled and hops != choice.pause:
            turn.hop()
            hops += 1
        if choice.pause is not None and not turn.has_messages:
            raise MoveRefused(f"'{choice}' comes too late: no message is in flight then.")
        return turn

    def _begin(self, at: Position, move: Move, is_recorded: bool) -> Turn:
        turn = Turn(self._steps, at, "late" in self.board.tools, is_recorded)
        move.begin(turn)
        return turn
