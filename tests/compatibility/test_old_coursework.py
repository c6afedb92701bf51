"""Progress, records, quizzes and own tasks of earlier releases still count. `make_coursework.py` made the files."""

import ast
import json
import os
import re
import shutil
from pathlib import Path

import nbformat
import pytest

from compatibility.coursework import command, grade, progress_in, rows_in
from compatibility.releases import release, releases_with
from grading.own_tasks import kernel_in
from raft_lab.course import quiz_puzzle

pytestmark = pytest.mark.slow

SHEET = "students/Ada_raft-quiz.ipynb"

runs_answers = pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")


RELEASES = releases_with("saved/progress/*")


def saved_by(name: str, folder: str, place: Path) -> Path:
    """Return a copy of a folder that a release has saved."""
    return shutil.copytree(release(name) / "saved" / folder, place / folder)


def points_in(table: Path, tasks: str) -> dict[tuple[str, str], float]:
    """Return each student's points for some tasks, whose names are separated by commas."""
    return {(row["student"], task): float(row[task]) for row in rows_in(table) for task in tasks.split(",")}


def assert_same_grades(folder: Path, tasks: str) -> None:
    """Grade the students of all releases as one class, because handing out the tasks takes seconds."""
    shutil.rmtree(folder / "submissions")
    then = {}
    for name in RELEASES:
        saved = release(name) / "saved" / folder.name
        for student in (saved / "submissions").iterdir():
            shutil.copytree(student, folder / "submissions" / f"{student.name}-{name}")
        for handout in saved.glob("students/*.ipynb"):
            shutil.copy(handout, folder / "students" / f"{name}.ipynb")
        for (student, task), points in points_in(saved / "grades.csv", tasks).items():
            then[f"{student}-{name}", task] = points
    assert points_in(grade(folder, "today.csv", "--exercises", tasks), tasks) == then


def codes_on(sheet: Path) -> list[str]:
    cells = nbformat.read(sheet, as_version=4).cells
    return re.findall(r"quiz1-[\w=-]+", "\n".join(cell.source for cell in cells))


@pytest.mark.parametrize("name", RELEASES)
def test_a_student_keeps_every_tick_and_every_answer(name, tmp_path):
    saved_by(name, "progress", tmp_path).rename(tmp_path / "my_raft")
    then = json.loads((release(name) / "saved/progress.json").read_text(encoding="utf-8"))
    assert progress_in(tmp_path, list(then["answers"])) == then


@runs_answers
def test_recorded_answers_earn_the_same_points(tmp_path):
    assert_same_grades(saved_by(RELEASES[0], "records", tmp_path), "up-to-date,stale-read,may-write")


@pytest.mark.parametrize("name", RELEASES)
def test_a_quiz_gets_the_same_grades_and_its_key_still_solves_its_sheet(name, tmp_path):
    folder, tasks = saved_by(name, "quiz", tmp_path), "quiz-puzzle-1,quiz-puzzle-2,quiz-puzzle-3"
    assert points_in(grade(folder, "today.csv"), tasks) == points_in(folder / "grades.csv", tasks)
    for code, row in zip(codes_on(folder / SHEET), rows_in(folder / "key.csv"), strict=True):
        assert quiz_puzzle(code=code, moves=row["a solution"]).play.won


@pytest.mark.parametrize("name", [RELEASES[0], "e51caf33"])  # the others differ only in their secrets
def test_the_secret_of_a_quiz_gives_the_same_puzzles(name, tmp_path):
    quiz = release(name) / "saved/quiz"
    for file in ("secret.txt", "class.csv"):
        shutil.copy(quiz / file, tmp_path)
    command(tmp_path, "assign", ".", "--quiz", "--roster", "class.csv")
    assert codes_on(tmp_path / SHEET) == codes_on(quiz / SHEET) != []


def test_all_releases_have_the_same_own_tasks_and_the_same_module_of_checks():
    """So the next two tests need only one of each. If a release differs, give it cases of its own."""
    for file in ("my_tasks.py", "students/checks_homework_1.py"):
        assert (
            len({ast.dump(ast.parse((release(name) / "saved/own-tasks" / file).read_bytes())) for name in RELEASES})
            == 1
        )


@runs_answers
def test_own_tasks_get_the_same_grades_even_if_options_have_moved(tmp_path):
    folder = saved_by(RELEASES[0], "own-tasks", tmp_path)
    file = folder / "my_tasks.py"
    before, after = file.read_text(encoding="utf-8").split('["None", "One", "Two"]')
    file.write_text(f'{before}["None", "Two", "One"]{after}', encoding="utf-8")  # Ben's letter would now be right
    assert_same_grades(folder, "majority,campaign,rivals,four-servers,on-disk")


@pytest.mark.parametrize("name", [RELEASES[0], RELEASES[-1]])
def test_a_module_of_checks_still_accepts_and_records_a_right_answer(name, tmp_path):
    folder = saved_by(name, "own-tasks", tmp_path)
    book = nbformat.read(folder / "submissions/ada/homework-1.ipynb", as_version=4)
    with kernel_in(folder / "students") as kernel:
        for cell in book.cells:
            if cell.cell_type == "code" and "CAMPAIGN." not in cell.source:  # that check takes seconds
                kernel.run(cell.source)
                assert kernel.error is None
        assert "majority" in {record.task for record in kernel.records}
