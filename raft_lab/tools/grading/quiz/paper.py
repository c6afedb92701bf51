"""A quiz on paper: a decision from each shift, and changes to Raft that may be safe or not."""

import hashlib
from functools import cache
from itertools import islice
from pathlib import Path
from string import ascii_uppercase
from typing import NamedTuple

from raft_lab import __version__
from raft_lab.course.clauses import catalogue
from raft_lab.course.pictures.strips.strip import strips_of
from raft_lab.course.problems.dice import Dice
from raft_lab.course.safety.changes import MEANING_OF_SAFE, RaftChange, raft_changes
from raft_lab.course.shifts.ballot import distinct_options
from raft_lab.course.shifts.dealing import random_decision
from raft_lab.course.shifts.roles import ROLES, role_named
from raft_lab.course.shifts.still import sight_svg
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.quiz.handing_out import secret_in
from raft_lab.tools.grading.quiz.owners import Owners
from raft_lab.tools.grading.quiz.printed import Printed, label_for, write_pages
from raft_lab.tools.grading.quiz.secret import Secret
from raft_lab.tools.grading.reporting.templating import rendered

_CHANGES = 3  # on each sheet
_VARIANTS = 5  # of each trap in one quiz. Finding a situation can take a second, so students share them.
_PLACE = 0  # no puzzle has it, so the paper's seeds tell nothing about the puzzles
_QUESTIONS_ON_EACH_PAGE = {1: (2, 2), 3: (3, 3), 4: (4, 3), 5: (4, 4), 6: (4, 5), 7: (3, 3, 2, 2), 8: (3, 3, 3, 2)}
"""By the number of decisions. With an even number of pages, two students never share a leaf of paper."""

LESSON_ON_CLIENTS = 5
"""The last lesson that the puzzles need."""


class PrintedDecision(NamedTuple):
    """A decision, as it is printed. `right` is the letter of the only right option."""

    title: str
    given: str
    picture: str
    text: str
    options: dict[str, str]
    right: str
    reason: str


class Paper(NamedTuple):
    """One student's questions."""

    questions: list[PrintedDecision]
    changes: list[RaftChange]

    @property
    def label(self) -> str:
        """A few letters that follow from the questions. They expose a key that was made for other questions."""
        shown = [(question.picture, question.text, question.options) for question in self.questions]
        return label_for(shown, [change.text for change in self.changes])

    def pages(self) -> list[list[tuple[int, PrintedDecision | RaftChange]]]:
        """Return the questions on each page, with their numbers. A page's free room is for the answers."""
        questions: list[PrintedDecision | RaftChange] = [*self.questions, *self.changes]
        numbered = enumerate(questions, start=1)
        return [list(islice(numbered, count)) for count in _QUESTIONS_ON_EACH_PAGE[len(self.questions)]]


def paper_for(secret: Secret, owner_tag: str, last_lesson: int) -> Paper:
    """Return one student's questions about the lessons up to `last_lesson`."""
    dice, quiz_seed = Dice(secret.seed(owner_tag, _PLACE).hex()), secret.seed("paper", _PLACE).hex()
    questions = [
        _question(quiz_seed, role.name, dice.between(0, len(role.traps) - 1), dice.between(1, _VARIANTS))
        for role in map(role_named, ROLES)
        if role.lesson <= last_lesson
    ]
    # With a fixed share of safe changes, two answers would give the third away.
    changes = dice.shuffled(change for change in raft_changes() if change.lesson <= last_lesson)
    # Two changes of one subject can explain each other, so each subject has its turn first.
    first_of_each = {change.subject: change for change in reversed(changes)}.values()
    return Paper(questions, sorted(changes, key=lambda change: change not in first_of_each)[:_CHANGES])


def write_papers(class_list: ClassList, out: Path, last_lesson: int) -> Printed:
    """Write all students' sheets into one file in the folder of a quiz, and their key into another.

    The files are named after their content. So another class list or version of raft_lab never replaces a key.

    Raises:
        RaftLabError: `out` has notebooks but no secret, or a file cannot be written, or it was edited.
    """
    secret = secret_in(out)
    owners = Owners(class_list, secret, out)
    papers = {student: paper_for(secret, owners.tag_of(student), last_lesson) for student in class_list.people}
    used = {change for paper in papers.values() for change in paper.changes}
    changes = [change for change in raft_changes() if change in used]
    shared = {"papers": papers, "meaning_of_safe": MEANING_OF_SAFE, "last_lesson": f"{last_lesson:02}"}
    sheets = rendered("paper.html", **shared, is_key=False, has_clients=last_lesson >= LESSON_ON_CLIENTS)
    key = rendered("paper.html", **shared, is_key=True, changes=changes, run_of=_run_of, version=__version__)
    label = hashlib.sha256((sheets + key).encode()).hexdigest()[:6]
    files = Printed(out / f"paper-{label}.html", out / f"paper-{label}-key.html")
    write_pages({files.key: key, files.sheet: sheets}, is_private=True)
    return files


@cache
def _question(quiz_seed: str, role_name: str, trap: int, variant: int) -> PrintedDecision:
    role = role_named(role_name)
    decision = random_decision(role, role.traps[trap], Dice(quiz_seed, role_name, trap, variant))
    sight = decision.sight
    labels = distinct_options(decision)
    letters = dict(zip(labels, ascii_uppercase, strict=False))
    return PrintedDecision(
        title=role.title,
        given=" ".join([*role.arrival, sight.heading] if sight.groups else role.arrival),
        picture=sight_svg(sight),
        text=role.question(decision.situation),
        options={letter: labels[option] for option, letter in letters.items()},
        right=letters[next(filter(decision.is_right, letters))],
        reason=role.reason(decision.situation),
    )


def _run_of(change: RaftChange) -> list[str]:
    """Return the steps of a run in which a change cheats a customer, if the strip of its clause shows one."""
    named = catalogue.find(change.name) if change.clauses and not change.is_safe else None
    if not (named and named.clause):
        return []
    strip = strips_of(named.rule, named.clause).struck
    return [" ".join(caption) for caption in strip.captions] if strip.breaks_a_promise else []
