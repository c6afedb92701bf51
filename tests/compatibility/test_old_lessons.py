"""The lessons of earlier commits still run, and the answers that were right then still earn their points."""

from __future__ import annotations

import pytest

from compatibility.releases import release
from raft_lab.course.lessons.graded import GRADED
from raft_lab.tools.grading.marks.drafts import begun, handed_out
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook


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
