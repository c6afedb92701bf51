"""Keep an instructor's own words out of the answers, after she has reworded a question in the students' notebook.

An answer's id is a hash of its text with these words. So they are removed only from what people read, and the points
in a saved table stay with their answers, whatever happens to that notebook.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from raft_lab.course.copies.assigned import HAND_IN_CELL
from raft_lab.course.copies.notebook_files import DamagedNotebook, source_of, versions_in
from raft_lab.tools.grading.plain_text import without_accidental_markup
from raft_lab.tools.grading.scores import ScoredMark, ScoredResult
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of, written_answers

Wording = Mapping[str, Sequence[str]]
"""For each question's name, the lines that the instructor has written into its cells."""

VERSION = "\n[version {}]"  # ends an answer whose text is not all of it
_VERSION = re.compile(r"\n\[version \w{8}\]$")
_IN_ITALICS = re.compile(r"\*[^*]+\*|_[^_]+_")
_LABEL_OF_A_FILE = re.compile(r"^(\[In .*:\]\n)", re.MULTILINE)  # see `_joined` in answers.py


def wording_in(folder: Path, questions: Mapping[str, str]) -> Wording:
    """Return what the notebooks that were handed out from this folder add to the questions in the settings."""
    wording: dict[str, list[str]] = {}
    for file in sorted(folder.glob("*.ipynb")):
        try:
            cells = [(str(cell.get("id")), source_of(cell)) for cell in versions_in(file)[0]["cells"]]
        except DamagedNotebook:
            continue
        for name, question in questions.items():
            text = written_answers(cell for cell in cells if _asks(name, *cell)).get(name, "")
            lines = map(str.strip, text.replace(without_accidental_markup(question), "").splitlines())
            known = wording.setdefault(name, [])
            known += [line for line in lines if line and line not in known]
    return wording


def _asks(name: str, cell_id: str, source: str) -> bool:
    """Return whether a cell is a question, its placeholder or advice. Other text may be an answer that was tried."""
    if cell_id == HAND_IN_CELL or _IN_ITALICS.fullmatch(source.strip()):
        return True
    return cell_id != answer_cell_of(name) and name in written_answers([(cell_id, source)])


def own_words(answer: str, wording: Sequence[str]) -> str:
    """Return an answer without the instructor's lines. If the student repeats one of them, the repetition stays."""
    first, *rest = _LABEL_OF_A_FILE.split(_VERSION.sub("", answer))
    parts = []
    for label, text in [("", first), *zip(rest[::2], rest[1::2], strict=True)]:
        if words := _without_lines(text, wording):
            parts.append(label + words)
    return "\n\n".join(parts)


def _without_lines(text: str, lines: Sequence[str]) -> str:
    for line in lines:
        end_of_word = r"\b" if line[-1].isalnum() else ""  # her "No" is not the beginning of a student's "Nobody"
        text = re.sub(rf"(?m)^[ \t]*{re.escape(line)}{end_of_word}", "", text, count=1)
    return text.strip()


def with_own_words(result: ScoredResult, wording: Wording) -> ScoredResult:
    """Return a final result in which the written answers show only what the student wrote."""

    def cleaned(mark: ScoredMark) -> ScoredMark:
        lines = wording.get(mark.exercise, ())
        answers = tuple(
            replace(answer, own_words=own_words(answer.text, lines), as_written=own_words(answer.as_written, lines))
            for answer in mark.written_answers
        )
        return replace(mark, source=own_words(mark.source, lines), written_answers=answers)

    return replace(result, marks=tuple(map(cleaned, result.marks)))
