"""Run an instructor's file of tasks, and collect what it declares. Each mistake is reported with its line."""

import ast
import contextlib
import math
import traceback
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from types import ModuleType

from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.base.values import Value
from raft_lab.course.declarations.answer_cells import BEGIN, END, split
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.exercises.function import FunctionExercise
from raft_lab.course.exercises.puzzle import Puzzle
from raft_lab.course.homework import Declaration, Homework
from raft_lab.course.lessons.declaration import CAPSTONE, task_of
from raft_lab.tools.grading.own.modules import run_as_module
from raft_lab.tools.grading.own.pitfalls import advice_on, misnamed_points, overwritten_in, refuse_odd_puzzle
from raft_lab.tools.grading.register import OURS

_COLUMNS = {"student", "points", "total", "remarks", "unread", "notebook"}  # in the tables of results
_NBGRADER_ENDINGS = ("-setup", "-points")


class MistakeInTasks(RaftLabError):
    """Something is wrong in an instructor's file. The message begins with the file and the line."""

    @classmethod
    def at(cls, path: str, line: int, what: str) -> "MistakeInTasks":
        """Return the error for a line of a file. Line 0 stands for the whole file."""
        return cls(f"{path}, line {line}: {what}" if line else f"{path}: {what}")


class OwnTask(Value):
    """A declaration, with the names that the students' notebook uses for it.

    Attributes:
        declared: what the instructor wrote.
        variable: the variable of the file that has its check; '' for a question.
        called: the name by which the notebook imports its check.
        defines: the notebook's name for the answer.
        solution: the code that replaces the draft between the marks.
    """

    declared: Declaration
    variable: str
    called: str
    defines: str
    solution: str


class Declared(Value):
    """All that a file declares.

    Attributes:
        lessons: each lesson with its tasks.
        points: other points for tasks and levels, by name.
    """

    lessons: Mapping[Homework, tuple[OwnTask, ...]]
    points: Mapping[str, float]


def declared_in(path: str, code: str) -> Declared:
    """Run the `code` of the file `path`.

    Raises:
        MistakeInTasks: the code fails, declares nothing, or declares something impossible.
    """
    with blaming(path):
        module = run_as_module("raft_lab_own_tasks", code, path)
    if variable := overwritten_in(code):
        what = f"this replaces the earlier {variable.id}. Give each lesson its own variable, and write POINTS once"
        raise MistakeInTasks.at(path, variable.lineno, what)
    found = dict.fromkeys(value for value in vars(module).values() if isinstance(value, Homework))
    lessons: dict[Homework, tuple[OwnTask, ...]] = {}
    for homework in found:
        with blaming(path, homework.line):
            _refuse_taken_name(homework, lessons)
        lessons[homework] = ()
        for declaration in homework.declarations:
            with blaming(path, declaration.line, f"{declaration.name}: "):
                task = _own_task(declaration, module)
                _refuse_clashes(task, homework, lessons)
            lessons[homework] += (task,)
    names = [task.declared.name for tasks in lessons.values() for task in tasks]
    if misnamed := misnamed_points(code, vars(module), [*OURS.points, *names]):
        raise MistakeInTasks.at(path, line_of_name(misnamed, code), f"{misnamed} has no effect; call it POINTS")
    with blaming(path, line_of_name("POINTS", code)):
        points = _checked_points(getattr(module, "POINTS", {}), [*OURS.points, *names])
    if not (lessons or points):
        raise MistakeInTasks.at(path, 0, "it has neither a variable with a Homework, nor POINTS")
    return Declared(lessons, points)


@contextlib.contextmanager
def blaming(path: str, line: int = 0, prefix: str = "") -> Iterator[None]:
    """Turn any error into a `MistakeInTasks`. It names the innermost line of the file that ran, or else `line`."""
    try:
        yield
    except MistakeInTasks:
        raise
    except (Exception, SystemExit) as error:
        lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == path]
        what = str(error) if isinstance(error, RaftLabError) else f"{type(error).__name__}: {error}"
        if isinstance(error, SyntaxError) and error.filename == path:
            lines, what = [error.lineno], f"SyntaxError: {error.msg}"
        if isinstance(error, ModuleNotFoundError) and _is_beside(path, error.name or ""):
            what = f"your tasks must be in one file, so they cannot import {error.name}. Move its code into this file"
        raise MistakeInTasks.at(path, (lines and lines[-1]) or line, prefix + what) from error


def _is_beside(path: str, module: str) -> bool:
    folder = Path(path).parent
    return bool(module) and ((folder / f"{module}.py").is_file() or (folder / module).is_dir())


def _refuse_taken_name(homework: Homework, earlier: Mapping[Homework, object]) -> None:
    for file in original_lessons().glob("*.ipynb"):
        if file.stem == homework.name:
            raise RaftLabError(
                f"there is already a lesson {file}; choose another name, or move that file if it is yours"
            )
    if any(other.name == homework.name for other in earlier):
        raise RaftLabError(f"there is already a lesson {homework.name!r}; choose another name")
    if not (homework.declarations or homework.notebook):
        raise RaftLabError(f"the lesson {homework.name!r} has neither tasks nor a notebook")


