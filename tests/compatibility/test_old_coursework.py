"""Progress, records, quizzes and own tasks of earlier releases still count. `make_coursework.py` made the files."""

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


@pytest.fixture(params=releases_with("saved/progress/*"))
def saved(request, tmp_path) -> Path:
    """A copy of what a release has saved."""
    return shutil.copytree(release(request.param) / "saved", tmp_path / "saved")


def points_in(table: Path, tasks: str) -> dict[tuple[str, str], float]:
    """Return each student's points for some tasks, whose names are separated by commas."""
    return {(row["student"], task): float(row[task]) for row in rows_in(table) for task in tasks.split(",")}


def assert_same_grades(folder: Path, tasks: str) -> None:
    today = grade(folder, "today.csv", "--exercises", tasks)
    assert points_in(today, tasks) == points_in(folder / "grades.csv", tasks)


def codes_on(sheet: Path) -> list[str]:
    cells = nbformat.read(sheet, as_version=4).cells
    return re.findall(r"quiz1-[\w=-]+", "\n".join(cell.source for cell in cells))


def test_a_student_keeps_every_tick_and_every_answer(saved, tmp_path):
    shutil.copytree(saved / "progress", tmp_path / "my_raft")
    then = json.loads((saved / "progress.json").read_text(encoding="utf-8"))
    assert progress_in(tmp_path, list(then["answers"])) == then


@runs_answers
@pytest.mark.parametrize("tasks", ["stale-read,may-write", "up-to-date"])
def test_recorded_answers_earn_the_same_points(tasks, saved):
    assert_same_grades(saved / "records", tasks)


def test_a_quiz_gets_the_same_grades(saved):
    folder, tasks = saved / "quiz", "quiz-puzzle-1,quiz-puzzle-2,quiz-puzzle-3"
    assert points_in(grade(folder, "today.csv"), tasks) == points_in(folder / "grades.csv", tasks)


def test_the_key_of_a_quiz_still_solves_its_sheet(saved):
    for code, row in zip(codes_on(saved / "quiz" / SHEET), rows_in(saved / "quiz/key.csv"), strict=True):
        assert quiz_puzzle(code=code, moves=row["a solution"]).play.won


def test_the_secret_of_a_quiz_gives_the_same_puzzles(saved, tmp_path):
    for name in ("secret.txt", "class.csv"):
        shutil.copy(saved / "quiz" / name, tmp_path)
    command(tmp_path, "assign", ".", "--quiz", "--roster", "class.csv")
    assert codes_on(tmp_path / SHEET) == codes_on(saved / "quiz" / SHEET) != []


@runs_answers
@pytest.mark.sample(2)  # all releases have the same tasks, and handing them out takes seconds
def test_own_tasks_get_the_same_grades_even_if_options_have_moved(saved):
    folder = saved / "own-tasks"
    file = folder / "my_tasks.py"
    before, after = file.read_text(encoding="utf-8").split('["None", "One", "Two"]')
    file.write_text(f'{before}["None", "Two", "One"]{after}', encoding="utf-8")  # Ben's letter would now be right
    assert_same_grades(folder, "majority,rivals,four-servers,on-disk")


@runs_answers
@pytest.mark.sample(1)  # each release has this task, and its search takes seconds
def test_an_own_task_about_a_method_gets_the_same_grades(saved):
    assert_same_grades(saved / "own-tasks", "campaign")


def test_a_module_of_checks_still_accepts_and_records_a_right_answer(saved):
    folder = saved / "own-tasks"
    book = nbformat.read(folder / "submissions/ada/homework-1.ipynb", as_version=4)
    with kernel_in(folder / "students") as kernel:
        for cell in book.cells:
            if cell.cell_type == "code" and "CAMPAIGN." not in cell.source:  # that check takes seconds
                kernel.run(cell.source)
                assert kernel.error is None
        assert "majority" in {record.task for record in kernel.records}
