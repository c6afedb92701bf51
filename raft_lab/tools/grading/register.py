"""The tasks that a course grades, by their names and in the order of the lessons.

A `Course` is a value that is passed to everything that needs it. `OURS` has the published tasks, and `own/` makes
courses with an instructor's tasks, too.
"""

import pickle
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field, replace
from functools import cache, partial
from typing import Any, ClassVar

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.progress import outline
from raft_lab.tools.programs.level_mixes import LEVELS

LEVEL_OF = {f"level-{level.number}": level for level in LEVELS}
"""The exercises for programs."""
_LEVEL_POINTS = dict.fromkeys(LEVEL_OF, 5.0)
FIRST_PARTS = {stop.notebook: stop.part_1 for stop in outline.stops() if stop.has_two_parts}
"""The names of the shifts and tasks in part 1, for each lesson that has two parts."""
SHIFTS = {
    item.name: item for stop in outline.stops() for item in stop.items if item.name in stop.part_1 and not item.task
}
"""The goal of each shift. Shifts count only in an assignment of first parts, or if they are named."""
_SHIFT_POINTS = dict.fromkeys(SHIFTS, 2.0)
ADDED_IN_2_1 = frozenset({"start-election", "higher-term", "heartbeats", "send-entries", "append-reply", "elector"})
"""The tasks that earlier editions of the lessons lack. They must not raise the maximum of work that is that old."""
IF_IT_IS_YOURS = "If it is one of your own, add --tasks with your file"


class Handout(Value):
    """What students get for an instructor's own lesson. It contains no solutions.

    Attributes:
        notebook: the notebook as JSON, without the cells for nbgrader.
        module: the name under which the notebook imports its checks.
        checks: the code of that module.
    """

    notebook: str
    module: str
    checks: str


