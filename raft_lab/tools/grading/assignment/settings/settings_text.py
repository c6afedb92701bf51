"""Write the text of assignment.toml, and change it without losing the instructor's comments."""

from collections.abc import Collection, Mapping
from dataclasses import asdict
from datetime import datetime, timedelta
from typing import Any

import tomlkit

from raft_lab.tools.grading.assignment.settings.settings import CLASS_LIST, Correction, Late, Settings
from raft_lab.tools.grading.assignment.settings.settings_values import TOP_LEVEL
from raft_lab.tools.grading.classroom.dates import zoned

_INTRODUCTION = """\
# The settings of a raft_lab assignment. Keep this file private. Paths are relative to it.
# A line with # in front has no effect. To use it, remove the #. Then run `raft-lab grade` again."""
_COMMENT_COLUMN = 28
_COMMENTS = {
    "title": "also names the column in Canvas",
    "exercises": "if it names some tasks of a lesson, only those count; a challenge or an extra task only adds",
    "extra_tasks": "an extra task counts only if exercises names it",
    "tasks_added_in_2_1": "without this line, a lesson has only the tasks of version 2.0",
    "handed_out": "no other task can count; `assign` keeps this up to date",
    "program": "the file to run; of several, the first that is there",
    "partial_credit": "up to half of the points at a level that fails",
    "version": "another version of raft_lab stops and asks",
    "seed": "chooses the checks' random cases; keep it secret",
    "deadline": "with its time zone, so that every computer agrees",
    "counts": 'which answer to a task counts: "best" (the default) or "latest"',
    "group_work": "needs a column Group in the class list",
    "unknown_times_are_on_time": "otherwise, a grade waits if such a time decides it",
    "stamps": "a notebook with another stamp is from another assignment",
    "[written]": "the questions in the notebooks; `raft-lab grade` puts the answers into written.csv",
    "[points]": "0 leaves a task out. Tell students: their notebooks still show the usual points",
    "[late]": "without this table, files after the deadline do not count",
    "percent_per_day": "of the points earned, for each day that has begun",
    "last_day": "later files do not count",
    "if_time_unknown": "Canvas only marks a file as LATE; count this many days",
    "[extensions]": "later deadlines, by name, ID or email address",
    "[times]": "when files came, as you have entered it in waiting.csv",
}
_ABOUT_CORRECTIONS = "# `raft-lab correct` adds your corrections below. To take one back, delete its lines."
_EXAMPLE_OF_DEADLINE = datetime(2026, 10, 5, 23, 59)
_EXAMPLE_OF_LATE = Late(grace_minutes=15, percent_per_day=10, last_day=3, if_time_unknown=1)


def text_of(settings: Settings, usual_points: Mapping[str, float] | None = None, student: str = "") -> str:
    """Return the text of a new file. For most of what is not set, it has an example as a comment.

    Args:
        settings: what the file says.
        usual_points: the tasks of the assignment, for the example of weights.
        student: a student of the class, for the example of an extension.
    """
    deadline = settings.deadline or zoned(_EXAMPLE_OF_DEADLINE)
    paragraphs = [
        _INTRODUCTION,
        _top_level(settings, deadline),
        *([_table("[written]", settings.written, example={})] if settings.written else []),
        _table("[points]", settings.points, example=usual_points or {}),
        _table("[late]", _filled(settings.late) if settings.late else {}, example=_filled(_EXAMPLE_OF_LATE)),
        _table("[extensions]", settings.extensions, example={student or "cleo@uni.edu": deadline + timedelta(days=3)}),
        _ABOUT_CORRECTIONS,
        *map(_correction, settings.corrections),
    ]
    return "\n\n".join(paragraphs) + "\n"


def with_setting(text: str, key: str, value: object) -> str:
    """Return the text of valid settings with another value for a key at the top level."""
    document = tomlkit.parse(text)
    if key in document:
        document[key] = _for_toml(value)
        return tomlkit.dumps(document)
    lines = text.split("\n")
    first_table = next((number for number, line in enumerate(lines) if line.lstrip().startswith("[")), len(lines))
    for number, line in enumerate(lines[:first_table]):
        if line.startswith(f"# {key} = "):  # our example
            lines[number] = _line(key, value)
            return "\n".join(lines)
    return f"{_line(key, value)}\n{text}"