def _own_task(declaration: Declaration, module: ModuleType) -> OwnTask:
    check = declaration.check
    _refuse_odd_points(check.points)
    identifier = declaration.name.replace("-", "_")
    if isinstance(check, Choice):
        defines = f"answer_{identifier}"
        return OwnTask(
            declaration, "", f"QUESTION_{identifier.upper()}", defines, f'{defines} = "{declaration.solution}"'
        )
    variable = _variable_with(check, module)
    if isinstance(check, Puzzle):
        refuse_odd_puzzle(check)
        defines = f"run_{identifier}"
        return OwnTask(
            declaration, variable, f"{variable}_RUN", defines, f"{defines} = {_line_of(declaration, check)!r}"
        )
    draft = "\n".join(line.rstrip() for line in declaration.draft.splitlines())
    defines = _defined_by(draft)
    if isinstance(check, FunctionExercise) and check.name != defines:
        raise RaftLabError(f"the draft defines {defines}, but the check calls it {check.name!r}; use one name")
    return OwnTask(replace(declaration, draft=draft), variable, variable, defines, str(declaration.solution))


def _variable_with(check: object, module: ModuleType) -> str:
    if task := task_of(check):
        raise RaftLabError(f"this check belongs to the task {task.name!r}; make one of your own")
    for name, value in vars(module).items():
        if value is check:
            return name
    raise RaftLabError(f"put the check into a variable first, as in MY_CHECK = {type(check).__name__}(…)")


def _line_of(declaration: Declaration, puzzle: Puzzle) -> str:
    """Return a puzzle's solution as the line that a student would hand in."""
    if isinstance(declaration.solution, str):
        return declaration.solution.strip()
    cluster = puzzle.begin()
    declaration.solution(cluster)
    standing = puzzle._standing(cluster)
    if not standing.solved:
        raise RaftLabError(f"the solution does not solve the puzzle:\n{standing}")
    return standing.way


def _defined_by(draft: str) -> str:
    """Return the name of the class or function that students write in a draft."""
    try:
        before, between, _ = split(draft)
        statements = ast.parse(draft).body
    except ValueError:
        raise RaftLabError(f"the draft needs one line {BEGIN!r}, and one line {END!r} below it") from None
    except SyntaxError as error:
        raise RaftLabError(f"line {error.lineno} of the draft is not valid Python: {error.msg}") from None
    if before[-1].strip() != BEGIN:
        raise RaftLabError(f"in the draft, {BEGIN!r} must come before {END!r}")
    definitions = [node for node in statements if isinstance(node, ast.ClassDef | ast.FunctionDef)]
    begun = [node.name for node in definitions if node.lineno <= len(before) + len(between)]
    if not begun:
        raise RaftLabError("the draft must define a class or a function around its marks")
    return begun[-1]


def _refuse_clashes(task: OwnTask, homework: Homework, earlier: Mapping[Homework, tuple[OwnTask, ...]]) -> None:
    name = task.declared.name
    others = [other.declared for tasks in earlier.values() for other in tasks]
    is_ours = name in OURS.points and name != CAPSTONE  # a file of tasks may be older than the capstone
    if is_ours or any(other.name == name for other in others):
        raise RaftLabError("there is already a task with this name; choose another one")
    if name in _COLUMNS or name.endswith(_NBGRADER_ENDINGS):
        raise RaftLabError("the tables or nbgrader need this name; choose another one")
    for other in earlier[homework]:
        if other.declared.check is task.declared.check:
            raise RaftLabError(f"the task {other.declared.name!r} has the same check; each task needs its own")
        if other.defines == task.defines:
            raise RaftLabError(f"the task {other.declared.name!r} also defines {task.defines}; rename one of them")


def _checked_points(points: object, known: list[str]) -> dict[str, float]:
    if not isinstance(points, Mapping):
        raise RaftLabError('POINTS must be a dict, such as {"request-vote": 8}')
    for name, value in points.items():
        if name not in known:
            advice = advice_on(name, known, "tasks")
            raise RaftLabError(f"POINTS has {name!r}, but there is no such task; {advice}")
        _refuse_odd_points(value)
    return {name: float(value) for name, value in points.items()}


def _refuse_odd_points(points: object) -> None:
    if isinstance(points, bool) or not isinstance(points, int | float) or not 0 < points < math.inf:
        raise RaftLabError(f"points must be a number above 0, not {points!r}")


def line_of_name(variable: str, code: str) -> int:
    """Return the first line of the code that uses a variable, or 0."""
    names = (node for node in ast.walk(ast.parse(code)) if isinstance(node, ast.Name))
    return min((name.lineno for name in names if name.id == variable), default=0)
