"""Makes an assignment that is partly marked in `written.csv`, with the raft_lab that it finds. See README.md."""

import json
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path

from compatibility.coursework import command, mark_written
from course.answer_cells import solved
from lessons.using import cell_in
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of

NOTEBOOK = "07-kubernetes.ipynb"
ANSWERS = {
    "Ada": 'A pause can outlast any "lease".\n\nSo the store must refuse older tokens.',
    "Ben": "=Clocks drift, even in Zürich",
    "Cleo": "The old leader does not know that it was replaced.",
    "Dan": "A write can be late.",
}
MADE_AGAIN = ("reports", "students", "source", "read", "*.html", "feedback*", ".gitignore")


def filled_in(handout: Path, answer: str) -> str:
    """Return the notebook with a written answer and one solved exercise. The other exercise keeps its draft."""
    notebook = json.loads(handout.read_bytes())
    cell_in(notebook, answer_cell_of("why-07"))["source"] = answer
    cell_in(notebook, GRADED["may-write"].cell)["source"] = solved(GRADED["may-write"])
    return json.dumps(notebook)


def assign_and_mark(home: Path) -> Path:
    """Ada's and Ben's marks are graded. Cleo's is only typed into the table, and Dan's answer has none yet."""
    people = [f"{name},{name.lower()}@example.org\n" for name in ANSWERS]
    (home / "class.csv").write_text("".join(["Name,Email\n", *people]), encoding="utf-8")
    command(home, "assign", "hw", "--title", "Pods", "--lessons", "07", "--written", "--roster", "class.csv")
    folder = home / "hw"
    with zipfile.ZipFile(home / "submissions.zip", "w") as archive:
        for name, answer in ANSWERS.items():
            archive.writestr(f"{name}/{NOTEBOOK}", filled_in(folder / "students" / NOTEBOOK, answer))
    command(home, "grade", "hw", "submissions.zip", "--workers", "1")
    mark_written(folder, "Ada", "3")
    mark_written(folder, "Ben", "1.5", "True, but the pause is missing")
    command(home, "grade", "hw", "--workers", "1")
    mark_written(folder, "Cleo", "2", "Name the token")
    return folder


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as place:
        marked = assign_and_mark(Path(place))
        shutil.copytree(marked, Path(sys.argv[1], "assignment"), ignore=shutil.ignore_patterns(*MADE_AGAIN))
