"""Read the file of `raft-lab grade --corrections`. `assignment/correcting.py` applies what is in it.

The file is a table like this one:

    student,task,points,reason
    Ada Lovelace,request-vote,4,The mistake is only in a comment
"""

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.settings import Correction
from raft_lab.tools.grading.classroom.tables import number, read_table
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark, Results

_REQUIRED_COLUMNS = {"student", "task", "points"}


def read_corrections(path: Path, course: Course) -> tuple[Correction, ...]:
    """Return the corrections in a CSV file.

    Raises:
        RaftLabError: a column is missing, or a line has an unknown task or points that are no number.
    """
    header, *rows = read_table(path, lambda cell: cell.casefold() in _REQUIRED_COLUMNS)
    titles = [title.casefold() for title in header]
    if missing := _REQUIRED_COLUMNS.difference(titles):
        raise RaftLabError(f"{path} has no column {min(missing)}; the first line must be: student,task,points,reason")
    corrections = []
    for row in rows:
        line = dict(zip(titles, row, strict=True))
        trouble = f"{path}: the line {', '.join(row)!r} matches no result"
        if line["task"] not in course.points:
            raise RaftLabError(f"{trouble}; check the task {line['task']!r}")
        points = number(line["points"])
        if points is None:
            raise RaftLabError(f"{trouble}; check the points {line['points']!r}")
        corrections.append(Correction(line["student"], line["task"], points, line.get("reason", "")))
    return tuple(corrections)


# What follows goes away once the command uses `scored`.

if TYPE_CHECKING:
    from raft_lab.tools.grading.classroom.roster import Roster

_REQUIRED_COLUMNS = {"student", "task", "points"}


class _WrongCell(Exception):
    """A cell of a correction is wrong. The message names its column and its content."""


def corrected(results: Results, path: Path, roster: "Roster | None" = None) -> Results:
    """Return the results with the instructor's points. Skip lines about tasks that were not graded this time.

    Args:
        results: the results of grading.
        path: a CSV file with the corrections.
        roster: the class list, with which a student can also be named by ID or email address.

    Raises:
        RaftLabError: a column is missing, or a line has an unknown student, an unknown task or impossible points.
    """
    header, *rows = read_table(path, lambda cell: cell.casefold() in _REQUIRED_COLUMNS)
    titles = [title.casefold() for title in header]
    if missing := _REQUIRED_COLUMNS.difference(titles):
        raise RaftLabError(f"{path} has no column {min(missing)}; the first line must be: student,task,points,reason")

    marks = {result.student: {mark.exercise: mark for mark in result.marks} for result in results.results}
    graded_tasks = results.exercises
    known_tasks = results.course.points
    for row in rows:
        line = dict(zip(titles, row, strict=True))
        if line["task"] in known_tasks and line["task"] not in graded_tasks:
            continue
        try:
            student, mark = _mark_named_in(line, marks, roster, known_tasks)
            marks[student][mark.exercise] = _with_points_of(line, mark)
        except _WrongCell as cell:
            raise RaftLabError(f"{path}: the line {', '.join(row)!r} matches no result; check the {cell}") from None
    changed = tuple(replace(result, marks=tuple(marks[result.student].values())) for result in results.results)
    return replace(results, results=changed)


def _mark_named_in(
    line: dict[str, str], marks: dict[str, dict[str, Mark]], roster: "Roster | None", known_tasks: Collection[str]
) -> tuple[str, Mark]:
    """Return the student and the mark that a line is about. The `marks` are by student and task."""
    name, task = line["student"], line["task"]
    if task not in known_tasks:
        raise _WrongCell(f"task {task!r}")
    students = roster.students_called(name) if roster else []
    if len(students) > 1:  # namesakes
        raise _WrongCell(f"student {name!r}")
    student = students[0] if students else name
    if task not in marks.get(student, {}):  # we have not graded anyone of this name
        raise _WrongCell(f"student {name!r}")
    return student, marks[student][task]


def _with_points_of(line: dict[str, str], mark: Mark) -> Mark:
    """Return the mark with the points and the reason in a line."""
    points = number(line["points"])
    if points is None or points > mark.max_points:
        raise _WrongCell(f"points {line['points']!r}")
    return replace(
        mark,
        points=points,
        passed=mark.passed or points == mark.max_points,
        started=True,
        corrected=f"Corrected from {mark.points:g} to {points:g} points: {line.get('reason', '')}",
    )
