"""Remember the table that the last command published, with the facts behind its points.

It is saved in `table.json`. If that file is lost or out of date, the points come from adding up `changes.csv`, and
only the facts are unknown. If that is lost, too, the points come from `grades.csv`.
"""

import hashlib
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.classroom.tables import NotUtf8, number, read_table, unescaped
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.result_keys import grader_version
from raft_lab.tools.grading.scores import Account, ScoredResults

FORMAT = JsonFormat("raft_lab last table", version=1)
SAVED_TABLE = "table.json"
LOG_COLUMNS = ("run", "time", "student", "task", "old", "new", "cause")
COLUMNS_BESIDE_TASKS = ("student", "points", "max_points", "total", "remarks", "unread")  # in grades.csv

Line = dict[str, str]
"""A line of a CSV file, by the titles of its columns."""


class Cell(NamedTuple):
    """A student's points for one task. The other fields are known only if the row has its `rules`."""

    points: float
    max_points: float = 0
    is_corrected: bool = False
    account: Account = Account()


class StudentRow(NamedTuple):
    """One student's points, and what they depend on.

    Attributes:
        cells: by task. A student who has handed in nothing has cells only for corrections.
        rules: a hash of each setting that the row was graded with, or None if only the points are known.
        hand_ins: the hash and the reported time of each of the student's hand-ins.
        was_late: whether one of them was late.
        tasks: the tasks that count, if they are known.
    """

    cells: dict[str, Cell]
    rules: dict[str, str] | None = None
    hand_ins: tuple[tuple[str, str], ...] = ()
    was_late: bool = False
    tasks: tuple[str, ...] = ()

    @property
    def total(self) -> float | None:
        """The sum of the points, or None if the student has no grade."""
        return round(sum(cell.points for cell in self.cells.values()), 6) if self.cells else None


class Table(NamedTuple):
    """The row of each student, and the number of the last run that has changed any points."""

    rows: dict[str, StudentRow]
    run: int = 0

    def text(self) -> str:
        """Return the content of `table.json`."""
        return FORMAT.text({"run": self.run, "rows": self.rows})


def rows_of(results: ScoredResults, settings: Settings) -> dict[str, StudentRow]:
    """Return what must be remembered of each student's result."""
    values = {
        "seed": settings.seed,
        "version": grader_version(),
        "own_tasks": results.course.version,
        "program": settings.program,
        "partial_credit": settings.partial_credit,
        "counts": settings.counts,
        "late": settings.late,
    }
    rules = {name: hashlib.sha256(ascii(value).encode()).hexdigest()[:8] for name, value in values.items()}
    rows = {}
    for result in results.results:
        cells = {
            mark.exercise: Cell(mark.points, mark.max_points, bool(mark.corrected), mark.account)
            for mark in result.marks
            if result.has_submission or mark.corrected
        }
        tasks = tuple(mark.exercise for mark in result.marks)
        rows[result.student] = StudentRow(cells, rules, result.hand_ins, result.was_late, tasks)
    return rows


def last_table(saved: Path, log: Path, table: Path) -> Table:
    """Return the table of the last run. Before the first run, it has no rows.

    Args:
        saved: the folder that has `table.json`.
        log: the path of `changes.csv`.
        table: the path of `grades.csv`.
    """
    logged = _added_up(read_log(log))
    remembered = _read_saved(saved / SAVED_TABLE)
    # They differ if Git or a backup has brought another changes.csv.
    if remembered and (not logged.run or _outline(logged) == _outline(remembered)):
        return remembered
    if logged.run:
        return logged
    return Table({line["student"]: _row_in_grades(line) for line in read_grades(table)})


def _outline(table: Table) -> tuple[int, list[list[str]]]:
    """Return a table's run and points without the names, which a spreadsheet may have changed, as from 007 to 7."""
    rows = (sorted(f"{task} {cell.points:g}" for task, cell in row.cells.items()) for row in table.rows.values())
    return table.run, sorted(filter(None, rows))


def read_log(log: Path) -> list[Line]:
    """Return the lines of `changes.csv`, which a spreadsheet may have sorted and saved.

    Raises:
        RaftLabError: the file exists, but is something else.
    """
    if not log.exists():
        return []
    lines = _read_lines(log, LOG_COLUMNS)
    if lines and all(line.keys() >= set(LOG_COLUMNS) and line["run"].isdecimal() for line in lines):
        return lines
    raise RaftLabError(f"{log} is not the list of changes that raft-lab wrote. Rename it, and a new list will begin.")


def read_grades(table: Path) -> list[Line]:
    """Return the lines of `grades.csv`, or none if it is missing or is no table of grades."""
    lines = _read_lines(table, COLUMNS_BESIDE_TASKS) if table.is_file() else []
    return [line for line in lines if line.get("student")]


def _read_lines(file: Path, columns: tuple[str, ...]) -> list[Line]:
    """Return the lines of a table, or none if it is no table."""
    try:
        header, *rows = read_table(file, weight=columns.count)
    except NotUtf8:  # it may have the instructor's edits, which must not be lost
        raise
    except RaftLabError:
        return []
    return [dict(zip(header, map(unescaped, row), strict=True)) for row in rows]


def _added_up(log: list[Line]) -> Table:
    rows: dict[str, StudentRow] = {}
    for line in sorted(log, key=lambda line: int(line["run"])):
        cells = rows.setdefault(line["student"], StudentRow({})).cells
        if (points := number(line["new"])) is None:
            cells.pop(line["task"], None)
        else:
            cells[line["task"]] = Cell(points)
    last_run = max((int(line["run"]) for line in log), default=0)
    return Table({student: row for student, row in rows.items() if row.cells}, last_run)


def _row_in_grades(line: Line) -> StudentRow:
    by_task = {column: number(text) for column, text in line.items() if column not in COLUMNS_BESIDE_TASKS}
    return StudentRow({task: Cell(points) for task, points in by_task.items() if points is not None})


def _read_saved(file: Path) -> Table | None:
    with suppress(FileNotFoundError, *DAMAGE):
        content = FORMAT.fields_in(file.read_bytes())
        return Table({student: _saved_row(values) for student, values in content["rows"].items()}, content["run"])
    return None


def _saved_row(values: list[Any]) -> StudentRow:
    saved_cells, rules, hand_ins, was_late, tasks = values
    cells = {
        task: Cell(points, max_points, is_corrected, Account(**account))
        for task, (points, max_points, is_corrected, account) in saved_cells.items()
    }
    return StudentRow(cells, rules, tuple(map(tuple, hand_ins)), was_late, tuple(tasks))
