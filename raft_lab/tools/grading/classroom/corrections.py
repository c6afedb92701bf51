"""Read the file of `raft-lab grade --corrections`. `assignment/arithmetic/correcting.py` applies what is in it.

The file is a table like this one:

    student,task,points,reason
    Ada Lovelace,request-vote,4,The mistake is only in a comment
"""

from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.settings.settings import Correction
from raft_lab.tools.grading.classroom.tables import number, read_table
from raft_lab.tools.grading.register import Course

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
