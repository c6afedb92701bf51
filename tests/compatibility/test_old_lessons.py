"""The lessons of the latest release still run, and the cells of all releases count as ours."""

from __future__ import annotations

import ast
import json
import os
from pathlib import Path

import pytest

from compatibility.releases import RELEASES, release, releases_since, releases_with
from course import answer_cells
from course.kernel import Kernel
from lessons.originals import LESSONS
from lessons.stills import Sitting
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.marks.drafts import begun, handed_out
from raft_lab.tools.grading.register import ADDED_IN_2_1
from raft_lab.tools.grading.submissions.forms import Cell, code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook
from repetitions import repetitions

LATEST = release(RELEASES[-1])


def code_in(path: Path) -> list[dict]:
    return [cell for cell in json.loads(path.read_bytes())["cells"] if cell["cell_type"] == "code"]


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(LATEST.glob("originals/*.ipynb")), ids=lambda path: path.stem)
def test_the_cells_of_the_latest_release_that_we_have_changed_since_still_run(path: Path) -> None:
    """The cells above them run, too, because they may define their names."""
    todays = {source_of(cell) for lesson in LESSONS.glob(path.name) for cell in code_in(lesson)}
    cells = [cell for cell in code_in(path) if "needs-installation" not in cell["metadata"].get("tags", [])]
    while cells and source_of(cells[-1]) in todays:
        cells.pop()
    with Sitting() as sitting:
        for cell in cells:
            sitting.run(cell)


@pytest.mark.slow
def test_the_cells_for_nbgrader_of_the_latest_release_give_their_points() -> None:
    """All lessons have the same three cells for each task. Lesson 03 has a puzzle, methods and a challenge."""
    with Kernel() as kernel:
        for cell in code_in(LATEST / "lessons/03-log-compaction.ipynb"):
            if cell["id"].endswith(("-setup", "-answer", "-points")):
                outputs = kernel.run(source_of(cell))["outputs"]
                assert kernel.error is None
            if points := cell["metadata"].get("nbgrader", {}).get("points"):
                assert str(float(points)) in [output["data"].get("text/plain") for output in outputs]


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
    for name in GRADED.keys() - ADDED_IN_2_1:
        for file in release(version).glob(f"originals/{GRADED[name].lesson}.ipynb"):
            assert not begun(name, Notebook(file.name, tuple(code_cells(file.name, file.read_bytes())))), name


def solved(path: Path) -> dict[str, str]:
    """Return the code of a solved lesson, by the ids of its cells."""
    answers_file = path.with_name("answers.json")  # only the first release has its answers outside the notebooks
    answers = json.loads(answers_file.read_bytes()) if answers_file.exists() else {}
    code = {cell["id"]: source_of(cell) for cell in code_in(path)}
    return code | {cell: "\n".join(lines) for cell, lines in answers.items() if cell in code}


def points_in(path: Path) -> float:
    return sum(cell["metadata"].get("nbgrader", {}).get("points", 0) for cell in code_in(path))


def tasks_in(path: Path) -> list[Task]:
    """Return the tasks of a lesson, unless its release gave no points for it."""
    cells = solved(path) if points_in(path) else {}
    return [task for task in GRADED.values() if task.lesson == path.stem and task.cell in cells]


@pytest.mark.slow
@pytest.mark.parametrize("version", RELEASES)
def test_the_tasks_of_an_old_lesson_are_worth_the_same_points(version: str) -> None:
    for path in release(version).glob("lessons/*.ipynb"):
        assert sum(task.exercise.points for task in tasks_in(path)) == points_in(path), path.name


def statements_in(code: str) -> set[str]:
    return {ast.unparse(statement) for statement in ast.parse(code).body}


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize(
    "version",
    [*repetitions(*releases_with("lessons/*.ipynb")[:-1]), pytest.param(RELEASES[-1], marks=pytest.mark.slow)],
)
def test_a_solved_lesson_earns_all_its_points(version: str, tmp_path: Path) -> None:
    """Grade the first task, and each answer that is new. Other tests grade today's solutions."""
    known = [statements_in(answer_cells.solved(task)) for task in GRADED.values() if version == RELEASES[-1]]
    for later in releases_since(version)[1:-1]:
        for path in release(later).glob("lessons/*.ipynb"):
            known += [statements_in(solved(path)[task.cell]) for task in tasks_in(path)]
    tasks = []
    for path in sorted(release(version).glob("lessons/*.ipynb")):
        code, book = solved(path), json.loads(path.read_bytes())
        for task in tasks_in(path):
            answer = statements_in(code[task.cell])
            if not tasks or not any(solution <= answer for solution in known):
                tasks.append(task)
        for cell in book["cells"]:
            cell["source"] = code.get(cell["id"], cell["source"])
        if any(task.lesson == path.stem for task in tasks):
            (tmp_path / path.name).write_text(json.dumps(book), encoding="utf-8")

    (result,) = grade(tmp_path, exercises=[task.name for task in tasks], student="ada", progress=False).results

    assert [(mark.exercise, mark.summary) for mark in result.marks if not mark.passed] == []
    assert result.points == sum(task.exercise.points for task in tasks)
