"""Tell the instructor if a task without points seems to be answered in a file that is not graded."""

import re
from dataclasses import replace

from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.choices import answer_in
from raft_lab.grading.drafts import begun, contains_code, handed_out
from raft_lab.grading.notebooks import Notebook
from raft_lab.grading.register import Course
from raft_lab.grading.results import SKIPPED, Mark
from raft_lab.grading.shown import shows_a_result
from raft_lab.grading.skipped_files import is_checkpoint
from raft_lab.grading.submission import Submission


def with_skipped_answer(mark: Mark, submission: Submission, course: Course) -> Mark:
    """Return the mark with a remark that names such a file, if there is one."""
    task = course.tasks.get(mark.exercise)
    if task is None or mark.passed or mark.points or mark.shown:
        return mark
    for file in submission.skipped:
        if is_checkpoint(file.name):  # beside a started answer, it is just an earlier attempt
            has_answer = not mark.started and _is_in_checkpoint(task, file, submission, course)
        else:
            has_answer = _is_in_text(task, file, mark, course)
        if has_answer:
            remark = f"{SKIPPED} The file is {file.name}."
            return replace(mark, shown=remark, started=True, notebook=mark.notebook or file.name)
    return mark


def _is_in_checkpoint(task: Task, file: Notebook, submission: Submission, course: Course) -> bool:
    if any(file.cells == notebook.cells for notebook in submission.notebooks):
        return False
    if isinstance(task.exercise, Choice):
        return bool(answer_in(task, file))
    has_the_cell = any(task.cell in cell.names for cell in file.cells)
    return (has_the_cell and begun(task.name, file, course)) or shows_a_result(task, file, course)


def _is_in_text(task: Task, file: Notebook, mark: Mark, course: Course) -> bool:
    """Return whether a text defines an answer that is neither the draft nor the one that was graded."""
    text = "\n".join(cell.source for cell in file.cells)
    functions = "|".join((task.defines, *getattr(task.exercise, "missing", ())))
    if not re.search(rf"\b(def ({functions})\(|{task.called}\.(base\b|check\())", text):
        return False
    return not any(contains_code(text, known) for known in (mark.source, *handed_out(task.name, course).drafts))
