"""Mark one answer of one student: ask for its check, which others may share, and add what is the student's own."""

import re
from dataclasses import replace

from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.marks.checking import refused
from raft_lab.tools.grading.marks.drafts import is_the_draft, names_to_assign, only_imports
from raft_lab.tools.grading.marks.jobs import CheckAnswer, Checked, FindAnswers, Grading, Searched, Work
from raft_lab.tools.grading.marks.slips import (
    has_syntax_error,
    hides_a_builtin,
    is_slip,
    lacks_an_attribute,
    lost_helper,
)
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import MAX_CODE_CHARS, UNTESTED, Doubt, Mark
from raft_lab.tools.grading.sandbox.excerpt import Found, Located, as_written, bare, without_other_cells
from raft_lab.tools.grading.sandbox.obstacles import OUT_OF_WORK, UNDEFINED
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook

_WHILE_LOOP = re.compile(r"^[ \t]*while\b", re.MULTILINE)
_DAMAGED = "It earns points without the notebook's other cells, so one of them has changed what it needs."
_LOST_HELPER = (
    "It uses {}, which is not defined. Perhaps a cell was deleted, or it is a helper from another task. "
    "The student should check the answer again, and hand in the notebook with that output."
)


def answers_in(notebook: Notebook, task: Task, count: int, grading: Grading) -> Work[Found]:
    """Find up to `count` different answers. All tasks of a lesson ask for the same job, so it is done only once."""
    without_output = tuple(Cell(cell.names, cell.source) for cell in notebook.without_progress().cells)
    of_the_lesson = tuple(
        other.name
        for other in grading.course.tasks_of(task.lesson)
        if other.name in grading.exercises and not isinstance(other.exercise, Choice)
    )
    searched: Searched = yield FindAnswers(of_the_lesson, without_output, count)
    if searched.trouble and len(of_the_lesson) > 1:  # the answer to another task may be to blame
        searched = yield FindAnswers((task.name,), without_output, count)
    return Found(missing=searched.trouble, started=True) if searched.trouble else searched.found[task.name]


def mark_without_answer(task: Task, found: Found, notebook: Notebook) -> Mark:
    """Return the mark that says why no answer was found."""
    mark = replace(refused(task, found["missing"][:1000]), notebook=notebook.name)
    if found["started"] and not has_syntax_error(found, notebook):
        return mark
    return replace(mark, started=found["started"], shown="", doubt=None)


def mark_of_answer(task: Task, answer: Located, found: Found, notebook: Notebook, course: Course) -> Work[Mark]:
    """Mark an answer in a notebook's cells. If it earns no points, find out whether another cell is to blame."""
    checked = yield from _check(task, answer, notebook)
    if _is_a_zero_of_the_code(checked) and (alone := without_other_cells(answer)):
        checked_alone = checked if alone == answer else (yield from _check(task, alone, notebook))
        checked = _in_view_of(checked_alone, checked)
    left_out = "" if has_syntax_error(found, notebook) else found["left_out"]
    mark = _own_mark(checked, answer["source"], left_out, notebook, course)
    sources = (other["source"] for other in found["answers"])
    are_no_attempts = (is_the_draft(task.name, source, course) or only_imports(source) for source in sources)
    if found["left_out"] and not (mark.passed or mark.points) and all(are_no_attempts):
        return _mark_of_ungraded_code(task, found, notebook)
    return replace(mark, notebook=notebook.name, code=answer["fingerprint"], note=found["note"])


def _check(task: Task, answer: Located, notebook: Notebook) -> Work[Checked]:
    """Check an answer without its comments and layout, so that answers which differ only in these share a check.

    If it raises an error, it runs again as it was written, because the message must quote the student's own line.
    """
    checked = Checked(mark=None)
    if excerpt := bare(answer):
        checked = yield CheckAnswer(task.name, excerpt)
    if checked.mark is None:
        checked = yield CheckAnswer(task.name, as_written(answer, [cell.source for cell in notebook.cells]))
    return checked


def _is_a_zero_of_the_code(checked: Checked) -> bool:
    """Return whether an answer has no points, although it had all its names, and reached no limit of the grader."""
    assert checked.mark is not None
    if checked.mark.passed or checked.mark.points or checked.mark.doubt or checked.reached_step_limit:
        return False
    return not checked.obstacle or hides_a_builtin(checked.obstacle)


def _in_view_of(alone: Checked, in_notebook: Checked) -> Checked:
    """Return what a zero `in_notebook` means, given how the answer does without the other cells."""
    assert alone.mark is not None
    if alone.mark.passed or alone.mark.points:
        return replace(in_notebook, obstacle=in_notebook.obstacle or _DAMAGED)
    if not _is_a_zero_of_the_code(alone):  # for example, it needs a helper from another cell
        return in_notebook
    is_own_mistake = in_notebook.shows_a_mistake and not in_notebook.obstacle
    return in_notebook if is_own_mistake else replace(alone, shows_a_mistake=True, obstacle="")


def _mark_of_ungraded_code(task: Task, found: Found, notebook: Notebook) -> Mark:
    """Return a mark that shows the student's own code, and says why it could not be graded."""
    reason = _savable(found["left_out"][:300])
    source = _savable(notebook.cells[found["left_out_cell"]].source[:MAX_CODE_CHARS])
    mark = replace(refused(task, reason), shown=f"{UNTESTED} {reason}", source=source, notebook=notebook.name)
    return replace(mark, shown="", doubt=None) if has_syntax_error(found, notebook) else mark


def mark_of_record(task: Task, program: str, notebook: Notebook, course: Course) -> Work[Mark]:
    """Mark a program that a check has recorded in a notebook."""
    checked = yield CheckAnswer(task.name, program)
    return replace(_own_mark(checked, program, "", notebook, course), notebook=notebook.name)


def _own_mark(checked: Checked, source: str, left_out: str, notebook: Notebook, course: Course) -> Mark:
    """Add the student's code. Ask the instructor to look at an answer without points that is not known to be wrong."""
    assert checked.mark is not None  # only a bare excerpt can lack a mark
    mark = replace(checked.mark, source=_savable(source[:MAX_CODE_CHARS]))
    if mark.passed or mark.points or mark.doubt:
        return mark
    helper = lost_helper(mark.exercise, checked.obstacle, notebook)
    if helper and not left_out and helper not in names_to_assign(mark.exercise, course):
        return replace(mark, shown=_savable(f"{UNTESTED} {_LOST_HELPER.format(helper)}"), doubt=Doubt.UNTESTED)
    if not left_out and is_slip(checked.obstacle, source, notebook):
        return mark
    if cause := left_out or _obstacle(checked, mark, course):
        return replace(mark, shown=_savable(f"{UNTESTED} {cause[:300]}"), doubt=Doubt.UNTESTED)
    if checked.shows_a_mistake or is_the_draft(mark.exercise, mark.source, course):
        return mark
    return replace(mark, shown=UNTESTED, doubt=Doubt.UNTESTED)


def _obstacle(checked: Checked, mark: Mark, course: Course) -> str:
    """Return why a right answer could have failed as this one did, or ''."""
    if checked.reached_step_limit and not _WHILE_LOOP.search(mark.source):
        return OUT_OF_WORK  # a `for` loop usually ends, so the answer may just be slow
    own_mistakes = map(UNDEFINED.format, names_to_assign(mark.exercise, course))
    return "" if checked.obstacle in own_mistakes or lacks_an_attribute(checked.obstacle) else checked.obstacle


def _savable(text: str) -> str:
    """Replace each half of a surrogate pair, which could not be saved."""
    return text.encode(errors="replace").decode()
