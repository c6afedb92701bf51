"""Remember points that the instructor has typed where they do not count, so that these grades wait.

The next command writes the tables again, so the tables themselves cannot keep the doubt.
"""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults
from raft_lab.tools.grading.waiting import Kind, Wait

FORMAT = JsonFormat("raft_lab typed points", version=1)
TOTAL = "points"  # the column of grades.csv with the sum
_FILE = "typed.json"


class Typed(NamedTuple):
    """The points that were typed for a student's task, or for the `TOTAL`."""

    student: str
    task: str
    points: float


def with_typed_points(
    transaction: Transaction,
    saved: Path,
    results: ScoredResults,
    new: Iterable[Typed],
    corrected: Iterable[tuple[str, str]],
    renamed: Mapping[str, str],
) -> ScoredResults:
    """Add a doubt for all typed points that still differ from the grade. Stage what to remember.

    Args:
        transaction: will publish the tables.
        saved: the folder in which the points are remembered.
        results: the new grades.
        new: what was typed since the last command.
        corrected: the student and the task of each correction in this command, which settles what was typed for them.
        renamed: the new names of students, by the old ones.
    """
    typed = {(renamed.get(one.student, one.student), one.task): one.points for one in (*_read(saved / _FILE), *new)}
    for student, task in corrected:
        typed.pop((student, task), None)
        typed.pop((student, TOTAL), None)
    by_name = {result.student: result for result in results.results}
    unsettled = [
        Typed(student, task, points)
        for (student, task), points in typed.items()
        if student in by_name and _differs(by_name[student], task, points)
    ]
    if unsettled or (saved / _FILE).exists():
        transaction.write(saved / _FILE, FORMAT.text({"typed": unsettled}))
    return results.with_waits((one.student, _doubt_about(one, by_name[one.student])) for one in unsettled)


def _doubt_about(typed: Typed, result: ScoredResult) -> Wait:
    _, task, points = typed
    marks = [mark for mark in result.marks if task in (TOTAL, mark.exercise)]
    total = result.points - sum(mark.points for mark in marks) + points
    why = f"You typed {points:g} for {'the total' if task == TOTAL else task} into a table where it does not count."
    tasks = tuple(mark.exercise for mark in marks)
    return Wait(Kind.TYPED, (task, f"{points:g}"), why, f"{total:g} as typed", tasks)


def _differs(result: ScoredResult, task: str, points: float) -> bool:
    if task == TOTAL:
        return points != result.points
    marks = [mark for mark in result.marks if mark.exercise == task]
    return any(points != mark.points and f"{points:g}" not in mark.account.given.split() for mark in marks)


def _read(file: Path) -> list[Typed]:
    with suppress(FileNotFoundError, *DAMAGE):
        rows = FORMAT.fields_in(file.read_bytes())["typed"]
        return [Typed(str(student), str(task), float(points)) for student, task, points in rows]
    return []
