"""The code of a puzzle: one word in a notebook's cell that has the puzzle, and says whose it is.

    quiz1-PLACE-QUIZ-OWNER-SEAL-PUZZLE

Anyone can read the puzzle in it. Only the instructor's secret can make the other parts; see
`tools/grading/quiz/secret.py`.
"""

import base64
import re
from typing import NamedTuple

from raft_lab.game.personal.kinds import TOPICS
from raft_lab.game.personal.puzzle import PersonalPuzzle

VERSION = 1
PLACES = range(1, len(TOPICS) + 1)
"""The numbers of the puzzles on a sheet."""

_TAG = r"(\w{1,40})"
_BASE_64 = r"([\w=-]{1,1000})"
_CODE = re.compile(rf"quiz{VERSION}-([1-{PLACES[-1]}])-{_TAG}-{_TAG}-{_TAG}-{_BASE_64}", re.ASCII)


def task_name(place: int) -> str:
    """Return the name of a puzzle in tables of results and in records. It is also the id of its cell."""
    return f"quiz-puzzle-{place}"


def title_of(place: int) -> str:
    """Return the title of a puzzle, which is the same on all sheets."""
    return f"Puzzle {place}. {TOPICS[place - 1].title}"


class PuzzleCode(NamedTuple):
    """The parts of a code. It prints as the word that `codes_in` finds.

    Attributes:
        place: the puzzle's number on its sheet.
        quiz: a tag that is the same for all puzzles from one secret.
        owner: a tag that is the same for all puzzles of one student.
        seal: proves that the other parts are unchanged.
        content: the puzzle's text, in Base64.
    """

    place: int
    quiz: str
    owner: str
    seal: str
    content: str

    def __str__(self) -> str:
        return "-".join([f"quiz{VERSION}", *map(str, self)])

    def puzzle(self) -> PersonalPuzzle:
        """Return the puzzle. Raise a `ValueError` if the content is none."""
        return PersonalPuzzle.read(base64.urlsafe_b64decode(self.content).decode())


def content_of(puzzle: PersonalPuzzle) -> str:
    """Return a puzzle as the last part of a code."""
    return base64.urlsafe_b64encode(str(puzzle).encode()).decode()


def codes_in(text: str) -> list[PuzzleCode]:
    """Return everything in a text that has the form of a code."""
    return [PuzzleCode(int(place), *others) for place, *others in _CODE.findall(text)]
