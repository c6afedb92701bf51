"""Find out what a lesson's page does with each code cell: whether the reader edits it, and what it depends on.

In a notebook, readers run cells from top to bottom. On a page, a cell runs when the reader touches its lab. So the
page must know which other cells have to run first, and whose results depend on the reader's work.
"""

import ast
import builtins
import dataclasses
import re
from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import Any, Literal

from raft_lab.base.values import Value
from raft_lab.course.declarations.nbgrader_cells import plays
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.progress.places import anchor_of
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.website.errors import CannotPublish
from raft_lab.tools.website.recording import CANNOT_RUN, NEEDS_NOTEBOOK, needs_notebook
from raft_lab.view.payload import Json

RUN_AN_ANSWER = {"noors_last_try": "REQUEST_VOTE", "your_follower": "APPEND_ENTRIES", "your_shop": "YOUR_RAFT"}
"""The scenes that run the answer that was checked last, each with its exercise."""

READ_PROGRESS: dict[str, Literal["answers", "ticks"]] = {
    "course_map": "ticks",
    "rule_card": "ticks",
    "my_lab": "answers",
    "noors_last_try": "answers",
    "the_whole_stack": "answers",
    "opening_night": "answers",
    "the_longest_night": "answers",
    "both_pages": "answers",
}
"""The functions that read the folder `my_raft`, each with what it uses of it."""

Kind = Literal["exercise", "experiment", "figure", "recorded", "hidden"]
_SECTION = re.compile(r"^##? ", re.MULTILINE)
_TAKE_EXERCISES = ("my_answer", "my_shop")


class TaskOnPage(Value):
    """An exercise or a puzzle that earns points.

    Attributes:
        name: as in its records.
        title: what it asks for.
        points: what it is worth in this course.
        is_question: whether it is a multiple-choice question, whose right answer only the grader knows.
    """

    name: str
    title: str
    points: float
    is_question: bool = False


class CellOnPage(Value):
    """A code cell, as `static/workbook/cell.js` needs to know it.

    Attributes:
        id: the cell's id.
        source: its code.
        kind: an "exercise" or an "experiment" has an editor, a "figure" has its code folded away, a "recorded" cell
            shows its code but never runs, and a cell that only nbgrader needs is "hidden".
        task: what the reader can earn points for in this cell, if anything.
        anchor: the id to which links to that task lead, if this is its first cell; otherwise ''.
        setup: the code of the hidden cell that imports what this one needs, or ''.
        continues: the ids of the cells that must have run before it.
        overwrites: the ids of the cells whose variables it replaces, although other cells need them.
        reads: what it uses of the reader's progress, if anything.
    """

    id: str
    source: str
    kind: Kind
    task: TaskOnPage | None
    anchor: str
    setup: str
    continues: tuple[str, ...]
    overwrites: tuple[str, ...]
    reads: Literal["answers", "ticks"] | None

    def as_json(self) -> Json:
        """Return the fields for the page's script."""
        return dataclasses.asdict(self)


def cell_on_page(cell: Any, cells: Sequence[Any]) -> CellOnPage:
    """Describe a code cell. `cells` are all cells of its notebook, as nbformat reads them."""
    code = [other for other in cells if other.cell_type == "code" and (other is cell or not needs_notebook(other))]
    above = _above(cell, code)
    task = _task_of(cell, code)
    is_first_of_its_task = task and all(_task_of(other, code) != task for other in above)
    needed = [pair for other in code for pair in _makers_of_variables(other, _above(other, code)).items()]
    continued = [*_makers_of_variables(cell, above).values(), *_answers_run_by(cell, above), *_relied_on(cell, above)]
    return CellOnPage(
        id=cell.id,
        source=cell.source,
        kind=_kind_of(cell),
        task=task,
        anchor=anchor_of(task.name) if task and is_first_of_its_task else "",
        setup=next((other.source for other in above if _grade_id(other) == f"{_grade_id(cell)}-setup"), ""),
        continues=tuple(dict.fromkeys(continued)),
        overwrites=tuple(sorted({maker for variable, maker in needed if variable in _variables_of(cell)} - {cell.id})),
        reads=next((READ_PROGRESS[name] for name, _ in _calls_in(cell) if name in READ_PROGRESS), None),
    )


def recorded_with(cell: Any, cells: Sequence[Any]) -> list[str]:
    """Return the ids of all recorded cells in the section of this one. They share one link to the full notebook."""
    sections: list[list[str]] = [[]]
    for other in cells:
        if other.cell_type == "markdown" and _SECTION.search(other.source):
            sections.append([])
        elif needs_notebook(other):
            sections[-1].append(other.id)
    return next(section for section in sections if cell.id in section)


def check_recorded_cells(cells: Sequence[Any], lesson: str) -> None:
    """Check that no cell that runs on the page takes a name from one that does not.

    Args:
        cells: all cells of a notebook.
        lesson: its name, for the error message.

    Raises:
        CannotPublish: if one does. It would fail only when a reader touches it.
    """
    imported_on_page: set[str] = set()
    missing: set[str] = set()
    for cell in cells:
        if cell.cell_type != "code" or CANNOT_RUN in cell.metadata.get("tags", []):
            continue
        if needs_notebook(cell):
            missing |= _variables_of(cell) | (_imports_of(cell) - imported_on_page)
            continue
        if lacking := missing & _borrowed_names(cell):
            raise CannotPublish(
                f"in {lesson}, the cell {cell.id} takes `{min(lacking)}` from a cell with the tag {NEEDS_NOTEBOOK}, "
                "which a web page never runs. Give it that tag, too, or let it define that name itself"
            )
        imported_on_page |= _imports_of(cell)
        missing -= _variables_of(cell) | _imports_of(cell)


