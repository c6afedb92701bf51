"""If a student's own answer is as wrong as the draft, the feedback is about the student's answer."""

import ast
import os
import pickle
from dataclasses import replace
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.term_files import lines_of, succeed, write_assignment
from raft_lab.course.declarations.answer_cells import between, solved
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.tools.grading.marks.drafts import earlier, handed_out, is_the_draft
from raft_lab.tools.grading.marks.marking import STILL_THE_DRAFT, grade_answer
from raft_lab.tools.grading.register import OURS, with_todays_drafts
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

TASK = GRADED["may-write"]
DRAFT = handed_out(TASK.name).answer_cell
RESPACED = DRAFT.replace("pass", "pass  # later").replace("    ", "  ")
WITH_DOCSTRING = DRAFT.replace("    pass", '    """Ask the TA."""\n    pass')
WITH_STRING = DRAFT.replace("pass", 'pass\n    """\n    allowed = token > seen\n    """')
OWN = """\
def may_write(seen, token):
    okay = seen is None or token > seen
    return okay, (token if okay else seen)

MAY_WRITE.check(may_write)
"""


def file(*cells: Cell) -> Notebook:
    return Notebook("07.ipynb", cells)


def hand_in(folder: str, student: str, *cells: dict) -> None:
    Path(folder, student).mkdir(parents=True)
    Path(folder, student, "07.ipynb").write_text(notebook(list(cells)), encoding="utf-8")


@pytest.mark.parametrize("task", [task for task in GRADED.values() if not isinstance(task.exercise, RunExercise)])
def test_a_draft_of_any_edition_is_recognized_in_any_layout(task):
    today = handed_out(task.name).answer_cell
    for draft in (today, *earlier(task.name, "drafts")):
        assert is_the_draft(task.name, draft)
        assert is_the_draft(task.name, ast.unparse(ast.parse(draft)))
    assert not is_the_draft(task.name, solved(task, today))


@pytest.mark.parametrize(
    "draft", [DRAFT, RESPACED, WITH_DOCSTRING, WITH_STRING], ids=["untouched", "respaced", "docstring", "string"]
)
def test_an_answer_in_a_new_cell_beats_the_draft(draft):
    mark = grade_answer(Submission("ada", (file(Cell((TASK.cell,), draft), Cell(("new",), OWN)),)), TASK.name)
    assert (mark.points, "okay" in mark.source) == (0, True)


@pytest.mark.parametrize("draft", [DRAFT, WITH_DOCSTRING], ids=["untouched", "docstring"])
def test_a_syntax_error_below_the_draft_is_what_the_feedback_explains(draft):
    broken = OWN.replace("token):", "token)")
    mark = grade_answer(Submission("ada", (file(Cell((TASK.cell,), draft), Cell(("new",), broken)),)), TASK.name)
    assert mark.summary.startswith("Code cell 2 is not valid Python")
    assert (mark.points, mark.source) == (0, broken)


def test_a_star_import_in_another_cell_does_not_hide_a_syntax_error():
    broken = OWN.replace("token):", "token)")
    cells = Cell((TASK.cell,), broken), Cell(("later",), "from math import *")
    mark = grade_answer(Submission("ada", (file(*cells),)), TASK.name)
    assert "is not valid Python" in mark.summary
    assert mark.source == broken


def test_a_wrong_answer_that_runs_beats_a_syntax_error():
    cells = Cell((TASK.cell,), DRAFT), Cell(("new",), OWN), Cell(("newer",), "def may_write(seen, token)")
    assert "okay" in grade_answer(Submission("ada", (file(*cells),)), TASK.name).source


def test_an_answer_in_an_older_file_beats_the_draft():
    older = replace(file(Cell((TASK.cell,), OWN)), handed_in="2026-10-01")
    newer = replace(file(Cell((TASK.cell,), RESPACED)), handed_in="2026-10-02")
    assert "okay" in grade_answer(Submission("ada", (older, newer)), TASK.name).source


def test_the_report_the_summary_and_the_slides_leave_drafts_out(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write_assignment(exercises=[TASK.name])
    hand_in("first", "ada", cell(TASK.cell, DRAFT), cell("new", OWN))
    hand_in("first", "ben", cell(TASK.cell, OWN))
    for student in ("ben", "cleo", "dan"):
        hand_in("later", student, cell(TASK.cell, RESPACED))

    succeed("grade", "hw1", "first", "--handed-in", "2026-10-01T09:00")
    succeed("grade", "hw1", "later", "--handed-in", "2026-10-02T09:00")

    for student in ("ada", "ben"):
        assert "okay" in Path(f"hw1/reports/{student}.html").read_text(encoding="utf-8")
    assert [line["who"] for line in lines_of(Path("hw1/mistakes.csv"))] == ["ada, ben"]
    assert "# later" not in Path("hw1/lecture.html").read_text(encoding="utf-8")


@pytest.mark.parametrize("is_new", [True, False])
def test_an_earlier_draft_is_a_mistake_unless_the_assignment_has_handed_it_out(tmp_path, monkeypatch, is_new):
    monkeypatch.chdir(tmp_path)
    task = GRADED["up-to-date"]
    write_assignment(exercises=[task.name], tasks_added_in_2_1=is_new)
    longer_log_wins = between(handed_out(task.name).answer_cell, "return last_log_index >= self.log.last_index")
    hand_in("in", "ben", cell(task.cell, longer_log_wins))
    hand_in("in", "cleo", cell(task.cell, handed_out(task.name).answer_cell))
    succeed("grade", "hw1", "in")
    assert (STILL_THE_DRAFT[:11] not in Path("hw1/reports/ben.html").read_text(encoding="utf-8")) == is_new
    assert STILL_THE_DRAFT[:11] in Path("hw1/reports/cleo.html").read_text(encoding="utf-8")
    assert ("ben" in Path("hw1/mistakes.csv").read_text(encoding="utf-8")) == is_new


def test_another_process_knows_which_drafts_were_handed_out():
    course = pickle.loads(pickle.dumps(with_todays_drafts(OURS)))
    assert not is_the_draft("tally", earlier("tally", "drafts")[0], course)
