"""Find out whether a student has begun an exercise, or handed in the draft unchanged."""

import re
from functools import cache
from pathlib import Path
from typing import NamedTuple

from raft_lab.grading.assign import BEGIN, split
from raft_lab.grading.notebooks import Notebook, read_notebook
from raft_lab.grading.register import GRADED, called


class HandedOut(NamedTuple):
    """What students get for an exercise.

    Attributes:
        answer_cell: the answer's cell with its draft, as it is in the lesson.
        drafts: the bare code of that cell, from the lesson and as nbgrader releases it.
        cells: the bare code of all cells of the lesson, including the drafts.
    """

    answer_cell: str
    drafts: set[str]
    cells: set[str]


def begun(task: str, notebook: Notebook) -> bool:
    """Return whether the student has changed the draft, or has added a cell that could be an answer."""
    original = handed_out(task)
    cells = {_bare_code(cell.source) for cell in notebook.cells}
    if cells.isdisjoint(original.drafts):  # the draft was changed or deleted
        return True
    exercise = called(task)  # such as REQUEST_VOTE
    answer = GRADED[task].defines  # such as Mine
    own_code = "\n".join(cells - original.cells)
    own_code = re.sub(rf"\b{exercise}\.check\({answer}\b", "", own_code)  # checking the draft again is no answer
    return re.search(rf"\b({exercise}|{answer})\b", own_code) is not None


@cache
def handed_out(task: str) -> HandedOut:
    """Read an exercise's draft from its lesson."""
    cells = read_notebook(_lessons_folder() / f"{GRADED[task].lesson}.ipynb").cells
    answer_cell = next(cell.source for cell in cells if GRADED[task].cell in cell.names)
    before, _, after = split(answer_cell)
    placeholder = before[-1].replace(BEGIN, "raise NotImplementedError()")  # indented like the mark
    from_nbgrader = [*before, placeholder, *after]
    drafts = {_bare_code(answer_cell), _bare_code("\n".join(from_nbgrader))}
    return HandedOut(answer_cell, drafts, {_bare_code(cell.source) for cell in cells} | drafts)


def _lessons_folder() -> Path:
    package = Path(__file__).parents[1]
    installed = package / "_lessons"
    return installed if installed.is_dir() else package.parent / "lessons"


def _bare_code(source: str) -> str:
    """Return a cell without comments, blank lines and imports from this package."""
    lines = (line.rstrip() for line in source.split("\n"))
    return "\n".join(line for line in lines if line and not line.lstrip(" \t").startswith(("#", "from raft_lab")))
