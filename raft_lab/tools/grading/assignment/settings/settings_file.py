"""Read assignment.toml. A line that is wrong or would have no effect stops the command, with advice."""

import re
from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import date, datetime, tzinfo
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole
from raft_lab.base.terminal import own_command
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.settings import settings_values
from raft_lab.tools.grading.assignment.settings.settings import (
    SETTINGS_FILE,
    THIS_VERSION,
    VERSIONS_WITH_THESE_TASKS,
    Correction,
    Late,
    Settings,
)
from raft_lab.tools.grading.assignment.settings.settings_values import (
    CORRECTION,
    LATE,
    TABLES,
    TOP_LEVEL,
    Reader,
    WrongValue,
)
from raft_lab.tools.grading.assignment.settings.toml_file import Place, TomlFile
from raft_lab.tools.grading.classroom.dates import zoned
from raft_lab.tools.grading.own.pitfalls import advice_on
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.submissions.written_cells import NAME

MAX_SETTINGS_BYTES = 2**20

_SAVED_BY_NOTEPAD = f"{SETTINGS_FILE}.txt"
_KEYS_OF_OPTIONS = {"roster": "class_list", "tasks": "own_tasks", "latest": "counts"}
_NEEDS = {
    "levels": "program",
    "partial_credit": "program",
    "group_work": "class_list",
    "quiz": "class_list",
    "late": "deadline",
    "extensions": "deadline",
}
_EXCLUDES = {
    "quiz": ("lessons", "part", "exercises", "own_tasks", "program", "seed", "group_work", "written"),
    "program": ("lessons", "part", "exercises", "written"),
}


def has_settings(folder: Path) -> bool:
    """Return whether a folder is meant as an assignment, even if its settings cannot be read."""
    return any((folder / name).is_file() for name in (SETTINGS_FILE, _SAVED_BY_NOTEPAD))


def read_text(folder: Path) -> str:
    """Return the text of a folder's settings.

    Raises:
        RaftLabError: the file is missing, too large or no text in UTF-8, or an editor has saved it under another name.
    """
    file = folder / SETTINGS_FILE
    if (folder / _SAVED_BY_NOTEPAD).exists():
        raise RaftLabError(
            f"{folder / _SAVED_BY_NOTEPAD} has no effect, because an editor has added .txt to its name. "
            f"Rename it to {SETTINGS_FILE}, or delete it"
        )
    if not file.exists():
        command = own_command("assign", folder, "--lessons", "01")
        raise RaftLabError(f"{folder} has no {SETTINGS_FILE}. Make the assignment first, as in: {command}")
    if file.stat().st_size > MAX_SETTINGS_BYTES:
        raise RaftLabError(f"{file} cannot be read: it is larger than {MAX_SETTINGS_BYTES // 2**20} MiB")
    try:
        return read_whole(file)
    except Unreadable as why:
        raise RaftLabError(f"{file} cannot be read: {why}") from None


def settings_in(text: str, file: Path) -> Settings:
    """Return the settings in the `text` of a `file`. This runs the instructor's file of tasks, if there is one.

    The names of students are not checked, because that may take the downloads.

    Raises:
        RaftLabError: the text has a mistake, names a file or a task that does not exist, or is for another version.
    """
    toml = TomlFile(text, file)
    _refuse_other_version(toml)  # first, since a later version may have other keys
    settings = _settings(toml)
    _refuse_missing_keys(toml, settings)
    _refuse_keys_without_effect(toml, settings)
    for key, path in (("class_list", settings.class_list), ("own_tasks", settings.own_tasks)):
        if path and not (file.parent / path).is_file():
            raise toml.mistake((key,), f"there is no file {file.parent / path}")
    _refuse_unknown_tasks(toml, settings, settings.course(file.parent))
    return settings


def unchecked_settings_in(text: str, file: Path) -> Settings:
    """Return what a text says, without checking its version, files and tasks. This runs no code."""
    return _settings(TomlFile(text, file))


# --- Keys and values ---


def _settings(toml: TomlFile) -> Settings:
    keys = {key: value for key, value in toml.values.items() if key not in TABLES}
    settings = Settings(**_values(toml, (), keys, TOP_LEVEL))
    deadline = settings.deadline
    if deadline and not deadline.tzinfo:
        raise toml.mistake(
            ("deadline",),
            "the deadline needs a time zone, so that every computer gives the same grades. "
            f"For this computer's zone, write: deadline = {zoned(deadline).isoformat()}",
        )
    return replace(
        settings,
        written=FrozenMap(_by_name(toml, "written", settings_values.QUESTION)),
        points=FrozenMap(_by_name(toml, "points", settings_values.points)),
        late=_late(toml),
        extensions=_extensions(toml, settings.zone),
        times=FrozenMap(_by_name(toml, "times", settings_values.minute)),
        corrections=_corrections(toml),
    )


def _values(toml: TomlFile, place: Place, table: object, readers: Mapping[str, Reader]) -> dict[str, Any]:
    """Read the `table` at a `place`. It may have only the keys of the `readers`."""
    if not isinstance(table, dict):
        raise toml.mistake(place, f"write [{place[0]}] in a line of its own, and its settings below it")
    values = {}
    for key, value in table.items():
        if key not in readers:
            raise toml.mistake((*place, key), _about_unknown_key(key, value, readers if place else [*readers, *TABLES]))
        try:
            values[key] = readers[key](value)
        except WrongValue as kind:
            if isinstance(value, dict):
                what = f'{key} must be {kind}. If a name has a dot, put it in quotes, as in "a.lee" = …'
            else:
                what = f"{key} must be {kind}"
            raise toml.mistake((*place, key), what) from None
    return values


