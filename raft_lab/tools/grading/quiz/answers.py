"""Find the codes and the moves in a notebook that was handed in. Its cells are read as text, and never run."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from raft_lab.course.quiz.codes import PLACES, PuzzleCode, codes_in, task_name
from raft_lab.course.quiz.lines import in_standard_form, moves_mentioned
from raft_lab.game.personal.puzzle import MOVES
from raft_lab.tools.grading.quiz.sheets import without_introduction
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook

_QUOTES = "\"'“”„‘’"  # editors on phones turn straight quotes into curly ones
_COMMENT = re.compile(r"#.*")
_END_OF_THE_CALL = rf"[{_QUOTES}\]],?\s{{0,20}}\)|^ {{0,20}}\)|\Z"  # other brackets may number the moves
_TYPED = re.compile(
    rf"\bmoves\s*=(?P<moves>.*?)(?=\b(?:code|moves)\s*=|{_END_OF_THE_CALL})", re.DOTALL | re.MULTILINE | re.IGNORECASE
)
_NOT_PART_OF_A_MOVE = re.compile(rf"[{_QUOTES}()\[\]]")


class PuzzleAnswer(NamedTuple):
    """What one notebook has for one puzzle.

    Attributes:
        notebook: that notebook.
        codes: the codes in its cells. An unchanged sheet has one.
        lines: the different lines of moves: those that the game has recorded, and then those that were typed.
    """

    notebook: Notebook
    codes: list[PuzzleCode]
    lines: list[str]


def answer_in(notebook: Notebook, place: int) -> PuzzleAnswer | None:
    """Return what a notebook has for the puzzle with this number, or None if it has no trace of it."""
    task = task_name(place)
    cells = [cell for cell in notebook.cells if _codes_of(cell, place) or _has_lost_its_code(cell, task)]
    recorded = [record.line for cell in notebook.cells for record in cell.records if record.task == task]
    if not cells and not recorded:
        return None
    codes = [code for cell in cells for code in _codes_of(cell, place)]
    lines = [*recorded, *(line for cell in cells for line in _typed_in(cell.source))]
    return PuzzleAnswer(notebook, list(dict.fromkeys(codes)), list(dict.fromkeys(filter(None, lines))))


def stray_moves(notebook: Notebook) -> Iterator[str]:
    """Yield the moves of each cell that has nearly a whole line of them anywhere but after a puzzle's `moves=`."""
    for cell in notebook.cells:
        mentioned = moves_mentioned(without_introduction(cell.source))
        is_a_puzzle = any(_codes_of(cell, place) or task_name(place) in cell.names for place in PLACES)
        typed = moves_mentioned(", ".join(_typed_in(cell.source))) if is_a_puzzle else []
        if len(mentioned) - len(typed) >= MOVES - 1:  # one move may be misspelled
            yield ", ".join(mentioned)


def _codes_of(cell: Cell, place: int) -> list[PuzzleCode]:
    return [code for code in codes_in(cell.source) if code.place == place]


def _has_lost_its_code(cell: Cell, task: str) -> bool:
    return task in cell.names and not codes_in(cell.source)


def _typed_in(source: str) -> Iterator[str]:
    """Yield what follows `moves=` in a cell. A student who cannot run the cell may well get its quotes wrong."""
    for found in _TYPED.finditer(_COMMENT.sub("", source)):
        text = _NOT_PART_OF_A_MOVE.sub("", found["moves"]).replace("\\n", "\n").strip(", \t\r\n")
        printable = text.encode(errors="replace").decode()  # a report cannot contain half of a surrogate pair
        yield in_standard_form(printable)
