"""Every lesson runs from its first cell to its last, and nothing goes wrong on the way."""

from __future__ import annotations

from pathlib import Path

import nbformat
import pytest

from lessons import originals, shipping
from lessons.cells import LESSONS, code_cells, marks_of
from lessons.running import run
from lessons.stills import ILLUSTRATED, Sitting
from raft_lab.course.copies import shipped
from raft_lab.course.declarations.graded import GRADED as TASKS
from raft_lab.course.declarations.nbgrader_cells import plays
from systems import REQUIRE_PORTABLE_CODE, WARN_OF_DEFAULT_ENCODING

FURTHER = [pytest.mark.nightly]  # CI runs the lessons from 08 on in view/test_lessons_fit.py
LESSONS_TO_RUN = [
    pytest.param(path, id=path.stem, marks=marks_of(path) + (FURTHER if path.name >= "08" else [])) for path in LESSONS
]

GRADED = {"schema_version": int, "grade": bool, "solution": bool, "locked": bool, "grade_id": str}


@pytest.mark.slow
def test_there_are_lessons_each_with_a_number_of_its_own() -> None:
    numbers = [path.stem[:2] for path in LESSONS]
    assert len(set(numbers)) == len(numbers) > 0
    assert numbers[0] == "00"


@pytest.mark.slow  # this is for authors. The quick tests must pass for a reader who has used the originals
def test_the_lessons_are_stored_clean_and_as_the_package_records_them() -> None:
    advice = "Take out your answers and outputs. If you have changed code on purpose, run `python -m renew` in tests."
    stored = shipping.stored_lessons()

    assert originals.USED == [], advice
    assert shipping.code_in(shipping.record_of(stored)) == shipping.code_in(shipped.FILE.read_text("utf-8")), advice
    with_outputs = [name[:2] for name, book in stored.items() if any(cell.get("outputs") for cell in book["cells"])]
    assert with_outputs == list(ILLUSTRATED)


def test_no_task_can_be_deleted_by_a_slip() -> None:
    for task in TASKS.values():
        cells = shipped.shipped_code(task.lesson).values()
        [cell] = [cell for cell in cells if cell["id"] == task.cell or plays(task, "".join(cell["source"]))]
        assert cell["metadata"].get("deletable") is False, task.name


@pytest.mark.parametrize("path", LESSONS, ids=lambda path: path.stem)
def test_a_lessons_graded_cells_are_as_nbgrader_has_them(path: Path) -> None:
    cells = nbformat.read(path, as_version=4).cells
    graded = [cell.metadata["nbgrader"] for cell in cells if "nbgrader" in cell.metadata]

    assert len({cell.id for cell in cells}) == len(cells)
    assert [{key: type(cell.get(key)) for key in GRADED} for cell in graded] == [GRADED] * len(graded)
    assert all(cell.keys() <= {*GRADED, "points"} and ("points" in cell) == cell["grade"] for cell in graded)
    assert len({cell["grade_id"] for cell in graded}) == len(graded)


@pytest.mark.parametrize("path", LESSONS_TO_RUN)
def test_a_lesson_runs_without_errors(path: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in WARN_OF_DEFAULT_ENCODING.items():
        monkeypatch.setenv(name, value)
    book = nbformat.read(path, as_version=4)
    if path.name >= "02":  # each takes seconds, and CI runs it in `experiments/`
        book.cells = [cell for cell in book.cells if not cell.id.endswith("-experiment-chart")]
    book.cells.insert(0, nbformat.v4.new_code_cell(REQUIRE_PORTABLE_CODE))

    run(book, tmp_path)


@pytest.mark.nightly
@pytest.mark.parametrize("path", LESSONS_TO_RUN)
def test_nor_does_it_fail_if_each_cell_runs_twice(path: Path) -> None:
    with Sitting() as sitting:
        for cell in code_cells(path):
            if not cell.id.endswith("-experiment-chart") and "needs-installation" not in cell.metadata.get("tags", []):
                sitting.run(cell)
                sitting.run(cell)
