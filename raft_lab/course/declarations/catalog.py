"""Find the exercises and puzzles that the lessons declare."""

import sys
from functools import cache
from importlib import import_module
from types import ModuleType
from typing import Any

from raft_lab.course.folders import folder_of, lesson_folders


def modules() -> tuple[str, ...]:
    """Return the names of the modules that declare the lessons' tasks, in order."""
    return tuple(folder.module("tasks") for folder in lesson_folders() if folder.has_tasks)


def tasks_of(lesson: str) -> list[Any]:
    """Return the graded tasks of the lesson with a number such as "01", without importing the other lessons."""
    folder = folder_of(lesson)
    return list(folder.load("tasks").LESSON.tasks) if folder.has_tasks else []


def declared(name: str) -> Any:
    """Return the exercise or puzzle that a lesson declares under a name, or None.

    Lessons are imported in order up to the one that declares it, since the later ones also load etcd and Kubernetes.

    Args:
        name: the name by which notebooks import it, such as "REQUEST_VOTE".
    """
    for lesson in modules():
        exercises = _exercises_in(import_module(lesson))
        if name in exercises:
            return exercises[name]
    return None


def all_declared() -> list[str]:
    """Return the names of all exercises and puzzles. This imports every lesson."""
    names: list[str] = []
    for lesson in modules():
        names += _exercises_in(import_module(lesson))
    return names


def name_of(exercise: object) -> str:
    """Return the name by which notebooks import one of the lessons' exercises, such as "REQUEST_VOTE"."""
    return _names_by_id()[id(exercise)]


def imported_name_of(exercise: object) -> str:
    """Return the same as `name_of` without importing any lesson, or '' if no imported lesson has the exercise."""
    lessons = (sys.modules[lesson] for lesson in modules() if lesson in sys.modules)
    names = (name for lesson in lessons for name, value in _exercises_in(lesson).items() if value is exercise)
    return next(names, "")


@cache
def _names_by_id() -> dict[int, str]:
    return {id(declared(name)): name for name in reversed(all_declared())}  # of two names, the first one counts


def _exercises_in(lesson: ModuleType) -> dict[str, Any]:
    """Return a lesson's exercises and puzzles by name: its constants that have a method `check`."""
    return {name: value for name, value in vars(lesson).items() if name.isupper() and hasattr(value, "check")}
