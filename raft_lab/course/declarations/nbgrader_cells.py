"""Add the cells to a lesson that only nbgrader needs. Readers who learn by themselves never see them.

    NAME-setup     locked; it imports what the answer needs, even if a student deletes these lines from the answer
    NAME           the answer. The lesson has this cell, except for a puzzle, whose line students paste here
    NAME-points    locked; its value is the number of points

These are the cells' `grade_id`s. nbgrader keeps them in its database, so they must never change.
Students need not know which grader their course uses, so the cells ask everyone to do what works with both.
"""

import ast
import copy
from collections.abc import Mapping

from raft_lab.base.errors import RaftLabError
from raft_lab.course.copies.notebook_files import Json, code_cell, markdown_cell, source_of
from raft_lab.course.declarations.answer_cells import BEGIN, END
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.declaration import Task

NOT_IN_ASSIGNMENTS = "not-in-assignments"
"""The tag of a cell that gives an answer away."""

_HOW_TO_HAND_IN = (
    "**Hand in your solution.** Solve the puzzle, and run the cell with `{name}` below. It shows your solution as one "
    "line. Paste that between the quotes, and save the notebook."
)


def with_nbgrader_cells(notebook: Json, lesson: str, tasks: Mapping[str, Task] = GRADED) -> Json:
    """Return a copy of a lesson with the cells for its part of `tasks`. Cells that it already has stay as they are.

    The copy lacks the cells with the tag "not-in-assignments", and a challenge that is not among the `tasks`.

    Raises:
        RaftLabError: the notebook lacks the cell of one of its exercises.
    """
    notebook = copy.deepcopy(notebook)
    cells = [cell for cell in notebook["cells"] if NOT_IN_ASSIGNMENTS not in cell["metadata"].get("tags", [])]
    left_out = [task for name, task in GRADED.items() if task.is_challenge and name not in tasks]
    prefixes = tuple(_id_of(task, "") for task in left_out)
    cells = [cell for cell in cells if not cell.get("id", "").startswith(prefixes)]
    notebook["cells"] = cells
    for task in tasks.values():
        if task.lesson != lesson:
            continue
        if isinstance(task.exercise, RunExercise) and _place_of(task.cell, cells) is None:
            _add_cell_for_the_line(task, cells)
        _add_locked_cells(task, cells)
    return notebook


def plays(task: Task, source: str) -> bool:
    """Return whether a cell with this code opens the lab of the task's puzzle."""
    return f"{task.called}.play(" in source


def cell_for_the_line(task: Task) -> str:
    """Return the code of the cell into which students paste the line that solves a puzzle."""
    return f'{BEGIN}\n{task.defines} = ""\n{END}\n\n{task.called}.check({task.defines})'


def _add_cell_for_the_line(task: Task, cells: list[Json]) -> None:
    """Add the answer's cell and its instruction below the puzzle's lab and its folded hints."""
    labs = [place for place, cell in enumerate(cells) if cell["cell_type"] == "code" and plays(task, source_of(cell))]
    if not labs:
        raise RaftLabError(f"the lesson {task.lesson} has no cell that calls {task.called}.play()")
    place = labs[0] + 1
    while place < len(cells) and _is_folded(cells[place]):
        place += 1
    cells.insert(place, code_cell(task.cell, cell_for_the_line(task), nbgrader_metadata(task.name, is_answer=True)))
    if _place_of(_id_of(task, "task"), cells) is None:
        text = _HOW_TO_HAND_IN.format(name=task.defines)
        on_page = {  # see tools/website/content/wording.py
            f"run the cell with `{task.defines}` below": "press **Check** below",
            "save the notebook": "download your work",
        }
        cells.insert(place, markdown_cell(_id_of(task, "task"), text) | {"metadata": {"on_page": on_page}})


def _add_locked_cells(task: Task, cells: list[Json]) -> None:
    """Put the setup above the answer's cell, and the points below it."""
    place = _place_of(task.cell, cells)
    if place is None:
        raise RaftLabError(f"the lesson {task.lesson} has no cell {task.cell!r} for the exercise {task.name!r}")
    if _place_of(_id_of(task, "points"), cells) is None:
        points = _locked_cell(task, "points", _code_for_the_points(task), grade=True, points=_whole(task.points))
        cells.insert(place + 1, points)
    if _place_of(_id_of(task, "setup"), cells) is None:
        imports = _imports_in(source_of(cells[place])) or [f"from {task.module} import {task.called}"]
        cells.insert(place, _locked_cell(task, "setup", "\n".join(["# For grading", *imports])))


def _code_for_the_points(task: Task) -> str:
    """Return the code whose value is an answer's points. A question has only a hidden test, which `assign` adds."""
    if isinstance(task.exercise, Choice):
        return "# For grading"
    points = f"{task.called}.check({task.defines}).points"
    if task.other_points is not None:
        points += f" / {_whole(task.exercise.points)} * {_whole(task.points)}"
    return f"{points}  # for grading"


def _locked_cell(task: Task, part: str, code: str, **grading: object) -> Json:
    """Return a cell that students cannot change. Jupyter folds its code to one grey line."""
    metadata = nbgrader_metadata(f"{task.name}-{part}", is_answer=False, **grading) | {
        "jupyter": {"source_hidden": True}
    }
    return code_cell(_id_of(task, part), code, metadata)


def nbgrader_metadata(grade_id: str, *, is_answer: bool, **grading: object) -> Json:
    """Return a cell's metadata for nbgrader. It also keeps a slip of the finger from deleting the cell."""
    kind = {"grade": False, "locked": not is_answer, "solution": is_answer}
    return {"deletable": False, "nbgrader": {"grade_id": grade_id, "schema_version": 3, **kind, **grading}}


def _id_of(task: Task, part: str) -> str:
    """Return the id of a cell beside the answer's, such as "l1-tally-points" beside "l1-tally-answer"."""
    return f"{task.cell.removesuffix('-answer')}-{part}"


def _place_of(cell_id: str, cells: list[Json]) -> int | None:
    return next((place for place, cell in enumerate(cells) if cell["id"] == cell_id), None)


def _is_folded(cell: Json) -> bool:
    text = source_of(cell).strip()
    return cell["cell_type"] == "markdown" and text.startswith("<details") and text.endswith("</details>")


def _imports_in(code: str) -> list[str]:
    return [ast.unparse(node) for node in ast.parse(code).body if isinstance(node, ast.Import | ast.ImportFrom)]


def _whole(points: float) -> float:
    """Return 5 for 5.0, as nbgrader's own editor writes it."""
    return int(points) if points == int(points) else points
