"""An instructor edits the file of tasks between `assign` and `grade`, and writes notes into it."""

import os

import pytest

from grading.own_tasks import EXAMPLE, LESSONS, hand_in, write_example
from grading.term_files import write_assignment
from raft_lab import Cluster, RaftLabError
from raft_lab.cli.dispatch import main
from raft_lab.course import ever
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

OPTIONS = '["None", "One", "Two"]'


def answered(folder, letter: str, without: str = "never") -> Submission:
    handed_out = course_of(write_example(folder)).handouts["homework-1"].notebook
    code = next(cell.source for cell in code_cells("a.ipynb", handed_out.encode()) if "four-servers" in cell.names)
    lines = [line for line in code.replace('""', f'"{letter}"').splitlines() if without not in line]
    return Submission("alice", (Notebook("homework-1.ipynb", (Cell((), "\n".join(lines)),)),))


@pytest.mark.nightly
@pytest.mark.parametrize(
    ("options", "letter", "points", "summary"),
    [
        ('["One", "None", "Two"]', "B", 1, "The chosen answer is “One”. That is right"),
        ('["One", "None", "Two"]', "A", 0, "“None”. That is not"),
        ('["All", "None", "One", "Two"]', "B", 1, "“One”. That is right"),
        ('["Zero", "One", "Two"]', "A", 0, "(Zero). That is not"),
        ('["One", "Two"]', "C", 0, "“Two”. That is not"),
        ('["One", "Two"]', "A", 0, "options have changed"),
        ('["One", "Zero", "Two"]', "A", 0, "options have changed"),
        ('["One", "None", "Two"]', "D", 0, "cannot be read"),
    ],
)
def test_a_letter_means_the_option_that_the_student_saw(tmp_path, options, letter, points, summary):
    submission = answered(tmp_path, letter)
    course = course_of(write_example(tmp_path, EXAMPLE.replace(OPTIONS, options)))
    mark = grade_answer(submission, "four-servers", course=course)
    assert mark.points == points
    assert summary in mark.summary
    assert bool(mark.shown) == ("That is" not in summary)


@pytest.mark.slow
def test_an_answer_counts_without_the_line_about_its_options(tmp_path):
    submission = answered(tmp_path, "B", without="Keep this line")
    assert grade_answer(submission, "four-servers", course=course_of(tmp_path / "my_tasks.py")).passed


@pytest.mark.nightly
@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize(
    ("old", "new", "message"),
    [("range(1, 8)", "range(0)", "the draft already passes"), ("length > index", "length >= index", "does not pass")],
)
def test_a_check_that_an_edit_has_broken_gives_no_grades(tmp_path, capsys, old, new, message):
    tasks = write_example(tmp_path, EXAMPLE.replace(old, new))
    with pytest.raises(RaftLabError, match=message):
        grade([], exercises=["majority"], tasks=tasks)
    hw1 = write_assignment(tmp_path / "hw1", own_tasks=f"../{tasks.name}", exercises=["majority"])
    hand_in(tmp_path / "in/ada/homework-1.ipynb", {"cells": []})
    assert main(["grade", str(hw1), str(tmp_path / "in")]) == 1
    assert message in capsys.readouterr().err
    assert not (hw1 / "grades.csv").exists()


@pytest.mark.slow
def test_a_wrong_answer_must_also_fail_with_the_secret_seed(tmp_path):
    code = EXAMPLE.replace("range(1, 8)", "(range(1, 8, 2) if seed else range(1, 8))")
    with pytest.raises(RaftLabError, match="wrong answer 1 passes with the seed 7"):
        assign(LESSONS, tmp_path / "course", ["homework-1"], seed=7, tasks=write_example(tmp_path, code))


@pytest.mark.slow
def test_students_get_no_docstrings(tmp_path):
    notes = 'def cases(seed):\n    """SECRET"""\n    class Empty:\n        "SECRET"\n    "SECRET"'
    course = course_of(write_example(tmp_path, EXAMPLE.replace("def cases(seed):", notes)))
    assert "class Empty" in course.handouts["homework-1"].checks
    assert "SECRET" not in course.handouts["homework-1"].checks


@pytest.mark.slow
def test_a_table_of_points_that_the_file_uses_may_have_any_name(tmp_path):
    code = "points = {'majority': 7}\n" + EXAMPLE.replace("points=3", "points=points['majority']")
    assert course_of(write_example(tmp_path, code.replace("POINTS =", "# "))).points["majority"] == 7


def test_a_milestone_may_ask_for_an_entry_that_is_not_there_yet():
    has_an_entry = ever(lambda world: world.servers["S1"].log.entry(1).term == 1)
    cluster = Cluster(3)
    assert not has_an_entry(cluster.history)
    cluster.timeout("S1")
    cluster.run(100)
    assert has_an_entry(cluster.history)


def test_a_module_beside_the_file_is_explained(tmp_path):
    (tmp_path / "my_helper.py").touch()
    with pytest.raises(RaftLabError, match="line 1: your tasks must be in one file"):
        course_of(write_example(tmp_path, f"import my_helper\n{EXAMPLE}"))
