"""Notebooks of 72fde016 get the grades that they got then, and their tasks keep their cells in nbgrader's database."""

import json
import os

import pytest

from compatibility.old_class import FOLDER, STUDENTS, grade_of
from course import answer_cells
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.register import ADDED_IN_2_1

pytestmark = pytest.mark.slow

GRADES = json.loads((FOLDER / "grades.json").read_text(encoding="utf-8"))
ONE_OF_EACH_KIND = ("up-to-date", "figure-8", "left-behind", "move-house", "stale-read", "increment")
HAD_A_GUESSED_ANSWER = ("revisions", "increment", "may-write", "may-take-over")
"""72fde016 took a cell that only reads `globals()` for an answer to these tasks. The points were the same."""
TASKS = [name if name in ONE_OF_EACH_KIND else pytest.param(name, marks=pytest.mark.nightly) for name in GRADES]


@pytest.mark.parametrize("name", GRADES)
@pytest.mark.parametrize("student", STUDENTS[:2])
def test_an_untouched_draft_is_still_not_started(name, student):
    assert grade_of(student, GRADED[name]) == GRADES[name][student]
    assert not GRADES[name][student]["started"]


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize("name", TASKS)
@pytest.mark.parametrize("student", STUDENTS[2:])
def test_other_answers_get_the_same_grade(name, student):
    expected = GRADES[name][student]
    if student == "deletes the cell" and name in HAD_A_GUESSED_ANSWER:
        summary = f"No cell defines {GRADED[name].defines}. Was the answer's cell deleted?"
        expected = expected | {"started": False, "summary": summary, "note": ""}
    if student == "shows points" and name in ("sessions", "increment"):  # repeated imports are no second answer
        expected = expected | {"note": ""}
    assert grade_of(student, GRADED[name]) == expected


@pytest.mark.parametrize("name", {GRADED[name].lesson: name for name in GRADES}.values())
def test_an_assignment_has_the_cells_that_nbgrader_knew(name):
    task = GRADED[name]
    then = json.loads((FOLDER / f"{task.lesson}.ipynb").read_text(encoding="utf-8"))["cells"]

    added = {f"{name}{part}" for name in ADDED_IN_2_1 for part in ("-setup", "", "-points")}
    today = known_to_nbgrader(answer_cells.cells(task))

    assert {cell: known for cell, known in today.items() if known["grade_id"] not in added} == known_to_nbgrader(then)


def known_to_nbgrader(cells):
    return {cell["id"]: cell["metadata"]["nbgrader"] for cell in cells if "nbgrader" in cell["metadata"]}
