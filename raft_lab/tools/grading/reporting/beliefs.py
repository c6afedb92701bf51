"""Count what the shifts show about a class: which traps it missed, and who has finished.

Only a student's first attempt at a trap counts. A shift repeats a trap until it is passed, so later ones say little.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from raft_lab.course.shifts.role import Role, Trap
from raft_lab.course.shifts.roles import ROLES, role_named
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.scores import ScoredResult

MAX_BELIEFS = 3  # each takes about five minutes of a lecture
MIN_FOR_PERCENTAGES = 20  # below that, one student changes a share by more than five points
ROLE_OF = {f"shift-{name}": name for name in ROLES}  # by the name of its task


class Tally(NamedTuple):
    """How a class did with one trap.

    Attributes:
        role: whose trap it is.
        trap: the trap.
        missed: the students whose first attempt was wrong.
        met: how many students have a first attempt in their notebook.
    """

    role: Role[Any]
    trap: Trap[Any]
    missed: tuple[str, ...] = ()
    met: int = 0

    @property
    def percent(self) -> str:
        """The share of those who missed it, such as "41%", or '' if too few students met it."""
        return f"{len(self.missed) / self.met:.0%}" if self.met >= MIN_FOR_PERCENTAGES else ""


class Turnout(NamedTuple):
    """How far a class got in one shift.

    Attributes:
        role: whose shift it is.
        finished: the students who passed all its traps.
        stopped: for each of the others who began it, how many traps they passed.
        absent: the students who did not begin it, or whose notebook is missing, unreadable or too late.
        stuck_at: for the name of each trap, how many students missed it, and stopped before they passed it.
    """

    role: Role[Any]
    finished: list[str]
    stopped: dict[str, int]
    absent: list[str]
    stuck_at: Counter[str]


def tallies(results: Results) -> list[Tally]:
    """Return a tally for each trap that was met, the one that most students missed first."""
    found = []
    for role, marks in _shifts(results):
        attempts = {(student, one.trap): one.was_right_at_first for student in marks for one in marks[student].traps}
        for trap in role.traps:
            if met := [student for student in marks if attempts.get((student, trap.id)) is not None]:
                missed = tuple(student for student in met if not attempts[student, trap.id])
                found.append(Tally(role, trap, missed, len(met)))
    return sorted(found, key=lambda tally: (-len(tally.missed), tally.met))


def commonest_beliefs(results: Results) -> list[Tally]:
    """Return the most-missed trap of each of the commonest beliefs. Some traps share their belief."""
    by_belief: dict[str, Tally] = {}
    for tally in tallies(results):
        by_belief.setdefault(tally.trap.belief, tally)
    return [tally for tally in by_belief.values() if tally.missed][:MAX_BELIEFS]


def turnouts(results: Results) -> Iterator[Turnout]:
    """Yield how far the class got in each shift of the assignment."""
    for role, marks in _shifts(results):
        stopped = {student: mark.traps for student, mark in marks.items() if mark.traps and not mark.passed}
        owed = Counter(one.trap for traps in stopped.values() for one in traps if not one.is_passed)
        yield Turnout(
            role,
            finished=[student for student, mark in marks.items() if mark.passed],
            stopped={student: sum(one.is_passed for one in traps) for student, traps in stopped.items()},
            absent=[student for student, mark in marks.items() if not (mark.passed or mark.traps)],
            stuck_at=Counter({trap.name: owed[trap.id] for trap in role.traps if owed[trap.id]}),
        )


def wrong_predictions(results: Results) -> list[tuple[str, int, int]]:
    """Return each prediction's question, how many students were wrong, and how many guessed. The worst comes first."""
    guesses = [guess for _, marks in _shifts(results) for mark in marks.values() for guess in mark.guesses]
    wrong = Counter(guess.question for guess in guesses if not guess.is_right)
    guessed = Counter(guess.question for guess in guesses)
    return sorted(((question, wrong[question], count) for question, count in guessed.items()), key=lambda row: -row[1])


def traps_to_review(mark: Mark) -> list[Trap[Any]]:
    """Return the traps of a shift that a student missed at the first attempt, or has yet to pass."""
    ids = {one.trap for one in mark.traps if one.was_right_at_first is False or not one.is_passed}
    return [trap for trap in role_named(ROLE_OF[mark.exercise]).traps if trap.id in ids] if ids else []


def is_excused(result: Result) -> bool:
    """Return whether a student is excused from the assignment, and so counts in no figure about the class."""
    return isinstance(result, ScoredResult) and result.is_excused


def _shifts(results: Results) -> Iterator[tuple[Role[Any], dict[str, Mark]]]:
    """Yield the role of each shift in the assignment, and its marks by student. Excused students are left out."""
    counted = [result for result in results.results if not is_excused(result)]
    for exercise, name in ROLE_OF.items():
        if marks := {one.student: mark for one in counted for mark in one.marks if mark.exercise == exercise}:
            yield role_named(name), marks
