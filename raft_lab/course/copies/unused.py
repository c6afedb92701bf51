"""Return a notebook as it was before anyone ran or solved it.

In an original lesson, the text belongs to the teacher, and the code to us. An answer can hide in any code cell, so
changed and added code is kept only if its cell has the tag `hand-out`. An exercise always gets its draft back,
and with that tag it keeps the teacher's comments.
"""

import json
from collections.abc import Callable
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import has_the_originals
from raft_lab.course.copies.committed import committed_content
from raft_lab.course.copies.notebook_files import (
    Json,
    new_notebook,
    notebook_in,
    source_of,
    stills_of,
    versions_in,
    without_comment,
)
from raft_lab.course.copies.shipped import order_of_cells, shipped_code, shipped_lessons
from raft_lab.course.exercises.record import records_in

HAND_OUT = "hand-out"
_MARK = "YOUR CODE"  # is in both comments between which students write
_QUOTED_CHARS = 40
_TRACES_IN_A_NOTEBOOK = ("widgets", "raft_lab_place")
_TRACES_IN_A_CELL = ("trusted", "execution", "ExecuteTime", "collapsed", "scrolled")


def notebooks_to_hand_out(folder: Path, say: Callable[[str], object]) -> list[Path]:
    """Return a folder's notebooks. Among the originals, leave out scratch notebooks and duplicates of a lesson."""
    notebooks = sorted(folder.glob("*.ipynb"))
    if not has_the_originals(folder):
        return notebooks
    lessons = [file for file in notebooks if is_named_like_a_lesson(file.stem)]
    if others := [file.name for file in notebooks if file not in lessons]:
        say(f"These notebooks are left out: {', '.join(others)}. A lesson needs its own number, as in 15-topic.ipynb.")
    return lessons


def is_named_like_a_lesson(name: str) -> bool:
    """Return whether a notebook is ours, or has a number of its own. "01-solutions" has neither."""
    ours = shipped_lessons()
    return name in ours or (name[:2].isdigit() and not any(lesson.startswith(name[:2]) for lesson in ours))


def notebook_to_hand_out(file: Path, say: Callable[[str], object], repairs: bool = True) -> Json:
    """Return a notebook for other people, and say how it differs from what its owner may expect.

    With `repairs`, a deleted exercise comes back, and of the two sides of a conflict in Git, the less used one counts.

    Raises:
        RaftLabError: the file is damaged. Or it has passed answers, and we do not know their drafts.
    """
    if not repairs and len(versions_in(file)) > 1:
        raise RaftLabError(f"Git has left a conflict in {file}. Resolve it first, so that students get what you mean")
    if has_the_originals(file.parent) and file.stem in shipped_lessons():
        original = least_used_first(file)[0]
        notebook = unused(original, file.stem, repairs)
        _describe_changes(original, notebook["cells"], file, say)
        return _with_committed_stills(notebook, file)
    notebook = versions_in(file)[0]
    if records_in(json.dumps([cell.get("outputs") for cell in notebook["cells"]])):
        raise RaftLabError(
            f"{file} has answers that passed their checks, and students would get them. Use a fresh copy. "
            "To hand out the answers on purpose, clear the notebook's outputs"
        )
    return _without_traces(notebook)


def _with_committed_stills(notebook: Json, file: Path) -> Json:
    """Give the cells that a teacher has run their pictures back, if Git has them."""
    if committed := notebook_in(committed_content(file.parent, file.name)):
        stills = {(cell.get("id"), source_of(cell)): stills_of(cell) for cell in committed["cells"]}
        for cell in notebook["cells"]:
            if cell.get("outputs") == []:
                cell["outputs"] = stills.get((cell["id"], source_of(cell)), [])
    return notebook


def _describe_changes(original: Json, handed_out: list[Json], file: Path, say: Callable[[str], object]) -> None:
    changed = _readers_code(original, file.stem)
    drafts = [_code_in(cell) for cell in shipped_code(file.stem).values()]
    if _exercises_in([cell for cell in changed if _code_in(cell) not in drafts]):
        say(f"{file.name} has your answers. Students get the drafts instead.")
    if reworded := _exercises_in([cell for cell in changed if _code_in(cell) in drafts]):
        say(
            f"Students do not get your comments in {', '.join(sorted(reworded))} of {file.name}, unless you tag "
            f"each cell {HAND_OUT}, and leave its two lines with {_MARK} as they were."
        )
    if _exercises_in(handed_out) - _exercises_in(original["cells"]):
        say(f"{file.name} lacks an exercise, which was put back.")
    for cell in changed:
        if "nbgrader" not in cell["metadata"]:
            say(f"Students do not get your code {_beginning(cell)} in {file.name}, unless you tag its cell {HAND_OUT}.")
    known = order_of_cells(file.stem)
    for cell in handed_out:
        if cell["id"] not in known and source_of(cell).strip() and not source_of(cell).upper().startswith("TASK:"):
            say(f"Students get the cell {_beginning(cell)}, which you added to {file.name}.")


