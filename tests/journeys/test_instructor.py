"""An instructor solves lesson 01 herself, assigns it, and grades a student who has the same answers."""

import json
import shutil
import sys

import pytest

from compatibility.coursework import rows_in
from journeys.checkouts import Checkout, command_in_the_readme
from lessons.using import reword, solve
from raft_lab.course.copies.notebook_files import is_still
from raft_lab.course.lessons.graded import GRADED

pytestmark = [pytest.mark.external, pytest.mark.skipif(sys.platform == "win32", reason="it grades code")]

ELECTION = "01-leader-election.ipynb"
TASKS = ("tally", "up-to-date", "request-vote")


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    checkout = Checkout(tmp_path_factory.mktemp("instructor"))
    with checkout.sitting(command_in_the_readme("first command")):
        reword(checkout.folder / "lessons" / ELECTION, "Welcome to CS 425.")
    return checkout


@pytest.mark.parametrize(("solved_in", "homework"), [("my-lessons", "hw1"), ("lessons", "hw2")])
def test_her_answers_reach_no_student_and_change_no_grade(checkout, tmp_path, solved_in, homework):
    solve(checkout.folder / solved_in / ELECTION, *TASKS)

    checkout.type(f"python3 raft_lab assign {homework} --lessons 01")

    handout = checkout.folder / homework / "students" / ELECTION
    text = handout.read_text(encoding="utf-8")
    assert "Welcome to CS 425." in text
    assert all(is_still(output) for cell in json.loads(text)["cells"] for output in cell.get("outputs", []))
    assert GRADED["up-to-date"].solution.strip().splitlines()[-1] not in text

    for student in ("ada", "ben"):
        (tmp_path / "class" / student).mkdir(parents=True)
        shutil.copy(handout, tmp_path / "class" / student)
    solve(tmp_path / "class" / "ada" / ELECTION, *TASKS, run=False)
    shutil.make_archive(checkout.folder / "submissions", "zip", tmp_path / "class")

    checkout.type(f"python3 raft_lab grade {homework} submissions.zip")

    ada, ben = rows_in(checkout.folder / homework / "grades.csv")
    assert (ada["points"], ben["points"]) == ("12", "0")
    assert ben["remarks"].count("not started") == len(TASKS)


@pytest.mark.parametrize(
    "chosen",
    [
        pytest.param(
            "-n0 tests/lessons/test_notebooks.py tests/grading/test_assign.py -k 'not runs_without'", id="some"
        ),
        pytest.param("", id="all", marks=pytest.mark.nightly),
    ],
)
def test_the_quick_tests_pass_with_used_originals(checkout, chosen):
    solve(checkout.folder / "lessons" / ELECTION, *TASKS)
    assert " passed" in checkout.type(f"{command_in_the_readme('tests')} {chosen}")
