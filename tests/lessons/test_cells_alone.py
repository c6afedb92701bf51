"""After a restart of the kernel, each cell either works by itself or names the cell that it needs.

The tour is read in one sitting, from its first cell, which has all its imports.
"""

import re

import nbformat
import pytest

from lessons.cells import LESSONS, TOUR, code_cells, marks_of, run_alone
from raft_lab.course.earlier_cells import EarlierCellNeeded

pytestmark = pytest.mark.slow

CELLS = [
    pytest.param(lesson, cell, id=f"{lesson.name[:3]}{cell.id}", marks=marks_of(lesson))
    for lesson in LESSONS
    if lesson != TOUR
    for cell in code_cells(lesson)
    if "needs-installation" not in cell.metadata.get("tags", [])
]


@pytest.mark.sample(80)
@pytest.mark.parametrize(("lesson", "cell"), CELLS)
def test_a_cell_runs_alone_or_names_a_heading_above_it(lesson, cell, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    try:
        run_alone(cell.source)
    except EarlierCellNeeded as error:
        message = str(error)
    else:
        return
    assert any(f"“{heading}”" in message for heading in headings_above(lesson, cell)), message


@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.stem)
def test_no_sitting_needs_a_variable_of_an_earlier_one(lesson):
    for cell in code_cells(lesson):
        for heading in re.findall(r'made_in="(.*?)"', cell.source):
            assert heading in headings_above(lesson, cell, in_its_sitting=True), cell.id


def headings_above(lesson, wanted, *, in_its_sitting=False):
    headings = []
    for cell in nbformat.read(lesson, as_version=4).cells:
        if cell.id == wanted.id:
            break
        if in_its_sitting and cell.id.endswith("-break"):
            headings = []
        if cell.cell_type == "markdown":
            headings += re.findall(r"^#+ (.*)", cell.source, flags=re.MULTILINE)
    return headings
