"""Real nbgrader, end to end: the instructors' copies are sources as it wants them, and its grades are right.

Each start of nbgrader takes seconds, so the tests of CI ask its API for several steps at once.
"""

from __future__ import annotations

import csv
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import nbformat
import pytest

import needs
from compatibility.releases import release
from course.answer_cells import between
from lessons.originals import LESSONS
from raft_lab import RaftLabError
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assign import assign

pytestmark = pytest.mark.external


EARLIER_EDITION = release("72fde016") / "lessons"
WITH_EXERCISES = list(dict.fromkeys(graded.lesson for graded in GRADED.values()))
STUB = "# YOUR CODE HERE\nraise NotImplementedError()"


GENERATE = """
import os, sys
from nbgrader.apps import NbGraderAPI
from nbgrader.coursedir import CourseDirectory

api = NbGraderAPI(CourseDirectory(root=os.getcwd()))
for name in sys.argv[1:]:
    done = api.generate_assignment(name)
    if not done["success"]:
        sys.exit(str(done))
"""
GRADE_ADA = """
import os, sys
from nbgrader.apps import NbGraderAPI
from nbgrader.coursedir import CourseDirectory

api, lesson = NbGraderAPI(CourseDirectory(root=os.getcwd())), sys.argv[1]
for done in (api.autograde(lesson, "ada"), api.generate_feedback(lesson, "ada")):
    if not done["success"]:
        sys.exit(str(done))
with api.gradebook as gradebook:
    print("Ada has", gradebook.find_submission(lesson, "ada").score)
"""


def nbgrader(course: Path, *words: str) -> str:
    """Run a command of nbgrader; what it said."""
    return run(course, "-m", "nbgrader", *words)


def run(course: Path, *words: str) -> str:
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"  # it calls alembic by name
    command = [sys.executable, *words]
    done = subprocess.run(command, cwd=course, env={**os.environ, "PATH": path}, text=True, capture_output=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def graded_in(lesson: str) -> list[Any]:
    return [graded for graded in GRADED.values() if graded.lesson == lesson and not graded.is_challenge]


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Path:
    """A course with lesson 04, and with the lessons that the chosen tests are about."""
    needs.package("nbgrader")
    cases = [test.callspec for test in request.session.items if test.path == request.path and hasattr(test, "callspec")]
    lessons = sorted({"04-membership-changes", *(case.params["lesson"] for case in cases)})
    folder = tmp_path_factory.mktemp("course")
    assign(LESSONS, folder, lessons, seed=4711)
    run(folder, "-c", GENERATE, *lessons)
    return folder


@pytest.mark.sample(3)
@pytest.mark.parametrize("lesson", WITH_EXERCISES)
def test_what_students_get_has_neither_solutions_nor_seeds(course: Path, lesson: str) -> None:
    released = nbformat.read(course / "release" / lesson / f"{lesson}.ipynb", as_version=4)
    text = "\n".join(cell.source for cell in released.cells)
    assert "SOLUTION" not in text
    assert "HIDDEN" not in text
    assert "4711" not in text
    assert text.count("raise NotImplementedError()") == len(graded_in(lesson))
    for graded in graded_in(lesson):
        cell = next(cell.source for cell in released.cells if cell.id == graded.cell)
        assert not all(line.strip() in cell for line in graded.solution.splitlines())


@pytest.mark.nightly
def test_a_source_passes_validation(course: Path) -> None:
    """One lesson, because this runs all of it. Other tests run every lesson and check every solution."""
    said = nbgrader(course, "validate", "source/04-membership-changes/04-membership-changes.ipynb")
    assert "Success! Your notebook passes all the tests." in said


def test_a_class_is_graded_from_its_release_to_the_feedback(course: Path) -> None:
    lesson = "04-membership-changes"
    release = course / "release" / lesson / f"{lesson}.ipynb"
    hand_in(course, "ada", lesson, release, ["has-quorum", "move-house"])

    said = run(course, "-c", GRADE_ADA, lesson)

    assert f"Ada has {GRADED['has-quorum'].points + GRADED['move-house'].points:.1f}" in said
    feedback = (course / "feedback" / "ada" / lesson / f"{lesson}.html").read_text(encoding="utf-8")
    assert "has-quorum-points" in feedback
    assert "stderr" not in feedback


@pytest.mark.nightly
def test_nbgrader_also_grades_the_copy_for_students_and_a_notebook_of_an_earlier_edition(course: Path) -> None:
    lesson = "04-membership-changes"
    book = nbformat.read(course / "students" / f"{lesson}.ipynb", as_version=4)
    for task in (GRADED["move-house"], GRADED["leave-joint"]):
        cell = next(cell for cell in book.cells if cell.id == task.cell)
        cell.source = between(cell.source, task.solution)
    earlier = nbformat.read(EARLIER_EDITION / f"{lesson}.ipynb", as_version=4)  # it has all solutions
    for student, notebook in (("bob", book), ("eve", earlier)):
        notebook.cells = [cell for cell in notebook.cells if "nbgrader" in cell.metadata]  # the others only take time
        (course / "submitted" / student / lesson).mkdir(parents=True)
        nbformat.write(notebook, course / "submitted" / student / lesson / f"{lesson}.ipynb")

    nbgrader(course, "autograde", lesson)
    nbgrader(course, "export")

    with (course / "grades.csv").open() as file:
        scores = {row["student_id"]: float(row["score"]) for row in csv.DictReader(file) if row["assignment"] == lesson}
    assert (scores["bob"], scores["eve"]) == (8, 13)


def hand_in(course: Path, student: str, lesson: str, release: Path, solved: list[str]) -> None:
    """What a student submits: the released notebook, with some of the answers written."""
    book = nbformat.read(release, as_version=4)
    book.cells = [cell for cell in book.cells if "nbgrader" in cell.metadata]  # the others only take time
    for cell in book.cells:
        name = cell.metadata.get("nbgrader", {}).get("grade_id")
        if name in solved:
            at = next(line for line in cell.source.splitlines() if line.strip() == "# YOUR CODE HERE")
            indent = at[: -len("# YOUR CODE HERE")]
            stub = "\n".join(indent + line for line in STUB.splitlines())
            written = "\n".join(indent + line for line in GRADED[name].solution.splitlines())
            cell.source = cell.source.replace(stub, written)
    folder = course / "submitted" / student / lesson
    folder.mkdir(parents=True)
    nbformat.write(book, folder / f"{lesson}.ipynb")


def test_nothing_is_written_over_and_what_is_no_lesson_is_told(tmp_path: Path) -> None:
    assign(LESSONS, tmp_path, ["01"])
    assert sorted(path.name for path in (tmp_path / "source").iterdir()) == ["01-leader-election"]
    edited = tmp_path / "source" / "01-leader-election" / "01-leader-election.ipynb"
    edited.write_text("my own version", encoding="utf-8")
    assign(LESSONS, tmp_path, ["01-leader-election"])
    assert edited.read_text(encoding="utf-8") == "my own version"
    with pytest.raises(RaftLabError, match="no lesson '99' with exercises; choose from 01, 02"):
        assign(LESSONS, tmp_path / "more", ["99"])
    assert not (tmp_path / "more").exists()
    shutil.rmtree(tmp_path / "source")
    with pytest.raises(RaftLabError, match="cannot be read"):
        assign(tmp_path, tmp_path / "more", ["01"])
