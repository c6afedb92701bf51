"""Makes a graded assignment of lessons 01 to 05, with the raft_lab that it finds. See README.md."""

import shutil
import sys
import tempfile
import zipfile
from pathlib import Path

import nbformat
from nbformat.v4 import new_notebook

from compatibility.coursework import command
from course import from_empty
from course.answer_cells import SHORT_TASKS
from lessons.running import run
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.lessons.declaration import Task

LESSONS = ("01", "02", "03", "04", "05")
STUDENTS = ("Ada", "Ben", "Cleo", "Dan")
MADE_AGAIN = ("reports", "source", "read", "images", "manual", "*.html", "feedback*", ".gitignore")


def answer_of(student: str, task: Task) -> str | None:
    """Ada has our solutions, Ben other right answers, and Cleo mistakes. Return None if the draft stays."""
    if student == "Ada":
        return task.solution
    if student == "Dan" or task.name not in from_empty.FILES:
        return None
    kind = "right" if student == "Ben" else "wrong"
    return list(from_empty.written(task.name, kind).values())[1]["code"]


def work_through(handouts: Path, student: str, folder: Path) -> None:
    """Fill in the handouts, run the answers' cells, and save the notebooks with their records."""
    folder.mkdir(parents=True)
    with tempfile.TemporaryDirectory() as home:
        for handout in sorted(handouts.glob("*.ipynb")):
            book = nbformat.read(handout, as_version=4)
            cells = {cell.id: cell for cell in book.cells}
            to_run = [cell for cell in book.cells if cell.cell_type == "code" and cell.id.endswith("-setup")]
            for task in SHORT_TASKS.values():
                if task.cell in cells and (answer := answer_of(student, task)):
                    cells[task.cell].source = between(cells[task.cell].source, answer)
                    to_run.append(cells[task.cell])
            run(new_notebook(cells=to_run), Path(home))
            nbformat.write(book, folder / handout.name)


def assign_and_grade(home: Path) -> Path:
    people = [f"{name},{name.lower()}@example.org\n" for name in STUDENTS]
    (home / "class.csv").write_text("".join(["Name,Email\n", *people]), encoding="utf-8")
    command(home, "assign", "hw", "--title", "Raft", "--lessons", ",".join(LESSONS), "--roster", "class.csv")
    for student in STUDENTS:
        work_through(home / "hw" / "students", student, home / "submissions" / student)
    with zipfile.ZipFile(home / "submissions.zip", "w") as archive:  # uncompressed, it packs far better
        for file in sorted(home.glob("submissions/*/*.ipynb")):
            archive.write(file, file.relative_to(home / "submissions"))
    command(home, "grade", "hw", "submissions.zip", "--workers", "1")
    return home / "hw"


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as place:
        graded = assign_and_grade(Path(place))
        shutil.copytree(graded, Path(sys.argv[1], "homework"), ignore=shutil.ignore_patterns(*MADE_AGAIN))
