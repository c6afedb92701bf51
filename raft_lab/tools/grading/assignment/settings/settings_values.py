"""The keys of assignment.toml, and the kind of value that each takes.

Each reader returns a value as `Settings` has it, or raises a `WrongValue`.
"""

from collections.abc import Callable
from datetime import datetime
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.classroom.dates import read_deadline
from raft_lab.tools.grading.register import LEVEL_OF

MAX_NUMBER = 1_000_000  # for points, minutes and days

Reader = Callable[[object], Any]


class WrongValue(Exception):
    """A value has the wrong kind. The message says what it must be."""


def points(value: object) -> float:
    """Read a number of points."""
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value <= MAX_NUMBER:
        raise WrongValue(f"a number from 0 to {MAX_NUMBER:,} without quotes")
    return float(value)


def minute(value: object) -> datetime:
    """Read a deadline. It has a time zone only if the file names one."""
    try:
        return read_deadline(str(value))
    except RaftLabError:
        raise WrongValue("a time such as 2026-10-05T23:59:00-05:00") from None


def _text(value: object) -> str:
    if type(value) not in (str, int, float):  # a student's ID or a version may lack its quotes
        raise WrongValue("a text in quotes")
    return str(value)


def _path(value: object) -> str:
    path = _text(value)
    if any(character < " " for character in path):  # TOML has read the \t in "own\tasks.py" as a tab
        raise WrongValue("a path with / instead of \\")
    return path.replace("\\", "/")


def _switch(value: object) -> bool:
    if not isinstance(value, bool):
        raise WrongValue("true or false without quotes")
    return value


def _seed(value: object) -> int:
    if type(value) is not int or value < 0:
        raise WrongValue("a whole number without quotes, 0 or more")
    return value


def _part(value: object) -> int:
    if type(value) is not int or value not in (1, 2):
        raise WrongValue("1 or 2 without quotes")
    return value


def _count(value: object) -> int:
    if type(value) is not int or not 0 <= value <= MAX_NUMBER:
        raise WrongValue(f"a whole number from 0 to {MAX_NUMBER:,} without quotes")
    return value


def _percent(value: object) -> float:
    # An instructor who writes 0.1 almost certainly means 10%.
    if isinstance(value, bool) or not isinstance(value, int | float) or not (value == 0 or 1 <= value <= 100):
        raise WrongValue("0 or a number from 1 to 100, such as 10 for 10%")
    return float(value)


def _counts(value: object) -> str:
    word = str(value).lower()
    if word not in ("best", "latest"):
        raise WrongValue('"best" or "latest"')
    return word


def _texts(value: object) -> tuple[str, ...]:
    """Read a list. A single item needs no brackets."""
    return tuple(map(_text, value if isinstance(value, list) else [value]))


def _names(value: object) -> tuple[str, ...]:
    """Read a list, which may also be written as on the command line: "01,02"."""
    return tuple(name.strip() for text in _texts(value) for name in text.split(","))


def _lessons(value: object) -> tuple[str, ...]:
    return tuple(name.zfill(2) if name.isdigit() else name for name in _names(value))


def _places(value: object) -> FrozenMap[str, str]:
    if not isinstance(value, dict):
        raise WrongValue('a lesson for each task, such as {four-servers = "01-leader-election"}')
    return FrozenMap({task: _text(lesson) for task, lesson in value.items()})


def _levels(value: object) -> tuple[int, ...]:
    numbers = _names(value)
    if any(f"level-{number}" not in LEVEL_OF for number in numbers):
        raise WrongValue(f"a list of numbers from 1 to {len(LEVEL_OF)}")
    return tuple(map(int, numbers))


QUESTION: Reader = _text
TOP_LEVEL: dict[str, Reader] = {
    "title": _text,
    "lessons": _lessons,
    "part": _part,
    "exercises": _names,
    "extra_tasks": _switch,
    "tasks_added_in_2_1": _switch,
    "handed_out": _names,
    "own_tasks": _path,
    "places": _places,
    "program": _texts,
    "levels": _levels,
    "partial_credit": _switch,
    "quiz": _switch,
    "version": _text,
    "seed": _seed,
    "deadline": minute,
    "class_list": _path,
    "counts": _counts,
    "group_work": _switch,
    "unknown_times_are_on_time": _switch,
    "stamps": _names,
    "release_answers": _switch,
    "show_solutions": _switch,
    "import_anyway": _texts,
    "leave_out": _texts,
}
LATE: dict[str, Reader] = {
    "grace_minutes": _count,
    "percent_per_day": _percent,
    "last_day": _count,
    "if_time_unknown": _count,
}
CORRECTION: dict[str, Reader] = {"student": _text, "task": _text, "points": points, "reason": _text, "answers": _text}
TABLES = ("written", "points", "late", "extensions", "times", "corrections")
