"""Find the text with which a notebook answers a written question.

The question's cell is known by an invisible marker, or by its id. The answer is what the student has put into that cell
and all later ones, up to the next question. So it may be in new cells, or in a cell that has become code.
"""

import base64
import re
from collections import defaultdict
from collections.abc import Iterable
from itertools import takewhile
from urllib.parse import unquote

from raft_lab.course.copies.assigned import HOW_TO_HAND_IN

MAX_ANSWER_CHARS = 10_000
NAME = r"[A-Za-z0-9-]{1,40}"  # of a question; it becomes a part of a cell's id
HEADING = "## Written question"
INSTRUCTION = "Answer in a few sentences, in the cell below. Your instructor reads them, and gives the points."
PLACEHOLDER = "*Double-click here, and replace this line with your answer.*"
CLOSING_CALL = re.compile(r"""(?:\b\w{1,20}\.)?course_map\(["']\d\d["']\)""")

_MAX_PICTURE_CHARS = 300  # enough to tell it from those of the lesson
_MARKER = re.compile(rf"<!-- The grader reads your answer to ({NAME}) from here on\. -->")
_QUESTION_CELL = re.compile(rf"question-({NAME})-in-words")
_ANSWER_CELL = re.compile(rf"answer-({NAME})-in-words")
_PICTURE = re.compile(r"!\[[^\[\]\n]{0,200}\]\((?:attachment|data):[^()\n]*\)")
_FOR_A_PICTURE = "[The notebook has a picture here.]"
_ATTACHMENT = re.compile(r"""attachment:((?:[^\s"'<>()]|\(\w*\))+)""")


def marker_of(name: str) -> str:
    """Return the comment that ends the cell of the question with this name."""
    return f"<!-- The grader reads your answer to {name} from here on. -->"


def question_cell_of(name: str) -> str:
    """Return the id of the cell with the question."""
    return f"question-{name}-in-words"


def answer_cell_of(name: str) -> str:
    """Return the id of the cell for the answer. It counts wherever the student has moved it."""
    return f"answer-{name}-in-words"


def written_answers(cells: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Return the text that belongs to each question in a notebook. `cells` has each cell's id and text.

    That text still contains the question itself, unless the student has deleted it. A sentence replaces each picture.
    """
    texts = answers_as_written(cells)
    return {name: shortened(_PICTURE.sub(_FOR_A_PICTURE, text)) for name, text in texts.items()}


def answers_as_written(cells: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Return the same texts in full, and with their pictures."""
    paragraphs: dict[str, list[str]] = defaultdict(list)
    last_question = ""
    for cell_id, source in cells:
        if question := _MARKER.search(source) or _QUESTION_CELL.fullmatch(cell_id):
            name = last_question = question[1]
        elif answer := _ANSWER_CELL.fullmatch(cell_id):
            name = answer[1]
        else:
            name = last_question
        if name:
            paragraphs[name].append(_without_our_words(source))
    return {name: "\n\n".join(filter(None, texts)) for name, texts in paragraphs.items()}


def above_the_questions(cells: Iterable[tuple[str, str]]) -> str:
    """Return the text of the cells above the first question, and the beginning of each picture's address."""
    above = takewhile(lambda cell: not (_MARKER.search(cell[1]) or _QUESTION_CELL.fullmatch(cell[0])), cells)
    texts = (_PICTURE.sub(lambda picture: picture[0][:_MAX_PICTURE_CHARS], source) for _, source in above)
    return "\n".join(texts).encode(errors="replace").decode()


def with_pasted_pictures(source: str, attachments: object) -> str:
    """Return a cell's text with the bytes of each pasted picture in place of its name, where that first occurs."""
    unused = {unquote(name): forms for name, forms in attachments.items()} if isinstance(attachments, dict) else {}

    def embedded(address: re.Match[str]) -> str:
        forms = unused.pop(unquote(address[1]), None)
        for media_type, lines in forms.items() if isinstance(forms, dict) else ():
            content = "".join(map(str, lines)) if isinstance(lines, list) else str(lines)
            if "<" in content:  # an SVG picture may be saved as text
                content = base64.b64encode(content.encode(errors="replace")).decode()
            if media_type.startswith("image/"):
                return f"data:{media_type};base64,{''.join(content.split())}"
        return address[0]

    return _ATTACHMENT.sub(embedded, source)


def _without_our_words(source: str) -> str:
    text = source.replace(HEADING, "").replace(INSTRUCTION, "").replace(PLACEHOLDER, "").replace(HOW_TO_HAND_IN, "")
    return CLOSING_CALL.sub("", _MARKER.sub("", text)).strip()


def shortened(answer: str) -> str:
    """Return an answer in a form that can be saved, and that is not too long to read."""
    savable = answer.encode(errors="replace").decode()  # without halves of surrogate pairs
    if len(savable) <= MAX_ANSWER_CHARS:
        return savable
    return f"{savable[:MAX_ANSWER_CHARS]}\n[The answer goes on in the notebook.]"
