"""All exercises that a course can grade, by their names and in the order of the lessons."""

from functools import cache
from importlib import import_module

from raft_lab.course.lessons.catalog import all_declared, declared, modules
from raft_lab.course.lessons.declaration import Task
from raft_lab.programs.level_mixes import LEVELS

_LESSONS = [import_module(name).LESSON for name in modules()]
_POINTS_PER_LEVEL = 5.0

GRADED: dict[str, Task] = {task.name: task for lesson in _LESSONS for task in lesson.tasks}
"""The exercises in notebooks."""
LEVEL_OF = {f"level-{level.number}": level for level in LEVELS}
"""The exercises for programs."""
POINTS = {name: task.exercise.points for name, task in GRADED.items()} | dict.fromkeys(LEVEL_OF, _POINTS_PER_LEVEL)
"""The most points that each exercise of both kinds can earn."""


def title_of(name: str) -> str:
    """Return an exercise's title, or the name itself if there is no such exercise."""
    if name in GRADED:
        return GRADED[name].title
    return str(LEVEL_OF.get(name, name))


@cache
def called(task: str) -> str:
    """Return the name by which notebooks import an exercise, such as REQUEST_VOTE."""
    return next(name for name in all_declared() if declared(name) is GRADED[task].exercise)


def cells_of_others(task: Task) -> set[str]:
    """Return the names of the cells in which the answers to all other exercises are written."""
    others = [other for other in GRADED.values() if other is not task]
    return {other.cell for other in others} | {other.name for other in others}  # nbgrader uses the exercise's name
