"""Make the mark of a written answer. It has the text, and no points until the instructor gives some.

These points belong to one text of one student. So they stay when the notebook is handed in again, and never pass to
another text. A text lacks the pictures, and the end of a very long answer. So it then ends with a hash of the whole.
"""

import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple, Self

from raft_lab.base.files import Unreadable
from raft_lab.base.words import in_points
from raft_lab.tools.grading.plain_text import without_accidental_markup
from raft_lab.tools.grading.result_keys import hash_of
from raft_lab.tools.grading.results import BY_HAND, NOT_READ_YET, Mark
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of
from raft_lab.tools.grading.written.wording import VERSION, own_words

UNMARKED_VERSION = "The answer was marked, but another version of it has no points yet."
_NO_ANSWER = "The notebook has no text below this question."
_NO_QUESTION = "The files do not have this question. It is read only from the .ipynb file that was handed out."


class AnswerId(NamedTuple):
    """Identifies a written answer. Saved tables contain it, so the hashes must never change.

    Attributes:
        of_sender: a hash of the question's name, and of who handed the answer in.
        of_text: a hash of the question's name, and of the answer's words.
    """

    of_sender: str
    of_text: str

    @classmethod
    def of(cls, question: str, sender: str, text: str) -> Self:
        """Return the id of this answer."""
        return cls(hash_of(question, sender)[:8], hash_of(question, " ".join(text.split()))[:8])

    @property
    def in_table(self) -> str:
        """The id as the table has it. With letters, no spreadsheet takes it for a number."""
        return f"w{self.of_sender}x{self.of_text}"


class Given(NamedTuple):
    """What the instructor has given for an answer: its points before any late penalty, and a comment."""

    points: float
    comment: str = ""


def written_mark(
    hand_in: Submission,
    sender: str,
    name: str,
    question: str,
    max_points: float,
    given: Mapping[AnswerId, Given],
    wording: Sequence[str],
    old_ids: Collection[AnswerId],
) -> Mark:
    """Return a hand-in's mark for a written question, before any late penalty.

    Args:
        hand_in: the files.
        sender: the student or group that handed them in, as named in the table.
        name: the name of the question.
        question: its text.
        max_points: what it is worth.
        given: the instructor's points for all answers.
        wording: the lines that the instructor has written into the question's cells.
        old_ids: see `text_in`.
    """
    text = text_in(hand_in, sender, name, question, old_ids)
    mark = replace(_unread_mark(hand_in, name, question), max_points=max_points, source=text)
    if not mark.started:
        return mark
    answer = AnswerId.of(name, sender, mark.source)
    if answer not in given and not own_words(mark.source, wording):
        return replace(mark, summary=_NO_ANSWER, source="", started=False)
    if answer not in given:
        has_changed = any(other.of_sender == answer.of_sender for other in given)
        return replace(mark, shown=UNMARKED_VERSION if has_changed else "")
    points, comment = given[answer]
    summary = f"Your instructor gives {in_points(points)}" + (f": {comment}" if comment else ".")
    return replace(mark, points=points, passed=points == max_points, summary=summary)


def text_in(hand_in: Submission, sender: str, name: str, question: str, old_ids: Collection[AnswerId]) -> str:
    """Return the text from which an answer's id is made, or ''. The `old_ids` were made without a hash of the whole."""
    mark = _unread_mark(hand_in, name, question)
    whole = as_written_in(hand_in, mark)
    if whole == mark.source or AnswerId.of(name, sender, mark.source) in old_ids:
        return mark.source
    return mark.source + VERSION.format(hash_of(ascii(whole.split()))[:8])


def is_asked_in(notebook: Path, name: str, question: str) -> bool:
    """Return whether the grader finds this question, in these words, in the file of a notebook."""
    try:
        cells = code_cells(notebook.name, notebook.read_bytes())
    except Unreadable:
        return False
    return any(without_accidental_markup(question) in text for text, _ in _versions_in(cells, name))


def as_written_in(hand_in: Submission, mark: Mark) -> str:
    """Return the answer that a mark is about, in full and with its pictures."""
    found = [(whole, file.name) for file in hand_in.notebooks for _, whole in _versions_in(file.cells, mark.exercise)]
    return _joined(_answers_among(found, mark.situation))


def _versions_in(cells: Iterable[Cell], name: str) -> list[tuple[str, str]]:
    """Return what a notebook has for a question: as text, which `code_cells` has put in a comment, and as written."""
    answers = (cell for cell in cells if cell.names == (answer_cell_of(name), "text"))
    return [(json.loads(cell.source.removeprefix("# ")), cell.as_written) for cell in answers]


def _answers_among(found: Iterable[tuple[str, str]], question: str) -> dict[str, str]:
    """Return the file of each different answer. `found` has the texts with the question, and their files."""
    as_asked = without_accidental_markup(question)
    return {answer: file for text, file in found if (answer := text.replace(as_asked, "").strip())}


def _joined(answers: Mapping[str, str]) -> str:
    labelled = [f"[In {file}:]\n{text}" for text, file in answers.items()]
    return "\n\n".join(labelled if len(answers) > 1 else answers)


def _unread_mark(hand_in: Submission, name: str, question: str) -> Mark:
    mark = Mark(name, 0.0, 0.0, passed=False, summary=_NO_ANSWER, layer=BY_HAND, situation=question, started=False)
    found = [(text, file.name) for file in hand_in.notebooks for text, _ in _versions_in(file.cells, name)]
    if answers := _answers_among(found, question):
        files = ", ".join(answers.values())
        return replace(mark, summary=NOT_READ_YET, source=_joined(answers), notebook=files, started=True)
    if found:
        return replace(mark, notebook=found[0][1])
    has_other_answers = any(file.cells for file in hand_in.notebooks)  # unreadable files are reported as such
    return replace(mark, summary=_NO_QUESTION, shown=_NO_QUESTION if has_other_answers else "")
