"""Tell the instructor if a task without points seems to be answered in a file that is not graded."""

import re
from dataclasses import replace

from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.marks.choices import answer_in
from raft_lab.tools.grading.marks.drafts import begun, handed_out
from raft_lab.tools.grading.marks.shown import shows_a_result
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import SKIPPED, Doubt, Mark
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.skipped_files import is_backup
from raft_lab.tools.grading.submissions.submission import Submission

_MAX_CHECKS = 100  # the most calls of a check that are read in one file


def with_skipped_answer(mark: Mark, submission: Submission, course: Course) -> Mark:
    """Return the mark with a remark that names such a file, if there is one."""
    task = course.tasks.get(mark.exercise)
    if task is None or mark.passed or mark.points or mark.shown:
        return mark
    for file in submission.skipped:
        if is_backup(file.name):  # beside a started answer, it is just an earlier attempt
            has_answer = not mark.started and _is_in_backup(task, file, submission, course)
        else:
            has_answer = _has_new_definition(task, file, submission, course)
        if has_answer:
            remark = f"{SKIPPED} The file is {file.name}."
            return replace(mark, shown=remark, doubt=Doubt.SKIPPED, started=True, notebook=mark.notebook or file.name)
    return mark


def _is_in_backup(task: Task, file: Notebook, submission: Submission, course: Course) -> bool:
    """Return whether a backup differs from the graded files, and has more than the draft."""
    if any(file.cells == notebook.cells for notebook in submission.notebooks):
        return False
    if isinstance(task.exercise, Choice):
        return bool(answer_in(task, file))
    if shows_a_result(task, file, course):
        return True
    if any(task.cell in cell.names for cell in file.cells):
        return begun(task.name, file, course)
    return _has_new_definition(task, file, submission, course)


def _has_new_definition(task: Task, file: Notebook, submission: Submission, course: Course) -> bool:
    """Return whether a file defines an answer that is neither in the lesson nor in the code that was graded."""
    definitions = _definitions_in("\n".join(cell.source for cell in file.cells), task)
    if not definitions:
        return False
    original = handed_out(task.name, course)
    graded = [cell.source for notebook in submission.notebooks for cell in notebook.cells]
    known = "".join(map(_without_layout, (*original.cells, *original.texts, *graded)))
    return any(_without_layout(definition) not in known for definition in definitions)


def _definitions_in(text: str, task: Task) -> set[str]:
    """Return the lines of a text that start an answer, each with the indented lines below it."""
    functions = "|".join((task.defines, *getattr(task.exercise, "missing", ())))
    starts = [rf"def ({functions})\(", rf"class \w+\({task.called}\.base\b", rf"{task.called}\.check\((lambda\b|[\"'])"]
    if checked := "|".join(re.findall(rf"\b{task.called}\.check\((\w+)", text)[:_MAX_CHECKS]):
        starts += [rf"(def|class) ({checked})\((?!\w+\.base\b)", rf"({checked}) *="]
    block = re.compile(rf"^([ \t]*)({'|'.join(starts)}).*(\n\1[ \t].*)*", re.MULTILINE)
    return {match[0] for match in block.finditer("\n".join(_lines_of_code(text)))}


def _without_layout(text: str) -> str:
    """Return the lines of code without indentation, each between two line breaks."""
    return "".join(f"\n{line.strip()}\n" for line in _lines_of_code(text))


def _lines_of_code(text: str) -> list[str]:
    """Return the lines that are neither blank nor comments."""
    return [line for line in text.splitlines() if line.strip() and not line.lstrip().startswith("#")]