def without_weights(text: str, tasks: Collection[str]) -> str:
    """Return the text of valid settings without the lines for these tasks in the table of points."""
    document: Any = tomlkit.parse(text)
    for task in tasks:
        del document["points"][task]
    return tomlkit.dumps(document)


def with_correction(text: str, correction: Correction, replaces: Collection[Correction] = ()) -> str:
    """Return the text of valid settings with a correction, instead of earlier ones for the same student and task.

    Args:
        text: the settings.
        correction: the new correction.
        replaces: earlier corrections that call the same student by another name.
    """
    document = tomlkit.parse(text)
    tables: Any = document.get("corrections")
    outdated = {(earlier.student, earlier.task) for earlier in (correction, *replaces)}
    numbers = [
        number for number, table in enumerate(tables or ()) if (str(table["student"]), table["task"]) in outdated
    ]
    values = {key: _for_toml(value) for key, value in _filled(correction).items()}
    if numbers:
        table = tables[numbers[0]]  # it is changed in its place, so that the comments around it stay
        for key in set(table) - set(values):
            del table[key]
        table.update(values)
        for number in reversed(numbers[1:]):
            del tables[number]
    elif isinstance(tables, tomlkit.items.Array):  # the instructor has written corrections = [{…}]
        tables.append(values)
    else:
        return f"{text.rstrip()}\n\n{_correction(correction)}\n"
    return tomlkit.dumps(document)


def with_entry(text: str, table: str, key: str, value: object) -> str:
    """Return the text of valid settings with this value for a key in a table, which may be new."""
    document: Any = tomlkit.parse(text)
    if table in document:
        document[table][key] = _for_toml(value)
        return tomlkit.dumps(document)
    lines = text.rstrip().split("\n")
    example = next((number for number, line in enumerate(lines) if line.startswith(f"# [{table}]")), None)
    if example is None:
        lines += ["", _table(f"[{table}]", {key: value}, example={})]
    else:  # otherwise, the table would be there twice once the instructor removes the #
        lines[example] = _table(f"[{table}]", {key: value}, example={})
    return "\n".join(lines) + "\n"


def statement(key: str, value: object) -> str:
    """Return the line that gives a key this value."""
    return tomlkit.dumps({key: _for_toml(value)}).rstrip()


def _top_level(settings: Settings, deadline: datetime) -> str:
    required = ["title", "version"]
    examples: dict[str, object] = {"deadline": deadline, "class_list": CLASS_LIST, "counts": "latest"}
    examples["unknown_times_are_on_time"] = True
    if not settings.quiz:
        required.append("seed")
        examples["group_work"] = True
    if settings.program:
        examples |= {"levels": (1, 2, 3), "partial_credit": True}
    lines = []
    for key in TOP_LEVEL:
        value = getattr(settings, key)
        if key in required or value != getattr(Settings(), key):
            lines.append(_line(key, value))
        elif key in examples:
            lines.append(f"# {_line(key, examples[key])}")
    return "\n".join(lines)


def _table(header: str, values: Mapping[str, object], example: Mapping[str, object]) -> str:
    """Return a table with these values. If there are none, return the example as a comment."""
    lines = [_explained(header, header), *(_line(key, value) for key, value in (values or example).items())]
    return "\n".join(line if values else f"# {line}" for line in lines)


def _correction(correction: Correction) -> str:
    return _table("[[corrections]]", _filled(correction), example={})


def _filled(table: Late | Correction) -> dict[str, object]:
    return {key: value for key, value in asdict(table).items() if value not in (None, "")}


def _line(key: str, value: object) -> str:
    return _explained(statement(key, value), key)


def _explained(line: str, key: str) -> str:
    return f"{line:{_COMMENT_COLUMN}} # {_COMMENTS[key]}" if key in _COMMENTS else line


def _for_toml(value: object) -> object:
    """Return a value as a person would write it: 5 instead of 5.0, and a time with its offset even in UTC."""
    if isinstance(value, float) and value.is_integer():
        return int(value)
    if isinstance(value, Mapping):
        table = tomlkit.inline_table()
        table.update(value)
        return table
    if isinstance(value, datetime):
        return tomlkit.value(value.isoformat())
    if isinstance(value, str):
        return value.replace("\x1b", "\ufffd")  # tomlkit would write \e, which tomllib cannot read
    return value
