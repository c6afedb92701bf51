"""Write `waiting.csv`, which lists all who wait, and read what the instructor has entered there.

The table keeps nothing. A command moves its entries into the settings, and writes it again with those who still wait.
"""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime, timedelta
from itertools import combinations
from pathlib import Path
from typing import NamedTuple
from urllib.parse import parse_qsl, urlencode

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.received import held
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.classroom.dates import in_a_clear_form, read_deadline, zoned
from raft_lab.tools.grading.classroom.tables import as_quoted_csv, number, read_rows, unescaped
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults, points_to_import
from raft_lab.tools.grading.waiting import Kind, Wait

WAITING = "waiting.csv"

_TIMES = ("handed in", "extension")
_TO_FILL_IN = ("points", "comment", *_TIMES)
_COLUMNS = ("student", "reason", "task or file", *_TO_FILL_IN, "now", "otherwise", "why", "id")
# A spreadsheet rewrites all dates in its own form. This one then shows whether the day or the month comes first.
_EXAMPLE = {
    "student": "(for example)",
    "points": "1.5",
    "comment": "The points are for this line's task.",
    "handed in": "2026-10-25 09:30",
    "extension": "2026-10-28 23:59",
}
_LONGEST_ASSIGNMENT = timedelta(days=183)  # a file from before that has the wrong year
_BEFORE_ANSWERS = "answers "
_BEFORE_TASKS = "tasks "  # in the id of a missing notebook, which lists the answers to each of its tasks


class Entry(NamedTuple):
    """What the instructor has entered about one task or file. None stands for an empty cell.

    Attributes:
        student: the name in the table.
        task: the task that the points are for.
        points: its final points.
        comment: what the student reads beside them.
        answers: the hashes of the answers that the student had when the line was written.
        hand_in: the id of the files that the time is for.
        handed_in: when these came.
        extension: the student's own deadline.
        reason: the kind of doubt that the line is about.
    """

    student: str
    task: str
    points: float | None
    comment: str
    answers: str
    hand_in: str
    handed_in: datetime | None
    extension: datetime | None
    reason: str


def waiting_table(results: ScoredResults) -> str:
    """Return the table as CSV, or '' if no grade waits. It has a line for each task or file in doubt."""
    lines = [line for result in results.results for wait in result.waits for line in _lines_for(result, wait)]
    lines.sort(key=lambda line: line["reason"] == Kind.WRITTEN)  # these need nothing here
    rows = ([line.get(column, "") for column in _COLUMNS] for line in (_EXAMPLE, *lines))
    return as_quoted_csv([_COLUMNS, *rows], ",") if lines else ""


def _lines_for(result: ScoredResult, wait: Wait) -> Iterator[dict[str, str]]:
    line = {"student": result.student, "reason": wait.kind, "otherwise": wait.otherwise, "why": wait.why}
    line["now"] = points_to_import(result)
    in_doubt = (mark for mark in result.marks if mark.exercise in wait.tasks)
    by_place: dict[str, dict[str, str]] = defaultdict(dict)  # the hashes of the answers, by notebook or task, and task
    for mark in in_doubt:
        by_place[wait.missing_notebooks.get(mark.exercise, mark.exercise)][mark.exercise] = mark.account.all_answers
    for place, answers in by_place.items():
        if len(answers) == 1:
            [(task, hashes)] = answers.items()
            yield line | {"task or file": task, "id": _BEFORE_ANSWERS + hashes}
        else:
            yield line | {"task or file": place, "id": _BEFORE_TASKS + urlencode(answers)}
    for hand_in, files in wait.files.items():
        yield line | {"task or file": files, "id": hand_in}
    if not (wait.tasks or wait.files):
        yield line