@dataclass(frozen=True, eq=False, repr=False)
class Course:
    """The tasks of one course, and what they are worth.

    Attributes:
        tasks: the tasks in notebooks, by name.
        level_points: what each level of a program is worth.
        handouts: the instructor's own lessons, by name.
        version: a text that changes with the instructor's files; '' if there are none.
        recipe: makes the same course again in another process, since checks cannot be pickled. `OURS` needs none.
        places: for each own task that stands in one of our lessons, the name of that lesson.
        has_earlier_drafts: whether students may have got the drafts of earlier editions, which had code in them.
        is_quiz: whether it has the personal puzzles of `quiz/` instead of tasks.
    """

    tasks: Mapping[str, Task]
    level_points: Mapping[str, float] = field(default_factory=_LEVEL_POINTS.copy)
    handouts: Mapping[str, Handout] = field(default_factory=dict)
    version: str = ""
    recipe: Callable[[], "Course"] | None = None
    places: Mapping[str, str] = field(default_factory=dict)
    has_earlier_drafts: bool = True
    is_quiz: ClassVar[bool] = False

    def __reduce__(self) -> str | tuple[Any, ...]:
        return (self.recipe, ()) if self.recipe else "OURS"

    def __dask_tokenize__(self) -> bytes:
        """Identify the course for Dask. Otherwise, it pickles and reloads every check, which breaks their classes."""
        return pickle.dumps(self)

    def __repr__(self) -> str:
        return f"<a course with {len(self.tasks)} tasks>"

    @property
    def points(self) -> dict[str, float]:
        """The most points that each shift, task and level can earn."""
        return _SHIFT_POINTS | {name: task.points for name, task in self.tasks.items()} | dict(self.level_points)

    @property
    def default_tasks(self) -> dict[str, Task]:
        """The tasks that count if an instructor names none."""
        tasks = self.tasks.values()
        return {task.name: task for task in tasks if not (task.is_capstone or task.is_challenge or task.is_extra)}

    @property
    def extra_tasks(self) -> dict[str, Task]:
        """The tasks that the lessons call extra."""
        return {name: task for name, task in self.tasks.items() if task.is_extra}

    @property
    def lessons(self) -> list[str]:
        """The names of the lessons that can be assigned: ours that have tasks, and then the instructor's."""
        ours = [task.lesson for task in self.tasks.values() if task.is_ours]
        return list(dict.fromkeys([*ours, *self.handouts]))

    @property
    def questions(self) -> set[str]:
        """The names of the multiple-choice questions."""
        return {name for name, task in self.tasks.items() if isinstance(task.exercise, Choice)}

    def handed_out(self, named: Collection[str]) -> "Course":
        """Return the course as students get it: without the challenges that are not `named`."""
        tasks = {name: task for name, task in self.tasks.items() if name in named or not task.is_challenge}
        return replace(self, tasks=tasks)

    def with_places(self, places: Mapping[str, str]) -> "Course":
        """Return the course in which these own tasks, and no others, stand in our lessons."""
        known = {name: lesson for name, lesson in places.items() if name in self.tasks}
        return self if known == self.places else replace(self, places=known)

    def tasks_of(self, lesson: str) -> list[Task]:
        """Return the tasks of the lesson with this name."""
        return [task for task in self.tasks.values() if task.lesson == lesson]

    def lesson_of(self, name: str) -> str:
        """Return the lesson that has a task or a shift, or '' for any other name."""
        if name in self.tasks:
            return self.places.get(name, self.tasks[name].lesson)
        return SHIFTS[name].notebook if name in SHIFTS else ""

    def is_in_part(self, name: str, part: int) -> bool:
        """Return whether a task or a shift may be in this part of a lesson. Part 0 has all, and own tasks fit any."""
        if not part or (name in self.tasks and not self.tasks[name].is_ours):
            return True
        first_part = FIRST_PARTS.get(self.lesson_of(name))
        return first_part is not None and part == (1 if name in first_part else 2)

    def title_of(self, name: str) -> str:
        """Return the title of a task, shift or level, or the name itself if there is none."""
        if titled := self.tasks.get(name) or SHIFTS.get(name):
            return titled.title
        return str(LEVEL_OF.get(name, name))

    def short_name(self, lesson: str) -> str:
        """Return what `--lessons` calls a lesson: the number of one of ours, or the name of an instructor's."""
        return lesson if lesson in self.handouts else lesson.partition("-")[0]

    def chosen(self, wanted: Collection[str]) -> list[str]:
        """Return the names of the lessons with these numbers or names, or all but the capstone if there are none.

        Raises:
            RaftLabError: one of them is not among `lessons`.
        """
        by_short_name = {self.short_name(lesson): lesson for lesson in self.lessons}
        if not wanted:
            return [name for name in self.lessons if not any(task.is_capstone for task in self.tasks_of(name))]
        for lesson in wanted:
            if lesson not in by_short_name and lesson not in self.lessons:
                choices = ", ".join(by_short_name)
                raise RaftLabError(f"there is no lesson {lesson!r} with exercises; choose from {choices}{self.hint}")
        return [name for short_name, name in by_short_name.items() if name in wanted or short_name in wanted]

    @property
    def hint(self) -> str:
        """What to append to a message about an unknown task or lesson."""
        return "" if self.version else f". {IF_IT_IS_YOURS}"


OURS = Course(GRADED)
"""The course as it is published."""
POINTS = OURS.points
title_of = OURS.title_of


@cache
def with_todays_drafts(course: Course) -> Course:
    """Return a course whose students got only today's drafts. To them, an earlier draft is an answer like any other."""
    return replace(course, has_earlier_drafts=False, recipe=partial(with_todays_drafts, course))


def cells_of_others(task: Task, tasks: Mapping[str, Task] = GRADED) -> set[str]:
    """Return the names of the cells in which the answers to all other `tasks` are written."""
    others = [other for other in tasks.values() if other.name != task.name]
    return {other.cell for other in others} | {other.name for other in others}  # nbgrader uses the exercise's name
