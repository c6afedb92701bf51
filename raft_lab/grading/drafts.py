"""Find out whether a student has begun an exercise, or handed in the draft unchanged."""

import re
from functools import cache
from pathlib import Path

from raft_lab.grading.assign import BEGIN, split
from raft_lab.grading.register import GRADED, called
from raft_lab.grading.submission import Notebook, notebook


def begun(task: str, handed_in: Notebook) -> bool:
    """Return False if the notebook has the draft, and no cell of the student's own that could be an answer."""
    name, defines = called(task), GRADED[task].defines
    _, drafts, all_given = given(task)
    codes = {_code(cell.source) for cell in handed_in.cells}
    own = re.sub(rf"\b{name}\.check\({defines}\b", "", "\n".join(codes - all_given))
    return not codes & drafts or re.search(rf"\b({name}|{defines})\b", own) is not None


@cache
def given(task: str) -> tuple[str, set[str], set[str]]:
    """Return the answer's cell, the code of its draft in the lesson and from nbgrader, and that of all cells."""
    package = Path(__file__).parents[1]
    folder = next(place for place in (package / "_lessons", package.parent / "lessons") if place.is_dir())
    cells = notebook(folder / f"{GRADED[task].lesson}.ipynb").cells
    draft = next(one.source for one in cells if GRADED[task].cell in one.names)
    before, _, after = split(draft)
    released = [*before, before[-1].replace(BEGIN, "raise NotImplementedError()"), *after]
    drafts = {_code(draft), _code("\n".join(released))}
    return draft, drafts, {_code(one.source) for one in cells} | drafts


def _code(source: str) -> str:
    """Return a cell without comments, blank lines and imports from this package."""
    return "\n".join(re.findall(r"^(?![ \t]*(?:#|from raft_lab|$)).*\S", source, re.MULTILINE))
