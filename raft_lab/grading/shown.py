"""Find what a notebook's saved output shows about an exercise.

Saved output may be out of date or made up, so it earns no points. But if it shows more than the grade, a student
expects more, and an instructor must look at the answer.
"""

import re
from collections.abc import Iterator

from raft_lab.base.values import Value
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.exercises.record import Record
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.forms import Cell
from raft_lab.grading.register import GRADED, POINTS, called
from raft_lab.grading.submission import Notebook


class Shown(Value):
    """A result in a cell's output."""

    points: float
    words: str  # such as "✓ Your on_request_vote does what Figure 2 says." or "3 points"
    cell: Cell


def records_of(task: Task, notebook: Notebook) -> list[Record]:
    """Return the different records of answers to a task. Those in the answer's own cell come first, then the lowest."""
    cells = sorted(notebook.cells, key=lambda cell: task.cell in cell.names)
    found = (record for cell in reversed(cells) for record in reversed(cell.records) if record.task == task.name)
    return list(dict.fromkeys(found))


def results_shown(task: Task, notebook: Notebook) -> Iterator[Shown]:
    """Yield every result that a notebook shows for a task, however the cell has called the check."""
    for cell in notebook.cells:
        recorded = {record.task for record in cell.records}
        checked = {*re.findall(r"(\w+)\.check\(", cell.source)}
        is_about_it = recorded == {task.name} or (not recorded and checked == {called(task.name)})
        for line in cell.shown.splitlines():
            if not line.startswith("✓"):
                if is_about_it:
                    yield Shown(float(line), f"{float(line):g} points", cell)
            elif _praises(task, line, notebook) or (is_about_it and not _praises_another(line, notebook)):
                yield Shown(POINTS[task.name], line, cell)


def _praises(task: Task, line: str, notebook: Notebook) -> bool:
    """Return whether this is the sentence with which the task's check says that an answer is right."""
    if not re.match(f"✓ {task.exercise.praise}", line):
        return False
    if not isinstance(task.exercise, RunExercise):
        return True
    # Puzzles of different lessons may have the same sentence.
    puzzle = called(task.name).removesuffix("_RUN")
    return any(task.cell in cell.names or puzzle in cell.source for cell in notebook.cells)


def _praises_another(line: str, notebook: Notebook) -> bool:
    return any(_praises(task, line, notebook) for task in GRADED.values())