def entries_in(file: Path, encoding: str) -> list[Entry]:
    """Return what the instructor has entered. A spreadsheet may have sorted the table.

    Raises:
        RaftLabError: a column is missing, or an entry is not clear or does not fit its line.
    """
    if not (file.is_file() and file.read_bytes().strip()):
        return []
    _, rows = read_rows(file, _COLUMNS.count, encoding)
    header = max(rows, key=lambda row: sum(map(_COLUMNS.count, row)))
    if missing := [column for column in _COLUMNS if column not in header]:
        raise RaftLabError(f"{file} lacks the column {missing[0]}. Undo that edit, or delete the file for a new one.")
    cells = (zip(header, map(unescaped, row), strict=False) for row in rows if row != header)
    lines = [dict.fromkeys(_COLUMNS, "") | dict(pairs) for pairs in cells]
    clear = in_a_clear_form([line[column] for line in lines for column in _TIMES])
    if notes := [column for column in header if column not in _COLUMNS and any(one.get(column) for one in lines)]:
        raise RaftLabError(f"Grading replaces {file}, so your column {notes[0]!r} would be lost. Move it.")
    entries: list[Entry] = []
    for line in lines:
        if line["student"] != _EXAMPLE["student"] and any(line[column] for column in _TO_FILL_IN):
            try:
                entries += map(_entry_in, _for_each_task(line | {column: clear[line[column]] for column in _TIMES}))
            except RaftLabError as error:
                raise RaftLabError(f"In {file}, check the line for {line['student']}: {error}.") from None
    for one, other in combinations(entries, 2):
        if one.student == other.student and (twice := _given_twice(one, other)):
            raise RaftLabError(f"In {file}, two lines for {one.student} have different {twice}. Keep one of them.")
    return entries


def refuse_unfitting(entry: Entry, student: str, settings: Settings, file: Path) -> None:
    """Check an entry of this `file` against the settings, which know its student by the name `student`.

    Raises:
        RaftLabError: it would undo a later correction, its time is impossible, or it extends no deadline.
    """
    # A spreadsheet that is still open may save an old entry again.
    if entry.points is not None and entry.reason != Kind.TYPED:
        for saved in settings.corrections:
            is_settled = (saved.student, saved.task, saved.answers) == (student, entry.task, entry.answers)
            if is_settled and saved.points != entry.points:
                raise RaftLabError(
                    f"{file} seems to be an old copy, because you have given {entry.student} other points for "
                    f"{entry.task}. Delete the file. To change these points, use `correct`."
                )
    if entry.handed_in:
        time = zoned(entry.handed_in, settings.zone)
        is_too_early = settings.deadline and time < settings.deadline - _LONGEST_ASSIGNMENT
        if is_too_early or time > held.now():
            raise RaftLabError(f"In {file}, check the year, month and day of {entry.student}'s file.")
    if entry.extension and not settings.deadline:
        raise RaftLabError(f"{file} has an extension for {entry.student}, but there is no deadline.")


def _given_twice(one: Entry, other: Entry) -> str:
    """Return what two lines of a student contradict each other about, or ''."""
    values = {
        "points": (one.points, other.points) if one.task == other.task else (),
        "times": (one.handed_in, other.handed_in) if one.hand_in == other.hand_in else (),
        "extensions": (one.extension, other.extension),
    }
    return next((what for what, pair in values.items() if len(set(pair) - {None}) > 1), "")


def _for_each_task(line: dict[str, str]) -> list[dict[str, str]]:
    """Turn the line of a missing notebook into a line for each of its tasks. Leave any other line as it is."""
    tasks = parse_qsl(line["id"].removeprefix(_BEFORE_TASKS)) if line["id"].startswith(_BEFORE_TASKS) else []
    if tasks and line["points"] and number(line["points"]) != 0:
        raise RaftLabError("a missing notebook takes only 0 points. Grade its file, or give points with `correct`")
    return [line | {"task or file": task, "id": _BEFORE_ANSWERS + hashes} for task, hashes in tasks] or [line]


def _entry_in(line: dict[str, str]) -> Entry:
    points, is_about_task = number(line["points"]), line["id"].startswith(_BEFORE_ANSWERS)
    if (line["points"] or line["comment"]) and not is_about_task:
        raise RaftLabError("it is about no task, so it takes no points. Give them in written.csv, or with `correct`")
    if (line["points"] or line["comment"]) and points is None:
        raise RaftLabError("it needs points such as 2 or 1.5")
    if line["handed in"] and (is_about_task or not line["id"]):
        raise RaftLabError("it is about no file's time, so leave the column `handed in` empty")
    try:
        handed_in, extension = (read_deadline(line[column]) if line[column] else None for column in _TIMES)
    except RaftLabError:
        raise RaftLabError(f"a time is not clear. Write it like {_EXAMPLE['handed in']}") from None
    answers = line["id"].removeprefix(_BEFORE_ANSWERS)
    student, task = line["student"], line["task or file"]
    return Entry(student, task, points, line["comment"], answers, line["id"], handed_in, extension, line["reason"])
