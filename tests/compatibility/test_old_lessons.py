"""The lessons of earlier commits still run, and the answers that were right then still earn their points."""

from __future__ import annotations

import json
from pathlib import Path

import nbformat
import pytest

from compatibility.releases import RELEASES, release
from lessons.running import run
from raft_lab.course.lessons.graded import GRADED
from raft_lab.tools.grading.marks.drafts import begun, handed_out
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook


def different_lessons() -> list:
    """Return the old lessons for `parametrize`. Those of the latest release always run, the others at night.

    A lesson is left out if a later release has the same code and the same points.
    """
    cases = {}
    for version in RELEASES:
        marks = pytest.mark.slow if version == RELEASES[-1] else pytest.mark.nightly
        for file in sorted(release(version).glob("lessons/*.ipynb")):
            cells = [cell for cell in json.loads(file.read_bytes())["cells"] if cell["cell_type"] == "code"]
            code = json.dumps([(cell["source"], cell["metadata"].get("nbgrader")) for cell in cells])
            cases[code] = pytest.param(file, id=f"{version}-{file.stem}", marks=marks)
    return list(cases.values())


@pytest.mark.parametrize("path", different_lessons())
def test_an_old_lesson_runs_and_its_answers_earn_their_points(path: Path, tmp_path: Path) -> None:
    book = nbformat.read(path, as_version=4)
    answers_file = path.with_name("answers.json")  # only the first release has its answers outside the notebooks
    answers = json.loads(answers_file.read_text(encoding="utf-8")) if answers_file.exists() else {}
    for cell in book.cells:
        if cell.id in answers:
            cell.source = "\n".join(answers[cell.id][:-1])  # the last line checks what the next cell checks again

    run_and_count_points(book, tmp_path)


@pytest.mark.parametrize(
    "version", ["d5bcf69a", "c3f801fa", "6ffd0607", "1a327280", "e51caf33", "0a8dc8af", "69739038"]
)
def test_no_cell_of_an_old_lesson_counts_as_the_students_own(version: str) -> None:
    """Otherwise, an untouched draft would be listed as a mistake. Add such a cell to earlier/cells.toml."""
    for name, task in GRADED.items():
        for file in release(version).glob(f"lessons/{task.lesson}.ipynb"):
            cells = code_cells(file.name, file.read_bytes())
            others = [cell for cell in cells if task.cell not in cell.names and ".points" not in cell.source]
            draft = Cell((task.cell,), handed_out(name).answer_cell)
            assert not begun(name, Notebook(file.name, (draft, *others))), name


@pytest.mark.parametrize("version", ["1a327280", "e51caf33", "0a8dc8af", "69739038"])
def test_no_draft_of_an_old_lesson_counts_as_an_attempt(version: str) -> None:
    """Students keep the lessons that they have used, so they hand in these drafts even after an update."""
    for name, task in GRADED.items():
        for file in release(version).glob(f"originals/{task.lesson}.ipynb"):
            assert not begun(name, Notebook(file.name, tuple(code_cells(file.name, file.read_bytes())))), name


def run_and_count_points(book: nbformat.NotebookNode, folder: Path) -> None:
    run(book, folder)

    graded = [cell for cell in book.cells if "points" in cell.metadata.get("nbgrader", {})]
    earned = {cell.id: value_of(cell) for cell in graded}
    assert earned == {cell.id: cell.metadata.nbgrader.points for cell in graded}


def value_of(cell: nbformat.NotebookNode) -> float:
    """Return the value of a cell's last line. A check may display other things before it."""
    (result,) = (output for output in cell.outputs if output.output_type == "execute_result")
    return float(result.data["text/plain"])
