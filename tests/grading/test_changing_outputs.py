"""With settings as options, no output loses a correction, a deadline or a row when the set of outputs changes."""

import os
import shutil
from pathlib import Path

import pytest

from grading.quizzes import SECRET
from grading.term_files import raft_lab

pytestmark = pytest.mark.slow

TABLE, PAGES, GRADEBOOK = "--out private/hw.csv", "--reports pages", "--gradebook book.csv"
SETTINGS = "--corrections fix.csv --deadline 2026-10-05"


@pytest.fixture(autouse=True)
def _small_class(tmp_path, monkeypatch):
    """Ada and Ben hand in a quiz without moves, which is quick to grade."""
    monkeypatch.chdir(tmp_path)
    Path("private").mkdir()
    Path("secret.txt").write_text(SECRET, encoding="utf-8")
    Path("class.csv").write_text("Name\nAda\nBen\n", encoding="utf-8")
    Path("fix.csv").write_text("student,task,points\nBen,quiz-puzzle-1,2\n", encoding="utf-8")
    for student in ("ada", "ben"):
        Path("in", student).mkdir(parents=True)
        Path("in", student, "quiz.ipynb").write_text('{"cells": []}', encoding="utf-8")


def grade(*options: str, exit_code: int = 0) -> str:
    outcome = raft_lab("grade", "in", "--quiz", "secret.txt", "--roster", "class.csv", *" ".join(options).split())
    assert outcome.exit_code == exit_code
    return outcome.text


@pytest.mark.sample(3)
@pytest.mark.parametrize("shared", [PAGES, GRADEBOOK, "--gradescope scope"])
@pytest.mark.parametrize(("first", "second"), [(TABLE, ""), ("", TABLE), (TABLE, "--out hw.csv")])
def test_an_output_is_protected_with_any_other_outputs(shared, first, second):
    grade(shared, second)
    grade(shared, first, SETTINGS)
    said = grade(shared, second, exit_code=1)
    assert f"{shared.split()[1]} would lose" in said
    assert "Add --corrections fix.csv" in said
    assert "Add --deadline" in said
    assert "its changes are not listed" in grade(shared, second, SETTINGS)


def test_one_student_does_not_shrink_the_gradebook():
    grade(TABLE, GRADEBOOK)
    assert "the grades of Ada" in grade(GRADEBOOK, "--student ben", exit_code=1)


def test_a_correction_on_one_page_is_protected_and_does_not_concern_other_pages():
    grade(TABLE, PAGES)
    grade(PAGES, "--student ben --corrections fix.csv")
    grade(PAGES, "--student ada")
    assert "corrections for Ben" in grade(PAGES, "--student ben", exit_code=1)
    assert "corrections for Ben" in grade(TABLE, PAGES, exit_code=1)
    shutil.rmtree("pages")
    grade(TABLE, PAGES)


def test_a_table_is_protected_although_reports_share_its_folder_of_results():
    grade(TABLE, SETTINGS)
    grade("--reports private/hw")
    assert "corrections for Ben" in grade(TABLE, exit_code=1)


def test_an_output_from_an_earlier_version_is_named_once():
    Path("book.csv").write_text("Name,book\nBen,2\n", encoding="utf-8")
    assert "earlier content of book.csv" in grade(GRADEBOOK)
    assert "earlier content" not in grade(GRADEBOOK)


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_the_instructors_own_trial_is_no_grade_to_protect():
    Path("trial.py").write_text("answer = 42\n", encoding="utf-8")
    options = f"--exercises may-write {TABLE} {PAGES}".split()
    assert raft_lab("grade", "trial.py", "--student", "me", *options).exit_code == 0
    assert raft_lab("grade", "in", *options).exit_code == 0
