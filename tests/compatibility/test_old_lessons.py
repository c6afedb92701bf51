"""The lessons of earlier commits still run, and the answers that were right then still earn their points."""

from __future__ import annotations

import json
from pathlib import Path

import nbformat
import pytest

from lessons.running import run

LESSONS = Path(__file__).parent / "lessons"
ANSWERS = json.loads((LESSONS / "answers.json").read_text(encoding="utf-8"))


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(LESSONS.glob("*.ipynb")), ids=lambda path: path.stem)
def test_an_old_lesson_runs_and_its_answers_earn_their_points(path: Path, tmp_path: Path) -> None:
    book = nbformat.read(path, as_version=4)
    for cell in book.cells:
        if cell.id in ANSWERS:
            cell.source = "\n".join(ANSWERS[cell.id][:-1])  # the last line checks what the next cell checks again

    run_and_count_points(book, tmp_path)


@pytest.mark.repetition
@pytest.mark.parametrize("path", sorted(LESSONS.glob("*/*.ipynb")), ids=lambda path: f"{path.parent.name}-{path.stem}")
def test_a_later_lesson_runs_and_its_solutions_earn_their_points(path: Path, tmp_path: Path) -> None:
    run_and_count_points(nbformat.read(path, as_version=4), tmp_path)


def run_and_count_points(book: nbformat.NotebookNode, folder: Path) -> None:
    run(book, folder)

    graded = [cell for cell in book.cells if "points" in cell.metadata.get("nbgrader", {})]
    earned = {cell.id: value_of(cell) for cell in graded}
    assert earned == {cell.id: cell.metadata.nbgrader.points for cell in graded}


def value_of(cell: nbformat.NotebookNode) -> float:
    """Return the value of a cell's last line. A check may display other things before it."""
    (result,) = (output for output in cell.outputs if output.output_type == "execute_result")
    return float(result.data["text/plain"])
