"""Find what a notebook's saved output shows about an exercise.

Saved output may be out of date or made up, so it earns no points. But if it shows more than the grade, a student
expects more, and an instructor must look at the answer. A check's record is enough for that. The sign ✓ is
needed only in the notebooks of earlier versions, which have no records.
"""

import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.base.words import in_points
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.exercises.record import Record
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import MAX_CODE_CHARS, Mark
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook


class Shown(Value):
    """A result in a cell's output.

    Attributes:
        points: how many points it stands for.
        words: such as "✓ Your on_request_vote does what Figure 2 says." or "3 points".
        cell: the cell whose output it is.
    """

    points: float
    words: str
    cell: Cell


def records_of(task: Task, notebook: Notebook) -> list[Record]:
    """Return the different records of a task. Those in its own cell come first, then from the bottom up."""
    own_cells = [cell for cell in reversed(notebook.cells) if task.cell in cell.names]
    other_cells = [cell for cell in reversed(notebook.cells) if task.cell not in cell.names]
    records = []
    for cell in own_cells + other_cells:
        records += [record for record in reversed(cell.records) if record.task == task.name]
    return list(dict.fromkeys(records))


def shows_a_result(task: Task, notebook: Notebook, course: Course) -> bool:
    """Return whether a notebook's output says that an answer to the task has earned points."""
    return bool(records_of(task, notebook)) or any(shown.points for shown in results_shown(task, notebook, course))


def results_shown(task: Task, notebook: Notebook, course: Course) -> Iterator[Shown]:
    """Yield every result that a notebook shows for a task, however the cell has called the check."""
    for cell in notebook.cells:
        if not (cell.shown or cell.records) or _is_about_a_twin(task, cell, course):
            continue
        is_about_task = _is_only_about(task, cell)
        for line in cell.shown.splitlines():
            if line.startswith("✓"):
                if _means_passed(task, line, notebook, is_about_task, course):
                    yield Shown(task.points, line, cell)
            elif is_about_task:  # the line is a number
                yield Shown(float(line), in_points(float(line)), cell)
        for record in cell.records:
            if task.is_capstone and record.task == task.name:
                points = task.scaled(round(record.share * task.exercise.points))
                yield Shown(points, in_points(points), cell)


def _means_passed(task: Task, line: str, notebook: Notebook, cell_is_about_task: bool, course: Course) -> bool:
    """Return whether a line with ✓ is about this task. An unknown sentence belongs to the task that its cell checks."""
    if _praises(task, line, notebook):
        return True
    if task.is_capstone:  # each of its stages has a ✓, too
        return False
    return cell_is_about_task and not _praises_any_task(line, notebook, course)


def _is_about_a_twin(task: Task, cell: Cell, course: Course) -> bool:
    """Return whether a cell has recorded only other tasks that praise in the same words, as two puzzles may."""
    recorded = [course.tasks[record.task] for record in cell.records if record.task in course.tasks]
    if not recorded or task in recorded:
        return False
    return any(other.exercise.praise == task.exercise.praise for other in recorded)


def _is_only_about(task: Task, cell: Cell) -> bool:
    """Return whether a cell checks this task and no other, according to its records, or else to its code."""
    if cell.records:
        return {record.task for record in cell.records} == {task.name}
    return set(re.findall(r"(\w+)\.check\(", cell.source)) == {task.called}


def _praises(task: Task, line: str, notebook: Notebook) -> bool:
    """Return whether this is the sentence with which the task's check says that an answer is right."""
    if not re.match(f"✓ {task.exercise.praise}", line):
        return False
    if not isinstance(task.exercise, RunExercise):
        return True
    # Puzzles of different lessons may have the same sentence.
    puzzle = task.called.removesuffix("_RUN")
    return any(task.cell in cell.names or puzzle in cell.source for cell in notebook.cells)


def _praises_any_task(line: str, notebook: Notebook, course: Course) -> bool:
    return any(_praises(task, line, notebook) for task in course.tasks.values())


def compared_with_output(mark: Mark, task: Task, notebooks: Sequence[Notebook], course: Course) -> Mark:
    """Add a remark and the student's code to a mark if the notebooks show a better result."""
    if mark.passed:
        return mark
    if not mark.source:
        mark = replace(mark, source=_source_of_own_cell(task, notebooks)[:MAX_CODE_CHARS])

    if better := _first_better_result(mark, task, notebooks, course):
        remark = f"The notebook shows “{better.words}”, so an instructor should look at this answer."
        records_in_cell = [record for record in better.cell.records if record.task == task.name]
        return _flagged(mark, remark, records_in_cell, better.cell.source)

    # A cell may hide its verdict. It still has a record if the answer earned points.
    records = [record for notebook in notebooks for record in records_of(task, notebook)]
    was_warned = any(record.warning for record in records)
    has_lost_points = any(record.share == 1 or not mark.points for record in records)
    if was_warned or has_lost_points:
        remark = "The notebook's check gave this answer points, so an instructor should look at it."
        return _flagged(mark, remark, records)
    return mark


def _first_better_result(mark: Mark, task: Task, notebooks: Sequence[Notebook], course: Course) -> Shown | None:
    """Return the first result in the notebooks that has more points than the mark, or None if there is none."""
    for notebook in notebooks:
        for shown in results_shown(task, notebook, course):
            if shown.points > mark.points:
                return shown
    return None


def _source_of_own_cell(task: Task, notebooks: Sequence[Notebook]) -> str:
    for notebook in notebooks:
        for cell in notebook.cells:
            if task.cell in cell.names:
                return cell.source
    return ""


def _flagged(mark: Mark, remark: str, records: Sequence[Record], cell_source: str = "") -> Mark:
    """Return the mark with a remark for the instructor, and with the recorded code, or else that of the cell."""
    if records:
        remark += _possible_causes(records[0])
    checked = next((record.program for record in records if record.program), cell_source)
    return replace(mark, shown=remark, doubt=None, checked=checked[:MAX_CODE_CHARS], started=True)


def _possible_causes(record: Record) -> str:
    """Return sentences, each after a space, that may explain why the grader disagrees with the notebook."""
    causes = ""
    if record.warning:
        causes += f" The student was warned that the grader may not be able to run it, because {record.warning}"
    if _is_newer(record.python):
        causes += f" The student used Python {record.python}, which is newer than the grader's."
    return causes


def _is_newer(python: str) -> bool:
    """Return whether a version of Python, such as "3.13", is newer than this one."""
    return tuple(map(int, re.findall("[0-9]+", python))) > sys.version_info[:2]