def _about_unknown_key(key: str, value: object, known: Collection[str]) -> str:
    """Say where a key belongs, or which key was meant."""
    if key in TOP_LEVEL:
        return f"{key} does not belong to the table above it. Move this line to the top of the file"
    for header, keys in (("[late]", LATE), ("[[corrections]]", CORRECTION), ("[points]", OURS.points)):
        if key in keys:
            return f"{key} belongs below the line {header}. Add that line, or remove the # in front of it"
    advice = advice_on(_KEYS_OF_OPTIONS.get(key, key), known, "settings here")
    if isinstance(value, date):
        return f"there is no setting {key!r} (a student's deadline belongs below the line [extensions]); {advice}"
    return f"there is no setting {key!r}; {advice}"


def _by_name(toml: TomlFile, header: str, reader: Reader) -> dict[str, Any]:
    """Read a table whose keys are the names of tasks or students."""
    table = toml.values.get(header, {})
    names = set(table) - {*TOP_LEVEL, *LATE, *CORRECTION} if isinstance(table, dict) else set()
    return _values(toml, (header,), table, dict.fromkeys(names, reader))


def _late(toml: TomlFile) -> Late | None:
    values = _values(toml, ("late",), toml.values.get("late", {}), LATE)
    if not values:
        return None
    if "percent_per_day" not in values:  # a few minutes of grace must not let all late files count in full
        values.setdefault("last_day", 0)
    return Late(**values)


def _extensions(toml: TomlFile, zone: tzinfo | None) -> FrozenMap[str, datetime]:
    """Return the students' own deadlines. One without a time zone has that of the class's deadline."""
    times = _by_name(toml, "extensions", settings_values.minute)
    return FrozenMap({student: zoned(time, zone) for student, time in times.items()})


def _corrections(toml: TomlFile) -> tuple[Correction, ...]:
    tables = toml.values.get("corrections", [])
    if not isinstance(tables, list):
        raise toml.mistake(("corrections",), "begin each correction with the line [[corrections]], in double brackets")
    corrections = []
    for number, table in enumerate(tables):
        place = ("corrections", number)
        values = _values(toml, place, table, CORRECTION)
        for key in ("student", "task", "points"):
            if key not in values:
                raise toml.mistake(place, f"this correction needs a line {key} = …")
        corrections.append(Correction(**values))
    return tuple(corrections)


# --- Whether the settings fit together ---


def _refuse_other_version(toml: TomlFile) -> None:
    version = str(toml.values.get("version", THIS_VERSION))
    if ".".join(version.split(".")[:2]) not in VERSIONS_WITH_THESE_TASKS:
        raise toml.mistake(
            ("version",),
            f"this assignment is for raft_lab {version}, but you have {THIS_VERSION}, whose checks may give other "
            f'points. Install that version, or write version = "{THIS_VERSION}" to grade all answers again',
        )


def _refuse_missing_keys(toml: TomlFile, settings: Settings) -> None:
    if "seed" not in toml.values and not settings.quiz:
        raise toml.mistake(
            (),
            "the line with the seed is missing. Restore it, since another seed may change grades. "
            "If it is lost, write seed = and a long random number at the top",
        )
    if "version" not in toml.values:
        raise toml.mistake((), f'the version is missing. Write version = "{THIS_VERSION}" at the top')
    if not settings.title.strip():
        raise toml.mistake(("title",), 'the title is missing. Write a line such as title = "Homework 1" at the top')


def _refuse_keys_without_effect(toml: TomlFile, settings: Settings) -> None:
    for key, needed in _NEEDS.items():
        if getattr(settings, key) and not getattr(settings, needed):
            raise toml.mistake((key,), f"{key!r} needs a line {needed} = … at the top of the file")
    for kind, keys in _EXCLUDES.items():
        for key in keys:
            if getattr(settings, kind) and getattr(settings, key):
                raise toml.mistake((key,), f"{key!r} does not apply to a {kind}. Remove this line")
    if any("/" in name for name in settings.program):
        raise toml.mistake(("program",), "program must be a file's name without folders")


def _refuse_unknown_tasks(toml: TomlFile, settings: Settings, course: Course) -> None:
    for lesson in settings.lessons:
        short_names = [course.short_name(name) for name in course.lessons]
        if lesson not in (*course.lessons, *short_names):
            advice = advice_on(lesson, short_names, "lessons with tasks")
            raise toml.mistake(("lessons",), f"there is no lesson {lesson!r} with tasks; {advice}")
    for name in settings.exercises:
        if name not in course.points:
            raise toml.mistake(("exercises",), f"there is no task {name!r}; {advice_on(name, course.tasks, 'tasks')}")
    for name in settings.written:
        if name in course.points:
            raise toml.mistake(("written", name), f"{name} is the name of a task. Give the question another one")
        if not re.fullmatch(NAME, name):
            raise toml.mistake(("written", name), "Name a question with up to 40 letters, digits and hyphens")

    settings = replace(settings, handed_out=())  # the instructor may be about to hand out more
    assigned = settings.assigned(course)
    named: dict[Place, str] = {("points", name): name for name in settings.points}
    for number, correction in enumerate(settings.corrections):
        named["corrections", number, "task"] = correction.task
    for place, name in named.items():
        if name not in assigned:
            raise toml.mistake(place, f"this assignment has no task {name!r}; {advice_on(name, assigned, 'tasks')}")
    if not settings.max_points(course):
        raise toml.mistake(("points",), "all tasks have 0 points, so there is nothing to grade")
