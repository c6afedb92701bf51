"""The graded tasks of all our lessons. Importing this module imports every lesson."""

from importlib import import_module

from raft_lab.course.lessons.catalog import modules
from raft_lab.course.lessons.declaration import Task

GRADED: dict[str, Task] = {task.name: task for name in modules() for task in import_module(name).LESSON.tasks}
"""Our own exercises in notebooks, by their names and in the order of the lessons."""


def called(task: str) -> str:
    """Return the name by which notebooks import one of our exercises, such as REQUEST_VOTE."""
    return GRADED[task].called
