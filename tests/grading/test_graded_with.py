"""Every result says which version of raft_lab gave it, and results of two versions are never mixed."""

import json
import os
from dataclasses import replace
from pathlib import Path

import pytest

from compatibility.releases import release
from grading.handed_in import hand_in
from grading.quizzes import SECRET
from grading.term_files import succeed, write_assignment
from raft_lab import RaftLabError, __version__
from raft_lab.course.lessons.election import tasks as lesson_01
from raft_lab.raft import election
from raft_lab.tools.grading import grade, grader, result_keys, workers
from raft_lab.tools.grading.marks import marking
from raft_lab.tools.grading.reporting.reports import class_page, student_page
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow

OLD_RESULT = release("97d94f2") / "saved" / "grades" / "results" / "bob.json"
SENTENCE = f"Graded with raft_lab {__version__}."
on_posix = pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")


@pytest.fixture(autouse=True)
def _small_class(tmp_path, monkeypatch):
    """Ada hands in an empty answer, and Bob nothing."""
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("Name,Email\nada,ada@uni.edu\nbob,bob@uni.edu\n", encoding="utf-8")
    hand_in(Path("in"), "ada", {"has-quorum": ""})


def check_that_all_outputs_name_the_version(**settings: object) -> None:
    options = ["--gradescope", "scope", "--import-anyway", "file"]  # Ada's file is neither a program nor a quiz
    succeed("grade", write_assignment(class_list="../class.csv", **settings), "in", *options)

    for page in ("index", "ada", "bob"):
        assert SENTENCE in Path(f"hw1/reports/{page}.html").read_text(encoding="utf-8")
    assert json.loads(Path("scope/ada/results.json").read_bytes())["extra_data"] == {"graded_with": __version__}
    for table in ("hw1/grades.csv", "hw1/gradebook.csv"):  # scripts and gradebooks expect the columns that they know
        assert __version__ not in Path(table).read_text(encoding="utf-8")


@on_posix
def test_corrected_grades_of_notebooks_name_the_version():
    correction = {"student": "ada", "task": "has-quorum", "points": 1, "reason": "a typo"}
    check_that_all_outputs_name_the_version(exercises=["has-quorum"], corrections=[correction])


@on_posix
def test_grades_of_programs_name_the_version():
    check_that_all_outputs_name_the_version(program=["raft.py"], levels=[1], partial_credit=True)


def test_grades_of_a_quiz_name_the_version():
    next(Path("in/ada").iterdir()).write_text('{"cells": []}', encoding="utf-8")
    Path("hw1").mkdir()
    Path("hw1/secret.txt").write_text(SECRET, encoding="utf-8")
    check_that_all_outputs_name_the_version(quiz=True)


def test_an_old_result_opens_and_does_not_claim_this_version():
    old = Result.load(OLD_RESULT)
    both = Results((old, replace(old, student="ada", graded_with="1.0.0")))

    assert "Graded with raft_lab before 1.0.0." in student_page(old)
    assert "Graded with raft_lab 1.0.0 and before 1.0.0." in class_page(both, {})
    assert "extra_data" not in old.gradescope()


@on_posix
def test_the_saved_results_of_another_version_are_graded_again(monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr(grader, "__version__", "0.9.0")
        earlier.setattr(result_keys, "grader_version", lambda: "the hash of other code")
        grade("in", exercises=["has-quorum"], keep="kept", progress=False)
    assert Result.load("kept/ada.json").graded_with == "0.9.0"

    results = grade("in", exercises=["has-quorum"], keep="kept", progress=False)

    assert results.graded_with == SENTENCE
    assert Result.load("kept/ada.json").graded_with == __version__


def test_a_cluster_with_another_version_is_refused():
    workers._refuse_other_versions([__version__, __version__])
    with pytest.raises(RaftLabError, match=r"the cluster's workers have 0\.1\.0\. Install the same version"):
        workers._refuse_other_versions([__version__, "0.1.0"])


@pytest.mark.parametrize("module", [election, lesson_01, marking], ids=["engine", "lesson", "grader"])
def test_a_change_of_the_code_changes_the_key_of_saved_results(module, monkeypatch):
    changed = Path(module.__file__).resolve()
    read = Path.read_bytes
    monkeypatch.setattr(result_keys, "grader_version", result_keys.grader_version.__wrapped__)  # without its cache
    submission = Submission("ada", ())
    before = result_keys.hand_in_key(submission, seed=0)

    monkeypatch.setattr(Path, "read_bytes", lambda path: b"other code" if path == changed else read(path))

    assert result_keys.hand_in_key(submission, seed=0) != before
