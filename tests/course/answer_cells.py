"""Fill in the answer cells of the lessons, and run them as a student would."""

from __future__ import annotations

import ast
import json
import linecache
import zlib
from functools import cache
from typing import Any

import nbformat

from lessons.originals import LESSONS
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task

SHORT_TASKS = {name: task for name, task in GRADED.items() if not (task.is_capstone or task.is_challenge)}
"""The tasks that the banks of answers cover. The capstone and the challenges have their own."""
CHALLENGES = {name: task for name, task in GRADED.items() if task.is_challenge}


def source(graded: Task) -> str:
    """Return the lesson's cell with the draft."""
    return next(cell.source for cell in cells(graded) if cell.id == graded.cell)


def answer(graded: Task, cell: str) -> Any:
    """Run the lesson's setup cells and then `cell`, without its check. Return the answer that it defines."""
    names: dict[str, Any] = {"__name__": "__main__"}
    setups = [c.source for c in cells(graded) if c.cell_type == "code" and c.id.endswith("-setup")]
    definitions = ast.parse(cell)
    definitions.body = [node for node in definitions.body if not isinstance(node, ast.Expr)]
    file = f"<{graded.name} {zlib.crc32(cell.encode())}>"
    linecache.cache[file] = (len(cell), None, cell.splitlines(keepends=True), file)  # as in a notebook
    for code in [*setups, definitions]:
        exec(compile(code, file, "exec"), names)
    return names[graded.defines]


def solved(graded: Task) -> str:
    """Return the cell with its solution."""
    return between(source(graded), graded.solution)


def filled_in(graded: Task, written: str) -> str:
    """Return the cell with `written` between its marks, or in its place if that is a whole definition."""
    whole = any(line.startswith(("class ", f"def {graded.defines}(")) for line in written.splitlines())
    return written if whole else between(source(graded), written)


def handed_in(graded: Task, written: str) -> Any:
    """Return the answer that a cell defines once it is filled in."""
    return answer(graded, filled_in(graded, written))


@cache
def verdict_on(name: str, written: str | None = None) -> Verdict:
    """Return the verdict on an answer to a task, or on its draft. Tests that ask for the same one share it."""
    task = GRADED[name]
    return task.exercise.check(answer(task, source(task) if written is None else filled_in(task, written)))


def cells(graded: Task) -> list[Any]:
    """Return the cells of the lesson as `raft-lab assign` hands it out if this task counts."""
    return _cells(graded.lesson, graded.is_challenge)


@cache
def _cells(lesson: str, has_challenge: bool) -> list[Any]:
    plain = json.loads((LESSONS / f"{lesson}.ipynb").read_text(encoding="utf-8"))
    tasks = {name: task for name, task in GRADED.items() if has_challenge or not task.is_challenge}
    return nbformat.reads(json.dumps(with_nbgrader_cells(plain, lesson, tasks)), as_version=4).cells
