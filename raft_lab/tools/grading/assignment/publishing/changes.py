"""Find the points that have changed since the last run, and add them to `changes.csv`.

The list is published in the same transaction as the table. So each change is in it exactly once, and its lines always
add up to the table.
"""

import csv
import io
import itertools
from collections.abc import Collection, Iterator, Mapping
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.base.words import printable
from raft_lab.tools.grading.assignment.publishing.causes import HANDED_IN, causes_of, first_arrival, penalty_of
from raft_lab.tools.grading.assignment.publishing.last_table import (
    COLUMNS_BESIDE_TASKS,
    LOG_COLUMNS,
    SAVED_TABLE,
    Cell,
    Line,
    StudentRow,
    Table,
    last_table,
    read_grades,
    read_log,
    rows_of,
)
from raft_lab.tools.grading.assignment.publishing.outputs import BYTE_ORDER_MARK
from raft_lab.tools.grading.assignment.publishing.renaming import under_new_names
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.publishing.typed_points import Typed
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.classroom.tables import as_csv, number, read_table
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.scores import ScoredResults

_MAX_EDITS_NAMED = 5
_NO_ROW = StudentRow({})


class TaskChange(NamedTuple):
    """How the points for one task have changed, and why. None means that there was, or is, no grade."""

    task: str
    old: float | None
    new: float | None
    cause: str


class StudentChange(NamedTuple):
    """How a student's total has changed, and why. It may be the same if the changes of the `tasks` cancel out."""

    student: str
    old: float | None
    new: float | None
    cause: str
    tasks: tuple[TaskChange, ...]


class Changes(NamedTuple):
    """What differs from the last table.

    Attributes:
        students: those whose points have changed, in the order of the table.
        is_first: whether no student had a grade before.
        remarks: sentences for the instructor, such as that the table was edited by hand.
    """

    students: tuple[StudentChange, ...]
    is_first: bool
    remarks: tuple[str, ...]


def record_changes(
    transaction: Transaction,
    results: ScoredResults,
    settings: Settings,
    *,
    saved: Path,
    log: Path,
    table: Path,
    renamed: Mapping[str, str] = FrozenMap(),
) -> Changes:
    """Compare new results with the last table. Stage the longer list of changes, and what the next run must know.

    Args:
        transaction: will also publish the results.
        results: the new results.
        settings: what they were computed with.
        saved: the folder in which the last table is remembered.
        log: the path of `changes.csv`.
        table: the path of `grades.csv`.
        renamed: the new names of students, by the old ones. A new name changes no grade.
    """
    for file in (log, table):
        transaction.watch(file)
    last = last_table(saved, log, table)
    rows = rows_of(results, settings)
    old_rows = under_new_names(last.rows, rows, renamed)
    students = tuple(_changes_between(old_rows, rows))
    remarks = [
        *_about_maximum(old_rows, rows),
        *_about_reweighted_corrections(old_rows, rows),
        *_about_reweighted_marks(old_rows, rows),
        *_about_withdrawn_grades(students, rows),
        *_keep_edits(transaction, table, last.rows, rows),
    ]

    lines = read_log(log)
    run = last.run
    moved = list(_lines_for_new_names(last, renamed))
    if students or moved:
        run += 1
        lines = lines or list(_opening_lines(last))
        lines += moved
        lines += [_line(run, change.student, task) for change in students for task in change.tasks]
        columns = list(lines[0])  # the instructor may have added some
        cells = ([line.get(column, "") for column in columns] for line in lines)
        transaction.write(log, BYTE_ORDER_MARK + as_csv([columns, *cells]))
    transaction.write(saved / SAVED_TABLE, Table(rows, run).text())
    return Changes(students, is_first=not any(row.cells for row in last.rows.values()), remarks=tuple(remarks))


def _changes_between(old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]) -> Iterator[StudentChange]:
    in_both_tables = _hand_ins_in(old_rows) & _hand_ins_in(new_rows)
    for student in new_rows | old_rows:
        old, new = old_rows.get(student, _NO_ROW), new_rows.get(student, _NO_ROW)
        tasks = []
        all_causes = []
        for task in new.cells | old.cells:
            before, now = _points_for(task, old), _points_for(task, new)
            if _as_cell(before) != _as_cell(now):
                causes = causes_of(task, old, new, in_both_tables)
                penalty = penalty_of([new.cells[task]]) if task in new.cells else ""
                tasks.append(TaskChange(task, before, now, _joined(causes, penalty, new)))
                all_causes += causes
        if tasks:
            cause = _joined(all_causes, penalty_of(new.cells.values()), new)
            yield StudentChange(student, old.total, new.total, cause, tuple(tasks))


