"""The plain lessons have no cells for nbgrader. `assign` adds them, and `grade` does without them."""

import json
import os
import zipfile

import pytest

from course import answer_cells
from course.kernel import Kernel
from course.test_puzzles import two_leaders
from grading.handed_in import cell, notebook
from raft_lab import RaftLabError
from raft_lab.course import TWO_LEADERS
from raft_lab.course.declarations.graded import GRADED, called
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.tools.grading.marks.drafts import begun
from raft_lab.tools.grading.marks.marking import FROM_THE_LAB, NOT_SOLVED, grade_answer
from raft_lab.tools.grading.reporting.similar import published
from raft_lab.tools.grading.submissions.archives import unpacked
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook, read_notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow

PUZZLES = [name for name, task in GRADED.items() if isinstance(task.exercise, RunExercise)]


def plain(task):
    return answer_cells.LESSONS / f"{task.lesson}.ipynb"


@pytest.mark.parametrize("task", GRADED.values(), ids=GRADED)
def test_neither_a_lesson_nor_its_assignment_counts_as_started(task):
    assigned = tuple(Cell((one.id,), one.source) for one in answer_cells.cells(task) if one.cell_type == "code")

    assert not begun(task.name, read_notebook(plain(task)))
    assert not begun(task.name, Notebook("assigned.ipynb", assigned))


@pytest.mark.parametrize("name", PUZZLES)
def test_an_unsolved_puzzle_is_not_called_a_deleted_cell(name):
    mark = grade_answer(Submission("ada", (read_notebook(plain(GRADED[name])),)), name)

    assert (mark.summary, mark.started) == (NOT_SOLVED, False)


@pytest.mark.sample(1)
@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize("name", PUZZLES)
def test_running_a_solved_puzzle_again_keeps_its_points(name):
    play = f"from raft_lab.course import {called(name)}\nlab = {called(name)}.play()"
    with Kernel() as kernel:
        kernel.run(play)
        kernel.run(f"{GRADED[name].solution}\nlab.cluster.follow_way(my_run)")
        saved = notebook([kernel.run(play)])
        assert kernel.error is None

    mark = grade_answer(Submission("ada", (Notebook("x.ipynb", code_cells("x.ipynb", saved.encode())),)), name)

    assert (mark.points, mark.note) == (3, FROM_THE_LAB)
    assert mark.code == published(name)  # so the report can count it among the published answers


def test_a_puzzle_without_points_offers_nothing_to_hand_in():
    RunExercise(TWO_LEADERS)  # an exercise that is made from a puzzle does not change the puzzle
    lab = TWO_LEADERS.play(TWO_LEADERS.begin())
    two_leaders(lab.cluster)

    assert lab.progress["solved"]
    assert lab.progress["way"] == ""


def test_cells_that_a_lesson_already_has_are_not_added_again():
    task = GRADED["figure-8"]
    once = with_nbgrader_cells(json.loads(plain(task).read_text(encoding="utf-8")), task.lesson)

    assert with_nbgrader_cells(once, task.lesson) == once


@pytest.mark.parametrize(("lesson", "said"), [("07-kubernetes", "no cell 'l7-"), ("04-membership-changes", "play()")])
def test_a_lesson_without_the_cell_of_an_exercise_is_refused(lesson, said):
    with pytest.raises(RaftLabError, match=said):
        with_nbgrader_cells({"cells": [cell("other", "pass")]}, lesson)


def test_the_progress_in_a_students_own_archive_is_no_homework(tmp_path):
    with zipfile.ZipFile(tmp_path / "ada.zip", "w") as archive:
        for name in (
            "07-kubernetes.ipynb",
            "my_raft/lesson_07_may_write.py",
            "my_raft/ticks/a.json",
            "my_raft/raft.py",
        ):
            archive.writestr(f"lessons/{name}", "")

    files = unpacked("ada.zip", (tmp_path / "ada.zip").read_bytes())

    assert [file.name for file in files] == ["ada.zip/lessons/07-kubernetes.ipynb", "ada.zip/lessons/my_raft/raft.py"]
