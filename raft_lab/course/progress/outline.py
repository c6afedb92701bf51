"""The lessons of the course, and everything in them that can earn a tick."""

import functools
import re
import tomllib
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value
from raft_lab.course.declarations import catalog
from raft_lab.course.folders import folder_of, lesson_folders
from raft_lab.course.lessons.declaration import Task, task_of

MINUTES = Path(__file__).with_name("minutes.toml")
_AFTERNOON_MINUTES = 150  # from here on, minutes would suggest a precision that the estimate lacks


class Item(Value):
    """An exercise, a puzzle, or a goal in a lab.

    Attributes:
        notebook: the name of its lesson's notebook, without ".ipynb".
        name: its name in that lesson.
        title: what it asks for, in a few words.
        task: how it is graded, or None if it is not.
        is_part: whether it is only a step towards a goal. It is saved like a tick, but no map counts it.
    """

    notebook: str
    name: str
    title: str
    task: Task | None = None
    is_part: bool = False

    @property
    def key(self) -> str:
        """Its name among all achievements, which is also a valid name for a file and for a Python module."""
        prefix = "part" if self.is_part else "lesson"
        return f"{prefix}_{self.notebook[:2]}_" + re.sub(r"[^a-z0-9]+", "_", self.name.lower())

    def part(self, name: str) -> "Item":
        """Return a step towards this goal."""
        return Item(self.notebook, f"{self.name} {name}", self.title, is_part=True)

    @property
    def points(self) -> float:
        """How many points it earns."""
        return self.task.exercise.points if self.task else 0.0


class Stop(Value):
    """A lesson on the map.

    Attributes:
        notebook: the name of its notebook, without ".ipynb".
        title: its name.
        question: what it is about.
        minutes: about how long it takes.
        items: what can earn a tick in it.
        is_optional: whether it goes further than the course, which can be finished without it.
        extra: the names of the items without which it is finished, too.
        shared: the names of the items that earlier lessons also give.
        earlier_goals: the goals that only its earlier editions have. They are not among its items.
        parts: the minutes of each of its parts. They add up to `minutes`.
        part_1: the names of the items in its first part, if it has two.
    """

    notebook: str
    title: str
    question: str
    minutes: int
    items: tuple[Item, ...]
    is_optional: bool = False
    extra: tuple[str, ...] = ()
    shared: tuple[str, ...] = ()
    earlier_goals: tuple[Item, ...] = ()
    parts: tuple[int, ...] = ()
    part_1: tuple[str, ...] = ()

    @property
    def needed(self) -> tuple[Item, ...]:
        """The items that finish it."""
        return tuple(item for item in self.items if item.name not in self.extra)

    @property
    def has_two_parts(self) -> bool:
        """Whether it explains the idea in part 1, and builds it in part 2."""
        return len(self.parts) == 2

    def duration(self, unit: str = "minutes") -> str:
        """Return "70 minutes", "25 + 45 minutes" for two parts, or "an afternoon". `unit` is the word for minutes."""
        if self.has_two_parts:
            return f"{self.parts[0]} + {self.parts[1]} {unit}"
        return "an afternoon" if self.minutes >= _AFTERNOON_MINUTES else f"{self.minutes} {unit}"

    @property
    def number(self) -> str:
        """Its number, with two digits."""
        return self.notebook[:2]

    @property
    def name(self) -> str:
        """Its number and its title."""
        return f"{self.number} {self.title}"


def _listed(notebook: str, kind: str) -> list[Item]:
    """Return a lesson's "goals", "earlier_goals" or "puzzles" in lesson.toml."""
    return [Item(notebook, name, title) for name, title in folder_of(notebook).outline.get(kind, {}).items()]


def _graded(task: Task) -> Item:
    return Item(task.lesson, task.name, task.title, task)


def stops() -> tuple[Stop, ...]:
    """Return all lessons in the order of their numbers. This imports the exercises of every lesson."""
    return tuple(stop_of(folder.notebook[:2]) for folder in lesson_folders())


@functools.cache
def stop_of(number: str) -> Stop:
    """Return the lesson with a number such as "01". This imports only its own exercises."""
    notebook, table = folder_of(number).notebook, folder_of(number).outline
    by_name = {task.name: task for task in catalog.tasks_of(number)}
    in_order = dict.fromkeys([*table.get("order", ()), *by_name])  # a task that `order` omits comes last
    graded = [_graded(by_name[name]) for name in in_order]
    parts = tuple(tomllib.loads(MINUTES.read_text(encoding="utf-8"))[notebook])
    return Stop(
        notebook,
        table["title"],
        table["question"],
        sum(parts),
        (*_listed(notebook, "goals"), *_listed(notebook, "puzzles"), *graded),
        is_optional=table.get("optional", False),
        extra=tuple(table.get("extra", ())),
        shared=tuple(table.get("shared", ())),
        earlier_goals=tuple(_listed(notebook, "earlier_goals")),
        parts=parts,
        part_1=tuple(table.get("part_1", ())),
    )


def handlers(lessons: Iterable[str] = ("01", "02", "03", "04", "05")) -> dict[Any, Item]:
    """Return the exercises of some lessons in which students write a handler that Raft's server lacks, in order."""
    found: dict[Any, Item] = {}
    for stop in map(stop_of, lessons):
        for item in stop.items:
            exercise: object = item.task.exercise if item.task else None
            if getattr(exercise, "missing", None):
                found[exercise] = item
    return found


def item_of(exercise: object) -> Item | None:
    """Return the item for an exercise or a puzzle, or None if the map does not have it."""
    if task := task_of(exercise):
        return _graded(task) if task.is_ours else None
    if not hasattr(exercise, "milestones"):  # only a puzzle has them
        return None
    puzzles = (item for folder in lesson_folders() for item in _listed(folder.notebook, "puzzles"))
    return next((item for item in puzzles if catalog.declared(item.name) is exercise), None)


def goal(lesson: int | str, name: str) -> Item:
    """Return a goal that lesson.toml lists.

    Raises:
        ValueError: if that lesson has no such goal.
    """
    number = str(lesson).zfill(2)
    notebooks = [folder.notebook for folder in lesson_folders() if folder.notebook[:2] == number]
    goals = [item for notebook in notebooks for kind in ("goals", "earlier_goals") for item in _listed(notebook, kind)]
    for item in goals:
        if item.name == name:
            return item
    raise ValueError(f"lesson {number} has no goal {name!r}; lesson.toml lists {[item.name for item in goals]}")