def _hand_ins_in(rows: dict[str, StudentRow]) -> set[str]:
    return {digest for row in rows.values() for digest, _ in row.hand_ins}


def _points_for(task: str, row: StudentRow) -> float | None:
    return row.cells[task].points if task in row.cells else None


def _joined(causes: list[str], penalty: str, row: StudentRow) -> str:
    if set(causes) == {HANDED_IN}:
        return penalty or first_arrival(row)
    return "; ".join(dict.fromkeys(filter(None, [*causes, penalty])))


def _about_maximum(old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]) -> Iterator[str]:
    """Yield a remark if the possible points have changed. That alters even the grades whose points stay the same."""
    before, now = _possible_points(old_rows), _possible_points(new_rows)
    if before and now and _as_cell(before) != _as_cell(now):
        yield f"The possible points have changed from {before:g} to {now:g}."


def _possible_points(rows: dict[str, StudentRow]) -> float:
    with_work = [row for row in rows.values() if row.hand_ins]
    return max((sum(cell.max_points for cell in row.cells.values()) for row in with_work), default=0)


def _corrected_in_both(
    old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]
) -> Iterator[tuple[str, str, Cell, Cell]]:
    """Yield the student, the task, and the old and new cell, wherever both tables have a correction."""
    for student, row in new_rows.items():
        for task, now in row.cells.items():
            before = old_rows.get(student, _NO_ROW).cells.get(task)
            if before and before.is_corrected and now.is_corrected:
                yield student, task, before, now


def _about_reweighted_corrections(old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]) -> Iterator[str]:
    """Yield a remark for each correction whose task has a new weight. Its points stay, so their share changes."""
    for student, task, before, now in _corrected_in_both(old_rows, new_rows):
        if before.points == now.points > 0 and before.max_points != now.max_points:
            yield (
                f"The correction of {task} for {student} gave {before.points:g} of {before.max_points:g}, and now "
                f"gives {now.points:g} of {now.max_points:g}. If it should follow the new weight, correct it again."
            )


def _about_reweighted_marks(old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]) -> Iterator[str]:
    """Yield a remark for each written question that has a new weight, although answers to it were marked."""
    before = {task: cell for row in old_rows.values() for task, cell in row.cells.items() if cell.account.given}
    now = {task: cell for row in new_rows.values() for task, cell in row.cells.items() if task in before}
    for task, cell in now.items():
        if cell.max_points != before[task].max_points:
            yield (
                f"You have marked {task} out of {before[task].max_points:g}, and now it is worth {cell.max_points:g}. "
                "Your points stay as they are, until you change them."
            )


def _about_withdrawn_grades(changes: Collection[StudentChange], rows: dict[str, StudentRow]) -> Iterator[str]:
    """Yield a remark if students stay in the table without a grade. The gradebook has no lines for them."""
    if students := [change.student for change in changes if change.new is None and change.student in rows]:
        yield (
            f"These students no longer have a grade: {', '.join(students)}. "
            "If you have imported their points into your platform, remove them there. A new import will not."
        )


def _opening_lines(last: Table) -> Iterator[Line]:
    """Yield the points that students already have when a new list of changes begins."""
    for student, row in last.rows.items():
        for task, cell in row.cells.items():
            yield _line(last.run, student, TaskChange(task, None, cell.points, "from before this list began"))


def _lines_for_new_names(last: Table, renamed: Mapping[str, str]) -> Iterator[Line]:
    """Yield lines that move points to a student's new name, so that the list still adds up to the table."""
    for old, new in renamed.items():
        for task, cell in last.rows[old].cells.items():
            yield _line(last.run + 1, old, TaskChange(task, cell.points, None, f"the name is now {new}"))
            yield _line(last.run + 1, new, TaskChange(task, None, cell.points, f"the name was {old}"))


