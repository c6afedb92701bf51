"""Find the tasks in a notebook, and move an instructor's own tasks into our lessons.

Only a task that students get can count. So `assign` and `grade` both ask the notebooks, and not the course.
"""

import json
from collections.abc import Callable, Mapping
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.course.copies.notebook_files import Json, source_of, without_comment
from raft_lab.course.copies.unused import notebook_to_hand_out
from raft_lab.course.declarations.answer_cells import BEGIN
from raft_lab.course.declarations.nbgrader_cells import plays
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.own.notebook import task_of_cell, task_placed_by
from raft_lab.tools.grading.parts import only_part
from raft_lab.tools.grading.register import FIRST_PARTS, Course
from raft_lab.tools.grading.submissions.forms import CONFLICT
from raft_lab.tools.grading.submissions.progress import shifts_in


def lesson_for_students(file: Path, part: int, say: Callable[[str], object]) -> Json:
    """Return a lesson or one of its parts, without what the instructor has deleted.

    Raises:
        RaftLabError: the file cannot be read, for example because Git has left a conflict in it.
    """
    notebook = notebook_to_hand_out(file, say, repairs=False)
    if any(CONFLICT.search(source_of(cell)) for cell in notebook["cells"]):
        raise RaftLabError(f"a cell of {file} has the marks of a conflict. Resolve it first")
    return only_part(notebook, file.stem, part) if part and file.stem in FIRST_PARTS else notebook


def tasks_in(notebook: Json, course: Course) -> list[str]:
    """Return the names of the shifts and tasks that students can do in a notebook."""
    cells = [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]
    shifts = [shift for cell in cells for shift in shifts_in(_code_of(cell))]
    return shifts + [name for name, task in course.tasks.items() if any(_offers(cell, task) for cell in cells)]


def _offers(cell: Json, task: Task) -> bool:
    """Return whether a cell has a puzzle's lab, or the place for an answer. Some editors save no ids."""
    if isinstance(task.exercise, RunExercise):
        return plays(task, _code_of(cell))
    grade_id = cell.get("metadata", {}).get("nbgrader", {}).get("grade_id")
    has_marks_and_check = BEGIN in source_of(cell) and f"{task.called}.check(" in _code_of(cell)
    return task.cell == cell.get("id") or task.name == grade_id or has_marks_and_check


def _code_of(cell: Json) -> str:
    return "\n".join(map(without_comment, source_of(cell).splitlines()))


def places_in(notebooks: Mapping[str, Json], course: Course) -> dict[str, str]:
    """Return the lesson of each own task that stands in one of our `notebooks`, or has a cell "TASK: …" there.

    Raises:
        RaftLabError: such a cell names no task of the instructor's, or one that cannot stand there.
    """
    own = [name for name, task in course.tasks.items() if not task.is_ours]
    places: dict[str, str] = {}
    for lesson, notebook in notebooks.items():
        places |= {name: lesson for name in tasks_in(notebook, course) if name in own}
        for name in filter(None, map(task_placed_by, notebook["cells"])):
            about = f"a cell of {lesson} says “TASK: {name}”, but"
            if name not in own:
                raise RaftLabError(f"{about} you have no such task{course.hint}")
            if name in places:
                raise RaftLabError(f"{about} that task already has a place in {places[name]}")
            if lesson not in course.lessons:
                raise RaftLabError(f"{about} that lesson is not graded. Move the cell into one that has tasks")
            places[name] = lesson
    return places


def with_own_tasks(notebook: Json, course: Course) -> Json:
    """Return one of our lessons with a task's cells in place of each cell that names it."""
    cells = []
    for cell in notebook["cells"]:
        if name := task_placed_by(cell):
            home = json.loads(course.handouts[course.tasks[name].lesson].notebook)
            cells += [own for own in home["cells"] if task_of_cell(own) == name]
        else:
            cells.append(cell)
    return {**notebook, "cells": cells}


def own_lesson(lesson: str, course: Course) -> Json | None:
    """Return an instructor's lesson without the tasks that stand in ours, or None if only its title is left."""
    notebook = json.loads(course.handouts[lesson].notebook)
    cells = [cell for cell in notebook["cells"] if task_of_cell(cell) not in course.places]
    return None if [cell["id"] for cell in cells] == ["title"] else {**notebook, "cells": cells}
