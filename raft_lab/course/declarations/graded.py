"""The graded tasks of all our lessons. Importing this module imports every lesson."""

from raft_lab.course.declarations.catalog import tasks_of
from raft_lab.course.folders import lesson_folders
from raft_lab.course.lessons.declaration import Task

GRADED: dict[str, Task] = {task.name: task for folder in lesson_folders() for task in tasks_of(folder.notebook)}
"""Our own exercises in notebooks, by their names and in the order of the lessons."""


def called(task: str) -> str:
    """Return the name by which notebooks import one of our exercises, such as REQUEST_VOTE."""
    return GRADED[task].called