def _above(cell: Any, cells: Sequence[Any]) -> list[Any]:
    return list(takewhile(lambda other: other is not cell, cells))


def _kind_of(cell: Any) -> Kind:
    if needs_notebook(cell):
        return "recorded"
    nbgrader = cell.metadata.get("nbgrader", {})
    if nbgrader.get("solution"):
        return "exercise"
    if nbgrader.get("locked") and nbgrader.get("grade_id", "").endswith(("-setup", "-points")):
        return "hidden"
    return "experiment" if "editable" in cell.metadata.get("tags", []) else "figure"


def _task_of(cell: Any, cells: Sequence[Any]) -> TaskOnPage | None:
    """Return the task of an exercise or of a puzzle's lab. An instructor's own task is known only by its name."""
    ours = next((task for task in OURS.tasks.values() if _belongs_to(task, cell)), None)
    name = ours.name if ours else _grade_id(cell)
    if ours is None and _kind_of(cell) != "exercise":
        return None
    title = ours.title if ours else name
    for other in cells:
        if _grade_id(other) == f"{name}-points":  # the copies of `raft-lab assign` have the points of that course
            points = other.metadata.nbgrader.get("points", 0)
            return TaskOnPage(name, title, points, is_question=".check(" not in other.source)
    return TaskOnPage(name, title, ours.points) if ours else None


def _belongs_to(task: Task, cell: Any) -> bool:
    return _grade_id(cell) == task.name or plays(task, cell.source)


def _grade_id(cell: Any) -> str:
    return str(cell.metadata.get("nbgrader", {}).get("grade_id", ""))


def _makers_of_variables(cell: Any, above: Sequence[Any]) -> dict[str, str]:
    """Return the variables that a cell names in `needs`, each with the id of the last cell above that assigns it."""
    arguments = [argument for name, call in _calls_in(cell) if name == "needs" for argument in call.args]
    variables = [str(argument.value) for argument in arguments if isinstance(argument, ast.Constant)]
    return {variable: other.id for other in above for variable in variables if variable in _variables_of(other)}


def _relied_on(cell: Any, above: Sequence[Any]) -> list[str]:
    """Return the ids of the cells whose names a cell uses without calling `needs`, as most notebooks do."""
    above = [other for other in above if CANNOT_RUN not in other.metadata.get("tags", [])]
    found = set()
    for name in _borrowed_names(cell) - _makers_of_variables(cell, above).keys():
        makers = [other for other in above if name in _variables_of(other) | _imports_of(other)]
        if not makers:
            if not hasattr(builtins, name):
                found |= {other.id for other in above if "*" in _imports_of(other)}
            continue
        if name in _variables_of(makers[-1]):  # the cells between the two may have changed its value
            between = above[len(_above(makers[-1], above)) :]
            found |= {makers[-1].id, *(other.id for other in between if name in _borrowed_names(other))}
        else:  # an exercise repeats the imports that it needs, but this cell does not depend on its answer
            figures = [other for other in makers[::-1] if _kind_of(other) == "figure"]
            found.add(min(figures, key=_uses_answers, default=makers[-1]).id)
    return [other.id for other in above if other.id in found and _kind_of(other) != "hidden"]


def _uses_answers(cell: Any) -> bool:
    """Return whether a cell runs the reader's answers, for which it has to load the checks."""
    return any(name in _TAKE_EXERCISES or READ_PROGRESS.get(name) == "answers" for name, _ in _calls_in(cell))


def _borrowed_names(cell: Any) -> set[str]:
    """Return the names that a cell reads, but does not define anywhere."""
    read, defined = set(), _imports_of(cell)
    for node in ast.walk(_syntax_of(cell)):
        match node:
            case ast.Name(id=name, ctx=ast.Load()):
                read.add(name)
            case ast.Name(id=name) | ast.arg(arg=name) | ast.FunctionDef(name=name) | ast.ClassDef(name=name):
                defined.add(name)
    return read - defined


def _imports_of(cell: Any) -> set[str]:
    """Return the names that a cell imports. Among them is "*" if it imports all names of a module."""
    aliases = [node for node in ast.walk(_syntax_of(cell)) if isinstance(node, ast.alias)]
    return {alias.asname or alias.name.partition(".")[0] for alias in aliases}


def _answers_run_by(cell: Any, above: Sequence[Any]) -> Iterator[str]:
    """Yield the ids of the exercises above a cell whose latest answers it runs."""
    exercises = []
    for name, call in _calls_in(cell):
        if name in RUN_AN_ANSWER:
            exercises.append(RUN_AN_ANSWER[name])
        elif name in _TAKE_EXERCISES:
            exercises += [ast.unparse(argument).rpartition(".")[2] for argument in call.args]
    for other in above:
        if _kind_of(other) == "exercise" and any(f"{exercise}.check(" in other.source for exercise in exercises):
            yield other.id


def _calls_in(cell: Any) -> Iterator[tuple[str, ast.Call]]:
    """Yield each call in a cell, with the last part of its function's name."""
    for node in ast.walk(_syntax_of(cell)):
        if isinstance(node, ast.Call):
            yield ast.unparse(node.func).rpartition(".")[2], node


def _variables_of(cell: Any) -> set[str]:
    """Return the global variables, functions and classes that a cell defines."""
    names = set()
    for statement in _syntax_of(cell).body:
        if isinstance(statement, ast.FunctionDef | ast.ClassDef):
            names.add(statement.name)
        else:
            nodes = ast.walk(statement)
            names |= {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    return names


def _syntax_of(cell: Any) -> ast.Module:
    try:
        return ast.parse(str(cell.source))
    except SyntaxError:  # such as a magic command of IPython; the cell then fails when the lesson is recorded
        return ast.Module([], [])
