"""The grader agrees with a notebook about borrowed answers, timeouts and remarks, and counts one answer as one."""

import os

import pytest

if os.name != "posix":
    pytest.skip("answers are graded on Linux or macOS", allow_module_level=True)

from course import answer_cells
from course.borrowed import BORROWED, HONEST
from course.test_struck_clauses import EDITED
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.tools.grading.marks import answers
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow


def mark_of(name: str, written: str):
    """Grade the whole lesson, with this answer in its cell."""
    task = GRADED[name]
    sources = {cell.id: cell.source for cell in answer_cells.cells(task) if cell.cell_type == "code"}
    sources[task.cell] = answer_cells.filled_in(task, written)
    cells = tuple(Cell((cell_id,), source) for cell_id, source in sources.items())
    return grade_answer(Submission("ada", (Notebook(f"{task.lesson}.ipynb", cells),)), name)


@pytest.mark.parametrize("title", BORROWED)
def test_a_borrowed_answer_earns_nothing_and_is_the_only_answer(title):
    mark = mark_of(*BORROWED[title])
    assert (mark.points, mark.note) == (0, "")
    assert "does this task for you" in mark.summary


@pytest.mark.parametrize("title", HONEST)
def test_an_honest_answer_passes(title):
    with briefly():
        assert mark_of(*HONEST[title]).passed


@pytest.mark.parametrize(
    ("name", "part", "other"), [edit[1:] for edit in EDITED if edit[1] in ("compact", "increment")]
)
def test_a_missing_clause_gets_the_words_of_the_notebook(name, part, other):
    written = GRADED[name].solution.replace(part, other)
    verdict = GRADED[name].exercise.check(answer_cells.handed_in(GRADED[name], written))
    mark = mark_of(name, written)
    assert mark.points == verdict.points
    assert mark.summary.startswith(verdict.summary)
    assert mark.summary.endswith(verdict.remark)


def test_a_counter_that_passes_a_timeout_on_is_checked_only_once(monkeypatch):
    monkeypatch.delattr(answers, "as_written")
    assert mark_of("increment", GRADED["increment"].solution).passed
