"""All exercises that a course can grade, by their names and in the order of the lessons."""

from functools import cache
from importlib import import_module

from raft_lab.course.lessons.catalog import all_declared, declared, modules
from raft_lab.course.lessons.declaration import Task
from raft_lab.programs.levels import LEVELS

GRADED: dict[str, Task] = {task.name: task for lesson in modules() for task in import_module(lesson).LESSON.tasks}
LEVEL_OF = {f"level-{level.number}": level for level in LEVELS}  # the exercises for programs
POINTS = {name: task.exercise.points for name, task in GRADED.items()} | dict.fromkeys(LEVEL_OF, 5.0)


def title_of(name: str) -> str:
    """Return an exercise's title, or the name itself if there is no such exercise."""
    return GRADED[name].title if name in GRADED else str(LEVEL_OF.get(name, name))


@cache
def called(task: str) -> str:
    """Return the name by which notebooks import an exercise."""
    return next(name for name in all_declared() if declared(name) is GRADED[task].exercise)


def cells_of_others(task: Task) -> set[str]:
    """Return the names of the cells in which the answers to all other exercises are written."""
    return {name for other in GRADED.values() if other is not task for name in (other.cell, other.name)}
