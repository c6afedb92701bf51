"""Keep the modules that have an instructor's solutions away from students.

A module is judged by its content, so a copy with another name stays private, too. A solution that has both other code
and another name cannot be recognized.
"""

import ast
import json
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

from raft_lab.base.files import read_whole
from raft_lab.course.copies.notebook_files import Json, source_of
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.progress.folder import NAME as PROGRESS
from raft_lab.tools.grading.own.loading import OwnCourse
from raft_lab.tools.grading.own.notebook import SECRET, WRITTEN_CELL
from raft_lab.tools.grading.own.used_files import UsedFiles, files_of, imported_by, readable_parts, texts_in
from raft_lab.tools.grading.register import OURS

_DEFINITION = re.compile(r"^(?:# ?)*(?:def|class) +(\w+)", re.MULTILINE)  # at the top level, or commented out
_SHORTEST_SECRET = 25  # characters; shorter code, such as `return True`, is in a module by chance


def files_for(lesson: str, notebook: Json, folder: Path, own: OwnCourse | None) -> UsedFiles:
    """Return the files in a folder that a lesson uses, without its solutions and those of the instructor's tasks."""
    return UsedFiles(notebook, folder, _Solutions(lesson, own).why_private)


def files_for_own(lesson: str, own: OwnCourse) -> UsedFiles:
    """Return the files that one of the instructor's own lessons uses."""
    return files_for(lesson, json.loads(own.course.handouts[lesson].notebook), own.folders[lesson], own)


def revealing_cells(lesson: str, own: OwnCourse) -> Iterator[tuple[int, str]]:
    """Yield the number of each code cell in the instructor's notebook that may give an answer away, with the reason."""
    solutions = _Solutions(lesson, own)
    for cell in json.loads(own.course.handouts[lesson].notebook)["cells"]:
        written = WRITTEN_CELL.fullmatch(cell["id"])
        if written and cell["cell_type"] == "code":
            source = source_of(cell)
            # Python may not be able to read all of a cell, but students can. So its whole text follows as a comment.
            code = "\n".join([*map(ast.unparse, readable_parts(source)), textwrap.indent(source, "# ")])
            if reason := solutions.why_revealing(code):
                yield int(written["number"]), reason


def has_solution(code: str, task: Task) -> bool:
    """Return whether code contains a task's solution, in any layout, or in a comment or a string."""
    secret = ast.unparse(ast.parse(task.solution))
    if isinstance(task.exercise, RunExercise):
        secret = secret.partition(" = ")[2]
    if len(secret) < _SHORTEST_SECRET:
        return False
    return _squeezed(secret) in _squeezed(ast.unparse(ast.parse(code))) or _squeezed(task.solution) in _squeezed(code)


class _Solutions:
    """Recognizes the solutions of one lesson, and those of all the instructor's tasks, even for later homework."""

    def __init__(self, lesson: str, own: OwnCourse | None) -> None:
        course = own.course if own else OURS
        self._tasks = [task for task in course.tasks.values() if task.lesson == lesson or not task.is_ours]
        tree = ast.parse(read_whole(Path(own.path)) if own else "")
        self._used_by_tasks = {file for module in imported_by(tree) for file in files_of(module)} | set(texts_in(tree))
        functions = dict(_functions_in(tree))
        self._moves_by_puzzle = {
            name: functions.get(getattr(declaration.solution, "__name__", ""))
            for name, declaration in (own.declarations if own else {}).items()
        }

    def why_private(self, name: str, code: str) -> str:
        """Return why students must not get the module with this path and this code, or ''."""
        tree = ast.parse(code)
        if name.startswith(f"{PROGRESS}/"):
            return "that folder has your answers"
        if any(map(_mentions_homework, ast.walk(tree))):
            return "it uses Homework, as a file with tasks and solutions does"
        if name in self._used_by_tasks:
            return "your file of tasks uses it, so it may have solutions"
        if mark := SECRET.search(code):
            return f"it has the mark {mark[0]}"
        return self.why_revealing(code)

    def why_revealing(self, code: str) -> str:
        """Return why this code may be the answer to a task, or ''."""
        bodies = {body for _, body in _functions_in(ast.parse(code))}
        defined = _DEFINITION.findall(code)
        for task in self._tasks:
            if has_solution(code, task) or self._moves_by_puzzle.get(task.name) in bodies:
                return f"it has the solution of {task.name}"
            if task.defines in defined:
                return f"it defines {task.defines}, which students write in {task.name}"
        return ""


def _mentions_homework(node: ast.AST) -> bool:
    match node:
        case ast.Name(id="Homework") | ast.Attribute(attr="Homework") | ast.alias(name="Homework", asname=str()):
            return True
    return False


def _functions_in(tree: ast.AST) -> Iterator[tuple[str, str]]:
    """Yield the name of each function, and its body without comments and docstring."""
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef):
            body = node.body[1:] if ast.get_docstring(node) else node.body
            yield node.name, "\n".join(map(ast.unparse, body))


def _squeezed(code: str) -> str:
    return "".join(code.replace("#", "").split())
