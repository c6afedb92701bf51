"""Make the mark of a written answer. It has the text, and no points until the instructor gives some."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import replace
from pathlib import Path

from raft_lab.base.files import Unreadable
from raft_lab.tools.grading.plain_text import without_accidental_markup
from raft_lab.tools.grading.results import BY_HAND, Mark, Result
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of
from raft_lab.tools.grading.written.questions import POINTS

_NOT_READ_YET = "Your instructor has not yet given points for this answer."
_NO_ANSWER = "The notebook has no text below this question."
_NO_QUESTION = "The files do not have this question. It is read only from the .ipynb file that was handed out."


def with_written_marks(result: Result, hand_in: Submission, questions: Mapping[str, str]) -> Result:
    """Return the result of a hand-in with a mark for each of the written `questions`, which are given by name."""
    marks = (_mark_of(hand_in, name, question) for name, question in questions.items())
    return replace(result, marks=(*result.marks, *marks))


def is_asked_in(notebook: Path, name: str, question: str) -> bool:
    """Return whether the grader finds this question, in these words, in the file of a notebook."""
    try:
        cells = code_cells(notebook.name, notebook.read_bytes())
    except Unreadable:
        return False
    return any(without_accidental_markup(question) in text for text in _texts_for(name, cells))


def _texts_for(name: str, cells: Iterable[Cell]) -> list[str]:
    """Return what a notebook has for the question with this name. `code_cells` has wrapped it in a comment."""
    ours = (cell for cell in cells if cell.names == (answer_cell_of(name), "text"))
    return [json.loads(cell.source.removeprefix("# ")) for cell in ours]


def _mark_of(hand_in: Submission, name: str, question: str) -> Mark:
    mark = Mark(name, 0.0, POINTS, passed=False, summary=_NO_ANSWER, layer=BY_HAND, situation=question, started=False)
    as_asked = without_accidental_markup(question)
    found = [
        (text.replace(as_asked, "").strip(), file.name)
        for file in hand_in.notebooks
        for text in _texts_for(name, file.cells)
    ]
    answers = {text: file for text, file in found if text}
    if answers:
        labelled = [f"[In {file}:]\n{text}" for text, file in answers.items()]
        text = "\n\n".join(labelled if len(answers) > 1 else answers)
        return replace(mark, summary=_NOT_READ_YET, source=text, notebook=", ".join(answers.values()), started=True)
    if found:
        return replace(mark, notebook=found[0][1])
    has_other_answers = any(file.cells for file in hand_in.notebooks)  # unreadable files are reported as such
    return replace(mark, summary=_NO_QUESTION, shown=_NO_QUESTION if has_other_answers else "")
