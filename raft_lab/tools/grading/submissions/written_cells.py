"""Find the text with which a notebook answers a written question.

The question's cell ends with an invisible marker. The answer is all that follows it, up to the next question or the
lesson's closing cell. So it may be in the question's own cell, in new cells, or in a cell that has become code.
"""

import re
from collections.abc import Iterable

MAX_ANSWER_CHARS = 10_000
PLACEHOLDER = "*Double-click here, and replace this line with your answer.*"
CLOSING_CALL = "course_map("

_MARKER = re.compile(r"<!-- The grader reads your answer to ([\w-]{1,40}) from here on\. -->")
_ANSWER_CELL = re.compile(r"written-([\w-]{1,40})-answer")


def marker_of(name: str) -> str:
    """Return the comment that ends the cell of the question with this name."""
    return f"<!-- The grader reads your answer to {name} from here on. -->"


def answer_cell_of(name: str) -> str:
    """Return the id of the cell for the answer. The answer is found by it if the question's cell was deleted."""
    return f"written-{name}-answer"


def written_answers(cells: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Return the answer to each question in a notebook, or '' if it has none. `cells` has each cell's id and text."""
    paragraphs: dict[str, list[str]] = {}
    name = ""
    for cell_id, source in cells:
        text = source
        if marker := _MARKER.search(source):
            name, text = marker[1], source[marker.end() :]
        elif answer_cell := _ANSWER_CELL.fullmatch(cell_id):
            name = answer_cell[1]
        elif CLOSING_CALL in source:
            name = ""
        if name:
            paragraphs.setdefault(name, []).append(text.replace(PLACEHOLDER, "").strip())
    return {name: _shortened("\n\n".join(filter(None, texts))) for name, texts in paragraphs.items()}


def _shortened(answer: str) -> str:
    savable = answer.encode(errors="replace").decode()  # without halves of surrogate pairs
    if len(savable) <= MAX_ANSWER_CHARS:
        return savable
    return f"{savable[:MAX_ANSWER_CHARS]}\n[The answer goes on in the notebook.]"
