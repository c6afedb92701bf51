"""What `make_coursework.py` and its tests both do: grade a class, and read a student's progress."""

import contextlib
import csv
import json
import shutil
import tempfile
from pathlib import Path

import tomlkit

from course.student import new_kernel
from raft_lab import course
from raft_lab.cli import main
from raft_lab.tools.grading.stamps import stamps_in

_ASSIGNING_OPTIONS = {"records": ["--seed", "1"], "own-tasks": ["--tasks", "my_tasks.py", "--seed", "1"]}


def command(folder: Path, *words: str) -> None:
    """Run a command of raft-lab in a folder."""
    with contextlib.chdir(folder):
        assert main(list(words)) == 0


def grade(folder: Path, table: str, *options: str) -> Path:
    """Grade `folder/submissions`, and return a copy of the grades in `folder/table`. A quiz is its own assignment."""
    with tempfile.TemporaryDirectory() as place:
        assignment = Path(place, "hw")
        if folder.name == "quiz":
            shutil.copytree(folder, assignment)
            options = ("--roster", "class.csv")
        else:
            command(folder, "assign", str(assignment), *_ASSIGNING_OPTIONS[folder.name], *options)
            _accept_stamps(assignment, folder / "students")
            options = ()
        command(folder, "grade", str(assignment), "submissions", "--workers", "1", *options)
        return shutil.copyfile(assignment / "grades.csv", folder / table)


def _accept_stamps(assignment: Path, handed_out: Path) -> None:
    """Let a new assignment count the notebooks that an earlier one has handed out."""
    if stamps := stamps_in(file.read_text(encoding="utf-8") for file in handed_out.glob("*.ipynb")):
        settings = tomlkit.parse((assignment / "assignment.toml").read_text(encoding="utf-8"))
        settings["stamps"] = list(stamps)
        (assignment / "assignment.toml").write_text(tomlkit.dumps(settings), encoding="utf-8")


def rows_in(table: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(table.read_text(encoding="utf-8-sig").splitlines()))


def mark_written(assignment: Path, student: str, points: str, comment: str = "") -> None:
    """Type a mark into `written.csv`, and save it as a spreadsheet does."""
    table = assignment / "written.csv"
    with table.open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file))
    (row,) = (row for row in rows if row["student"] == student)
    row.update(points=points, comment=comment)
    with table.open("w", encoding="utf-8-sig", newline="") as file:
        writer = csv.DictWriter(file, list(row))
        writer.writeheader()
        writer.writerows(rows)


def progress_in(folder: Path, exercises: list[str]) -> dict:
    """Return what a new kernel finds in `folder/my_raft`: the ticks, and the answers to these exercises."""
    with new_kernel(folder):
        ticks = sorted(item.name for card in course.course_map().cards for item in card.done)
        answers = {name: course.my_answer(getattr(course, name)) for name in exercises}
    return json.loads(json.dumps({"ticks": ticks, "answers": answers}, default=lambda answer: answer.__name__))
