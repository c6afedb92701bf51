"""The cell of a quiz's puzzle. It records the student's moves in its output, where the grader finds them."""

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.course.copies.notebook_files import saved_text
from raft_lab.course.exercises.record import Record, records_in
from raft_lab.course.exercises.record_keeper import RecordKeeper
from raft_lab.course.progress import folder
from raft_lab.course.quiz.codes import PuzzleCode, codes_in, task_name, title_of
from raft_lab.course.quiz.lines import in_standard_form, make_until_won
from raft_lab.game.level import Level
from raft_lab.game.moves import MoveRefused
from raft_lab.game.personal.facts import AllOf, instruction
from raft_lab.game.personal.puzzle import MOVES
from raft_lab.game.play import Play
from raft_lab.view.game.session import GameSession
from raft_lab.view.game.widget import Game

_SOLVED = "✓ Solved. Save the notebook to keep your solution."
_WAS_SOLVED = "✓ Your earlier solution still counts."
_TOO_LONG = f"This does not count yet: only {MOVES} moves are allowed. Start again, and find a shorter way."
_NO_MOVES_LEFT = f"Not solved, and your {MOVES} moves are used up. Take some back, or start again."
_RULE = f"Reach the goal in at most {MOVES} moves. Going back is free."
_DAMAGED = "this puzzle's code was changed. Undo the change with Ctrl+Z, or ask for your sheet again"

_solutions: dict[PuzzleCode, str] = {}  # running a cell again clears its output, which may not have been saved


def quiz_puzzle(*, code: str, moves: str = "") -> Game:
    """Play one puzzle of a quiz that your instructor has handed out. Save the notebook to keep your moves.

    Once you have solved the puzzle, your solution counts, even if you play on or run the cell again. After a restart of
    the kernel, Jupyter takes it from the saved notebook. Other editors do not, so check that it still says “Solved”.

    Args:
        code: the puzzle, as it is on your sheet. Do not change it.
        moves: moves to begin with, separated by commas. They count like moves in the picture. If one of them is not
            possible, the game says so.

    Raises:
        RaftLabError: the code is damaged.
    """
    try:
        (found,) = codes_in(str(code))
        puzzle = found.puzzle()
        level = puzzle.level(title_of(found.place))
    except (ValueError, MoveRefused):
        raise RaftLabError(_DAMAGED) from None
    return _QuizGame(found, puzzle.goal, level, moves)


class _QuizGame(RecordKeeper, Game):
    """A game that records its solution, or else its latest attempt."""

    def __init__(self, code: PuzzleCode, goal: AllOf, level: Level, moves: str) -> None:
        self._code = code
        self._goal = goal
        self._solution = _earlier_solution(code, level)
        typed, refusal = _tried(in_standard_form(moves), level)  # an error would leave the cell without its record
        super().__init__(GameSession(level, typed.line if typed.made and not refusal else self._solution))
        self._judge(self.play)
        if refusal:
            self.note = f"The moves in the cell were not made. {refusal} {self.note}"
        if folder.beside_the_notebooks():  # outside of a notebook, there is no output
            self._add_invisible_output()
        self.on_change(self._record)

    def _judge(self, play: Play) -> None:
        """Keep the moves if they solve the puzzle, and tell the student what counts."""
        if _counts(play):
            self._solution = _solutions[self._code] = play.line
            self.note = _SOLVED
        elif self._solution:
            self.note = _WAS_SOLVED
        elif play.won:
            self.note = _TOO_LONG
        elif len(play.made) >= MOVES:
            self.note = _NO_MOVES_LEFT
        elif play.made:  # the picture may already show a cheated customer, although the goal asks for more
            self.note = f"Still to do: {instruction(self._goal.missing(play.position))}"
        else:
            self.note = _RULE

    def _record(self, play: Play) -> None:
        self._judge(play)
        self._update_invisible_output()
        self._redraw()

    def _record_html(self) -> str:
        line = self._solution or self.play.line
        return Record(task_name(self._code.place), repr(line)).html() if line else ""


def _counts(play: Play) -> bool:
    return play.won and len(play.made) <= MOVES


def _tried(line: str, level: Level) -> tuple[Play, str]:
    """Return an attempt with a line of moves, and why they could not all be made, or ''."""
    play = Play(level)
    try:
        make_until_won(play, play.referee.notation.line(line or ""))
    except MoveRefused as refusal:
        return play, str(refusal)
    return play, ""


def _earlier_solution(code: PuzzleCode, level: Level) -> str:
    """Return the solution that this kernel has seen, or one in the notebook as it was last saved, or ''."""
    if code in _solutions:
        return _solutions[code]
    for record in _saved_records():  # a copy of the cell has a record of its own
        if record.task == task_name(code.place):
            play, _ = _tried(record.line, level)
            if _counts(play):
                return play.line
    return ""


def _saved_records() -> tuple[Record, ...]:
    notebook = folder.running_notebook()
    try:
        return records_in(saved_text(notebook)) if notebook else ()
    except (OSError, Unreadable):
        return ()
