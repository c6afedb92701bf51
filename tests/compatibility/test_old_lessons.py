"""The lessons of the latest release still run, and the cells of all releases count as ours."""

from __future__ import annotations

import json
import os
from pathlib import Path

import nbformat
import pytest

from compatibility.releases import RELEASES, release, releases_since
from lessons.running import run
from raft_lab.course.lessons.graded import GRADED
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.marks.drafts import begun, handed_out
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(release(RELEASES[-1]).glob("lessons/*.ipynb")), ids=lambda path: path.stem)
def test_every_cell_of_the_latest_release_runs_and_its_answers_earn_their_points(path: Path, tmp_path: Path) -> None:
    book = nbformat.read(path, as_version=4)

    run(book, tmp_path)

    graded = [cell for cell in book.cells if "points" in cell.metadata.get("nbgrader", {})]
    assert {cell.id: value_of(cell) for cell in graded} == {cell.id: cell.metadata.nbgrader.points for cell in graded}


def value_of(cell: nbformat.NotebookNode) -> float:
    """Return the value of a cell's last line. A check may display other things before it."""
    (result,) = (output for output in cell.outputs if output.output_type == "execute_result")
    return float(result.data["text/plain"])


@pytest.mark.parametrize("version", releases_since("d5bcf69a"))
def test_no_cell_of_an_old_lesson_counts_as_the_students_own(version: str) -> None:
    """Otherwise, an untouched draft would be listed as a mistake. Add such a cell to earlier_cells.toml."""
    for name, task in GRADED.items():
        for file in release(version).glob(f"lessons/{task.lesson}.ipynb"):
            cells = code_cells(file.name, file.read_bytes())
            others = [cell for cell in cells if task.cell not in cell.names and ".points" not in cell.source]
            draft = Cell((task.cell,), handed_out(name).answer_cell)
            assert not begun(name, Notebook(file.name, (draft, *others))), name


@pytest.mark.parametrize("version", releases_since("1a327280"))
def test_no_draft_of_an_old_lesson_counts_as_an_attempt(version: str) -> None:
    """Students keep the lessons that they have used, so they hand in these drafts even after an update."""
    for name, task in GRADED.items():
        for file in release(version).glob(f"originals/{task.lesson}.ipynb"):
            assert not begun(name, Notebook(file.name, tuple(code_cells(file.name, file.read_bytes())))), name


def solved_lessons() -> list:
    """Return each lesson with points, unless a later release has the same code. All but the latest run at night."""
    cases = {}
    for version in RELEASES:
        marks = pytest.mark.slow if version == RELEASES[-1] else pytest.mark.nightly
        for file in sorted(release(version).glob("lessons/*.ipynb")):
            cells = [cell for cell in json.loads(file.read_bytes())["cells"] if cell["cell_type"] == "code"]
            if any("points" in cell["metadata"].get("nbgrader", {}) for cell in cells):
                code = json.dumps([cell["source"] for cell in cells])
                cases[code] = pytest.param(file, id=f"{version}-{file.stem}", marks=marks)
    return list(cases.values())


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize("path", solved_lessons())
def test_a_solved_lesson_earns_all_its_points(path: Path, tmp_path: Path) -> None:
    book = nbformat.read(path, as_version=4)
    answers_file = path.with_name("answers.json")  # only the first release has its answers outside the notebooks
    answers = json.loads(answers_file.read_text(encoding="utf-8")) if answers_file.exists() else {}
    for cell in book.cells:
        if cell.id in answers:
            cell.source = "\n".join(answers[cell.id])
    nbformat.write(book, tmp_path / path.name)
    cell_ids = {cell.id for cell in book.cells}
    tasks = [name for name, task in GRADED.items() if task.lesson == path.stem and task.cell in cell_ids]

    (result,) = grade(tmp_path, exercises=tasks, student="ada", progress=False).results

    assert [(mark.exercise, mark.summary) for mark in result.marks if not mark.passed] == []
    assert result.points == sum(cell.metadata.get("nbgrader", {}).get("points", 0) for cell in book.cells)