def _code_in(cell: Json, with_marks: bool = False) -> list[str]:
    """Return a cell's lines without comments. The marks around an answer are comments, too."""
    lines = source_of(cell).splitlines()
    return list(filter(None, (line if with_marks and _MARK in line else without_comment(line) for line in lines)))


def _exercises_in(cells: list[Json]) -> set[str]:
    return {cell["metadata"]["nbgrader"].get("grade_id") for cell in cells if "nbgrader" in cell["metadata"]}


def _beginning(cell: Json) -> str:
    words = " ".join(source_of(cell).split())
    return f"“{words}”" if len(words) <= _QUOTED_CHARS else f"“{words[:_QUOTED_CHARS]}…”"


def least_used_first(file: Path) -> list[Json]:
    """Return the versions in the file of one of our lessons. After a conflict in Git, the reader's comes last."""
    return sorted(versions_in(file), key=lambda notebook: signs_of_use(notebook, file.stem))


def signs_of_use(notebook: Json, lesson: str) -> int:
    """Count the cells of one of our lessons that were run, and those with a reader's code."""
    run = [cell for cell in notebook["cells"] if cell.get("outputs", []) != stills_of(cell)]
    return len(run) + len(_readers_code(notebook, lesson))


def _readers_code(notebook: Json, lesson: str) -> list[Json]:
    kept = {source_of(cell).strip() for cell in unused(notebook, lesson)["cells"]}
    return [cell for cell in notebook["cells"] if source_of(cell).strip() not in {"", *kept}]


def unused(notebook: Json, lesson: str, restores_exercises: bool = True) -> Json:
    """Return one of our lessons with its present text, but with the code that we ship, and no reader's outputs."""
    missing = shipped_code(lesson)
    ids = {cell.get("id") for cell in notebook["cells"]}
    renamed = {cell_id: cell for cell_id, cell in missing.items() if cell_id not in ids}
    cells = []
    for number, cell in enumerate(notebook["cells"]):
        ours = missing.pop(_former_id(cell, renamed) or cell.get("id", ""), None)
        is_exercise = "nbgrader" in (ours or cell)["metadata"]
        is_tagged = HAND_OUT in cell["metadata"].get("tags", ())
        is_text = ours is None and cell["cell_type"] == "markdown"
        if (is_text or is_tagged) and not is_exercise:
            cells.append({"id": f"cell-{number}", **cell})  # some editors save no ids
            if ours and stills_of(cell) and source_of(cell) != source_of(ours):
                cells[-1]["outputs"] = []  # the picture shows what our code does
        elif ours and is_tagged and _code_in(cell, with_marks=True) == _code_in(ours, with_marks=True):
            cells.append({**ours, "source": cell["source"], "outputs": stills_of(cell)})
        elif ours:
            cells.append({**ours, "outputs": stills_of(cell)})
    for cell in missing.values():
        if restores_exercises and cell["metadata"].get("deletable") is False:
            cells.insert(_place_for(cell["id"], cells, order_of_cells(lesson)), cell)
    fresh = new_notebook(cells)  # the reader's kernel may have a name that others lack
    return _without_traces({**fresh, "metadata": {**notebook["metadata"], **fresh["metadata"]}})


def _former_id(cell: Json, shipped: dict[str, Json]) -> str:
    """Return which of these code cells this is, or ''. Pasting a cell changes its id, and so do some tools."""
    task = cell["metadata"].get("nbgrader", {}).get("grade_id")
    for cell_id, ours in shipped.items():
        has_same_task = task and task == ours["metadata"].get("nbgrader", {}).get("grade_id")
        if has_same_task or source_of(cell) == source_of(ours):
            return cell_id
    return ""


def _place_for(cell_id: str, cells: list[Json], order: list[str]) -> int:
    """Return where a deleted cell belongs: below the nearest cell that used to be above it."""
    places = {cell["id"]: place for place, cell in enumerate(cells)}
    above = [places[other] for other in order[: order.index(cell_id)] if other in places]
    return above[-1] + 1 if above else 0


def _without_traces(notebook: Json) -> Json:
    """Return a notebook without what running it has left. Saved labs can contain a reader's code, too."""
    cells = []
    for cell in notebook["cells"]:
        clean = {**cell, "metadata": _without(cell["metadata"], _TRACES_IN_A_CELL)}
        if cell["cell_type"] == "code":
            clean.update(execution_count=None, outputs=stills_of(cell))
        cells.append(clean)
    return {**notebook, "cells": cells, "metadata": _without(notebook["metadata"], _TRACES_IN_A_NOTEBOOK)}


def _without(metadata: Json, keys: tuple[str, ...]) -> Json:
    return {key: value for key, value in metadata.items() if key not in keys}
