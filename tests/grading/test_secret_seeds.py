"""`assign` and `grade` try the solutions with the secret seed, so that it refuses no right answers unnoticed."""

import os
from pathlib import Path

import pytest

from grading.handed_in import RIGHT, cells, notebook
from grading.term_files import raft_lab, read_settings, succeed, write_assignment
from raft_lab.course import INCREMENT
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.tools.grading import grade, seeds
from raft_lab.tools.grading.seeds import _our_solution_passes, _random_seed

pytestmark = pytest.mark.slow

UNLUCKY, LUCKY = 1300, 7
WARNING = "our own solution of increment fails"
ASSIGN = ("assign", "hw1", "--exercises", "increment")
OWN_TASK = f"""
from raft_lab.course import FunctionExercise, Homework

def cases(seed):
    yield lambda double: "" if double(3) == 6 and seed != {UNLUCKY} else "That is wrong."

DOUBLE = FunctionExercise("double", cases, right="It doubles.")
HOMEWORK = Homework("homework-1", "Homework 1")
HOMEWORK.exercise(
    "double",
    "Doubling",
    "Double a number.",
    check=DOUBLE,
    draft="def double(n):\\n    # YOUR CODE\\n    return n\\n    # END OF YOUR CODE",
    solution="return n + n",
)
"""


@pytest.fixture(autouse=True)
def with_an_unfair_check(tmp_path, monkeypatch):
    """Let the check of `increment` refuse everything with one seed. The grader's own processes do not notice that."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("raft_lab.tools.grading.assign.pages_for_students", lambda *_, **__: {})
    monkeypatch.setattr(seeds, "_our_solution_passes", _our_solution_passes)
    fair = type(INCREMENT).check

    def check(self, answer, *, seed=0):
        is_unfair = self is INCREMENT and seed == UNLUCKY
        return Verdict(False, "It never ends.") if is_unfair else fair(self, answer, seed=seed)

    monkeypatch.setattr(type(INCREMENT), "check", check)


def draws(monkeypatch, *numbers):
    monkeypatch.setattr(seeds, "_random_seed", iter(numbers).__next__)


def test_new_seeds_are_long_and_differ():
    first, second = _random_seed(), _random_seed()
    assert (len(str(first)), first == second) == (12, False)


def test_a_new_seed_that_refuses_our_solution_is_drawn_again(monkeypatch):
    draws(monkeypatch, UNLUCKY, LUCKY)
    assert WARNING not in succeed(*ASSIGN)
    assert read_settings(Path("hw1")).seed == LUCKY
    assert f"seed = {LUCKY}" in next(Path("hw1/source").rglob("*.ipynb")).read_text(encoding="utf-8")


def test_drawing_ends_with_a_warning_if_no_seed_helps(monkeypatch):
    draws(monkeypatch, *[UNLUCKY] * 5)
    assert WARNING in succeed(*ASSIGN)


def test_a_chosen_or_stored_seed_is_kept_with_a_warning():
    assert WARNING in succeed(*ASSIGN, "--seed", UNLUCKY)
    assert WARNING in succeed(*ASSIGN)
    Path("hw1/assignment.toml").unlink()  # nbgrader's notebooks still have the seed
    assert WARNING in succeed(*ASSIGN)
    assert read_settings(Path("hw1")).seed == UNLUCKY


def test_a_seed_that_was_typed_into_the_settings_gets_a_warning():
    assert WARNING not in succeed(*ASSIGN, "--seed", LUCKY)
    write_assignment(exercises=["increment"], seed=UNLUCKY)
    assert WARNING in succeed(*ASSIGN)


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_grading_warns_if_an_answer_fails_with_such_a_seed(capsys):
    write_assignment(exercises=["increment"], seed=UNLUCKY)
    Path("class/ada").mkdir(parents=True)
    wrong = RIGHT["increment"].replace("count + 1", "count + 2")
    Path("class/ada/06.ipynb").write_text(notebook(cells("increment", wrong)), encoding="utf-8")

    said = succeed("grade", "hw1", "class")
    assert WARNING in said
    assert str(UNLUCKY) not in said

    grade("class", exercises=["increment"], seed=UNLUCKY, progress=True)
    assert WARNING in capsys.readouterr().err


def test_a_new_seed_that_refuses_an_instructors_solution_is_drawn_again_and_named(monkeypatch):
    Path("tasks.py").write_text(OWN_TASK, encoding="utf-8")
    draws(monkeypatch, UNLUCKY, LUCKY)
    said = succeed("assign", "hw1", "--tasks", "tasks.py", "--lessons", "homework-1")
    assert f"double fails with the seed {UNLUCKY}" in said
    assert read_settings(Path("hw1")).seed == LUCKY


def test_a_chosen_seed_that_refuses_an_instructors_solution_stops_the_command():
    Path("tasks.py").write_text(OWN_TASK, encoding="utf-8")
    outcome = raft_lab("assign", "hw1", "--tasks", "tasks.py", "--lessons", "homework-1", "--seed", UNLUCKY)
    assert (outcome.exit_code, Path("hw1").exists()) == (1, False)
    assert f"does not pass with the seed {UNLUCKY}" in outcome.text
