"""Makes the files of students and instructors, with the raft_lab that it finds. See README.md before you run it."""

import shutil
import sys
import tempfile
from pathlib import Path

import nbformat
from nbformat.v4 import new_code_cell, new_notebook

from compatibility.coursework import command, grade, progress_in, rows_in
from compatibility.make_saved import write_json
from course.answer_cells import solved
from grading import own_tasks, quizzes
from grading.test_own_tasks import HOMEWORK, WRONG, work_through
from lessons.running import run
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.progress import outline

RECORDED_TASKS = ("up-to-date", "stale-read", "may-write")  # a class, a puzzle and a function


def save_progress_and_records(saved: Path) -> None:
    """Earn every tick of the course. Keep the folder `my_raft`, and hand in some of the cells."""
    cells = {name: new_code_cell(solved(task), id=task.cell) for name, task in GRADED.items()}
    goals = [(stop.number, item.name) for stop in outline.stops() for item in stop.items if not item.task]
    imports = "from raft_lab.course import *\nfrom raft_lab.course.progress import tick"
    setup = new_code_cell(f"{imports}\nfor goal in {goals}: tick(*goal)")
    with tempfile.TemporaryDirectory() as place:
        home = Path(place)
        run(new_notebook(cells=[setup, *cells.values()]), home)
        shutil.copytree(home / "my_raft", saved / "progress")  # git ignores folders called my_raft
        write_json(saved / "progress.json", progress_in(home, [task.called for task in GRADED.values()]))

    handed_in = new_notebook(cells=[cells[name] for name in RECORDED_TASKS])
    for cell in handed_in.cells:
        cell.source = "# Deleted after the check, so that only the record can earn points."
    write_json(saved / "records/submissions/ada/answers.ipynb", handed_in)
    grade(saved / "records", "grades.csv", "--exercises", ",".join(RECORDED_TASKS))


def save_quiz(folder: Path) -> None:
    """Hand out a quiz. Ada's first solution is only in a record, her second is typed, and her third is unfinished."""
    folder.mkdir()
    (folder / "class.csv").write_text("Name,Email\nAda,ada@example.org\n", encoding="utf-8")
    command(folder, "assign", ".", "--quiz", "--roster", "class.csv")
    (folder / ".gitignore").unlink()  # these files belong in Git
    (sheet,) = folder.glob("students/*.ipynb")
    first, second, third = (row["a solution"] for row in rows_in(folder / "key.csv"))
    file = quizzes.filled_in(sheet, folder / "submissions/Ada", [first, second, third.split(",")[0]], typed=True)

    book = nbformat.read(file, as_version=4)
    played = next(cell for cell in book.cells if cell.cell_type == "code")
    run(new_notebook(cells=[played]), folder)
    played.source = played.source.replace(first, "")
    write_json(file, book)
    grade(folder, "grades.csv")


def save_own_tasks(folder: Path) -> None:
    """Assign the manual's example. Ada's answers are right, and Ben gives wrong answers to the questions."""
    students = folder / "students"
    students.mkdir(parents=True)
    tasks = own_tasks.write_example(folder)
    with tempfile.TemporaryDirectory() as place:
        command(folder, "assign", place, "--tasks", tasks.name, "--lessons", "homework-1", "--seed", "1")
        for name in (HOMEWORK, "checks_homework_1.py"):
            shutil.copy(Path(place, "students", name), students)
    write_json(folder / "submissions/ada" / HOMEWORK, work_through(students))
    choices = {name: WRONG[name] for name in ("four-servers", "on-disk")}
    write_json(folder / "submissions/ben" / HOMEWORK, own_tasks.filled_in(students / HOMEWORK, choices))
    grade(folder, "grades.csv", "--lessons", "homework-1")


if __name__ == "__main__":
    saved = Path(sys.argv[1]).resolve()
    save_progress_and_records(saved)
    save_quiz(saved / "quiz")
    save_own_tasks(saved / "own-tasks")
    for results in saved.glob("*/grades.results"):  # make_saved.py records this format
        shutil.rmtree(results)
