"""No lesson gives away the answer to an exercise that a course can grade."""

from __future__ import annotations

import ast
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

import nbformat
import pytest

from lessons.cells import code_cells, rules_in, run_alone, source_of
from lessons.originals import LESSONS
from raft_lab import Cluster, RaftLabError, course
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.puzzle import Puzzle, RunExercise
from raft_lab.course.missing_cells import EarlierCellNeeded
from raft_lab.course.questions import questions
from raft_lab.sim.cluster.simulation import Simulation

pytestmark = pytest.mark.slow

PUZZLES = {name: task.exercise.puzzle for name, task in GRADED.items() if isinstance(task.exercise, RunExercise)}


def cells(lesson: str, kind: str) -> list[str]:
    """Return the sources of a lesson's "code" or "markdown" cells, except those in which students write answers."""
    found = nbformat.read(LESSONS / f"{lesson}.ipynb", as_version=4).cells
    return [cell.source for cell in found if cell.cell_type == kind and "nbgrader" not in cell.metadata]


def solves(run: Cluster, puzzle: Puzzle) -> bool:
    """Return whether the run achieves everything that the puzzle asks for, with however many actions."""
    reached = puzzle.check(run).reached
    return reached != () and all(reached)


@pytest.fixture
def clusters(monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    """All clusters that are made during the test."""
    made: list[Any] = []
    init = Simulation.__init__

    def noted(self: Any, *arguments: Any) -> None:
        made.append(self)
        init(self, *arguments)

    monkeypatch.setattr(Simulation, "__init__", noted)
    return made


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", PUZZLES)
def test_no_cell_solves_the_puzzle_of_its_lesson(
    name: str, clusters: list[Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    lesson = LESSONS / f"{GRADED[name].lesson}.ipynb"
    for cell in code_cells(lesson):
        if not {"nbgrader", "needs-notebook"} & {*cell.metadata, *cell.metadata.get("tags", [])}:
            with suppress(EarlierCellNeeded):
                run_alone(source_of(cell.id))

    assert len(clusters) > 10  # among them the copies on which labs try their tours and questions
    for run in tuple(clusters):
        for end in run.branches:
            run.goto(end)
            assert not solves(run, PUZZLES[name]), run.code()


@pytest.mark.parametrize("name", PUZZLES)
def test_the_code_in_a_hint_does_no_part_of_the_puzzle(name: str) -> None:
    puzzle = PUZZLES[name]
    cluster = puzzle.begin()
    reached = puzzle.check(cluster).reached
    for text in cells(GRADED[name].lesson, "markdown"):
        for code in re.findall("`(cluster[^`]+)`", text):
            exec(code, {"cluster": cluster})

    assert puzzle.check(cluster).reached == reached


@pytest.mark.filterwarnings("ignore:The shop does not know the command")  # runs of questions that were not about a shop
def test_see_it_happen_solves_no_puzzle(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Cluster, "swap", lambda *_: None)  # a run without a rule of Raft may work with it, too
    runs = [option.run for question in questions().values() for option in question.options if option.run]
    for puzzle in PUZZLES.values():
        for run in runs:
            cluster = puzzle.begin()
            with suppress(RaftLabError, StopIteration):  # it needs another situation
                run(cluster)
            assert not solves(cluster, puzzle), run


def secret_part(name: str) -> str:
    """Return a solution. Of the capstone's, return the handlers' conditions, since its lesson gives the interface."""
    task = GRADED[name]
    if name in ("elector", "handover"):  # their drafts must name this call, which is a whole line of the solutions
        return task.solution.replace("pod.work_until(deadline)", "")
    if not task.is_capstone:
        return task.solution
    conditions = [node for node in ast.walk(ast.parse(task.solution)) if isinstance(node, ast.BoolOp)]
    return "\n".join(ast.get_source_segment(task.solution, node) for node in conditions)


@pytest.mark.parametrize("name", GRADED)
def test_no_cell_contains_a_line_of_a_solution(name: str) -> None:
    written = "\n".join(cells(GRADED[name].lesson, "code") + cells(GRADED[name].lesson, "markdown"))
    written += "\n".join(str(course.rule(card)) for card in rules_in(written))
    lines = [line.strip().removesuffix(":") for line in secret_part(name).splitlines()]

    assert [line for line in lines if len(line) > 10 and line in written] == []