def _line(run: int, student: str, change: TaskChange) -> Line:
    time = datetime.now().astimezone().isoformat(" ", "minutes")
    cells = (str(run), time, student, change.task, _as_cell(change.old), _as_cell(change.new), change.cause)
    return dict(zip(LOG_COLUMNS, cells, strict=True))


def _as_cell(points: float | None) -> str:
    return "" if points is None else f"{points:g}"


def typed_points(table: Path, old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]) -> list[Typed]:
    """Return the numbers that the instructor has typed into `grades.csv`."""
    numbers = ((student, column, number(text)) for student, column, text in _edits_in(table, old_rows, new_rows))
    return [Typed(student, column, points) for student, column, points in numbers if points is not None]


def _edits_in(
    table: Path, old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]
) -> Iterator[tuple[str, str, str]]:
    """Yield the student, the column and the text of each cell that neither the old table nor the new one has."""
    for line in read_grades(table):
        student = line["student"]
        rows = [old_rows.get(student, _NO_ROW), new_rows.get(student, _NO_ROW)]
        for column, text in line.items():
            if text and not any(_could_be_ours(text, column, row) for row in rows):
                yield student, column, text


def _keep_edits(
    transaction: Transaction, table: Path, old_rows: dict[str, StudentRow], new_rows: dict[str, StudentRow]
) -> list[str]:
    """If the new table would overwrite what the instructor has typed, stage a copy and return a remark."""
    edits = _edits_in(table, old_rows, new_rows)
    return _keep_copy(transaction, table, [printable(f"{name} ({column}: {text:.20})") for name, column, text in edits])


def lines_only_in(table: Path, other: Path) -> list[Line]:
    """Return the lines of one copy of the gradebook that another lacks. If either is missing, return none."""
    copies = [[row if len(row) > 1 else next(csv.reader(row), []) for row in _rows_in(file)] for file in (table, other)]
    if not all(copies):
        return []
    (header, *rows), known = copies[0], set(map(_values_in, copies[1]))
    return [dict(zip(header, row, strict=False)) for row in rows if header and row and _values_in(row) not in known]


def keep_edits_of_gradebook(transaction: Transaction, gradebook: Path, new_text: str, saved: Path) -> list[str]:
    """If the gradebook has rows that we did not write, stage a copy and return a remark. Remember the `new_text`.

    Its points are converted for the platform, so we compare it with a copy in `saved`, and not with the last table.
    """
    transaction.watch(gradebook)
    ours = saved / gradebook.name
    transaction.write(ours, new_text)
    written = _rows_in(ours)
    if not written:
        return []
    known = {_values_in(row) for row in [*written, *csv.reader(io.StringIO(new_text))]}
    edits = [printable(f'"{", ".join(row):.80}"') for row in _rows_in(gradebook) if _values_in(row) not in known]
    return _keep_copy(transaction, gradebook, edits)


def _rows_in(file: Path) -> list[list[str]]:
    """Return the rows of any table. If an edit has broken the table, each line counts as one cell."""
    if not file.is_file():
        return []
    try:
        return read_table(file, weight=lambda _: 0)
    except RaftLabError:
        return [[line] for line in file.read_text(encoding="utf-8", errors="replace").splitlines()]


def _values_in(row: list[str]) -> tuple[str | float | None, ...]:
    """Return a row's cells, whichever way a spreadsheet has written its numbers."""
    return tuple(cell if number(cell) is None else number(cell) for cell in row)


def _keep_copy(transaction: Transaction, table: Path, edits: list[str]) -> list[str]:
    if not edits:
        return []
    names = (table.with_stem(f"{table.stem}-edited-{count}") for count in itertools.count(1))
    copy = next(name for name in names if not name.exists())
    transaction.copy(table, copy)
    return [
        f"{table} had entries that the last run did not write: {listed(edits, _MAX_EDITS_NAMED)}. They do not count, "
        f"but {copy} has a copy. To change a student's points, make a correction."
    ]


def _could_be_ours(text: str, column: str, row: StudentRow) -> bool:
    """Return whether a cell of `grades.csv` agrees with a row. Only points and added columns are compared."""
    if column in COLUMNS_BESIDE_TASKS and column != "points":
        return True
    points = row.total if column == "points" else _points_for(column, row)
    return _as_cell(number(text)) == _as_cell(points or 0)
