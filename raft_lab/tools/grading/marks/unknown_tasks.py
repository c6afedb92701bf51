"""Name the tasks in submissions that the course does not have, so that no answer is skipped without a word."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from raft_lab.course.quiz.codes import PLACES, codes_in, task_name
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.own.notebook import ANSWER_CELL
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.submission import Submission

_MAX_TASKS_NAMED = 20
_MAX_NAME_CHARS = 60


def unknown_tasks(submission: Submission, course: Course) -> list[str]:
    """Return the names of the tasks that a student's notebooks contain, but the course does not."""
    names = (name for notebook in submission.notebooks for cell in notebook.cells for name in _tasks_in(cell))
    known = course.points
    unknown = (name for name in names if name not in known)
    return list(dict.fromkeys(re.sub(r"[^\w .-]", "?", name[:_MAX_NAME_CHARS]) for name in unknown))


def _tasks_in(cell: Cell) -> Iterator[str]:
    """Yield a cell's tasks according to nbgrader's metadata, its id, a quiz's codes, and the records in its output."""
    if cell.answers:
        yield cell.answers
    for name in cell.names:
        if match := ANSWER_CELL.fullmatch(name):
            yield match["task"]
    for code in codes_in(cell.source):
        yield task_name(code.place)
    for record in cell.records:
        yield record.task


def remarks_on_unknown_tasks(submission: Submission, course: Course) -> list[str]:
    """Return a sentence for the student's result, or nothing."""
    names = unknown_tasks(submission, course)
    if not names:
        return []
    return [f"Not graded, because the grader does not know these tasks: {listed(names, _MAX_TASKS_NAMED)}."]


def unknown_tasks_of_class(handed_in: Sequence[Submission], course: Course) -> list[str]:
    """Return a sentence for the instructor that counts the submissions with each unknown task, or nothing."""
    counts = Counter(name for submission in handed_in for name in unknown_tasks(submission, course))
    if not counts:
        return []
    names = listed(
        [f"{name} (in {count} of {len(handed_in)})" for name, count in counts.most_common()], _MAX_TASKS_NAMED
    )
    if any(task_name(place) in counts for place in PLACES):
        advice = "To grade a quiz, begin with the folder that `assign --quiz` has made."
    elif course.version:
        advice = "Check their names in your file of tasks."
    else:
        advice = "To grade your own, make the assignment with --tasks FILE."
    return [f"The submissions contain tasks that the grader does not know, and does not grade: {names}. {advice}"]
