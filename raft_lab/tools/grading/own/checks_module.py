"""Write the module from which the students' notebook imports the checks of an instructor's lesson.

Nothing is removed from the instructor's file, because a secret could be overlooked that way. Instead, the module starts
empty, and gets only the statements that this lesson's checks depend on, without comments and docstrings. No
declaration is ever among them. The list of tasks at its end is written from their public parts.
"""

import ast
import copy
from collections.abc import Collection, Iterator, Sequence

from raft_lab.course.exercises.allowed import LIBRARIES
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.exercises.puzzle import Puzzle
from raft_lab.course.homework import Homework
from raft_lab.course.lessons.declaration import OWN_MODULES
from raft_lab.tools.grading.own.declared import Declared, MistakeInTasks, OwnTask
from raft_lab.tools.grading.own.notebook import answer_cell_of
from raft_lab.tools.grading.sandbox.slicing import Slicer
from raft_lab.tools.grading.submissions.forms import MADE_BY_ASSIGN

_IMPORTS = """\
from raft_lab.course.exercises.choice import Choice as _Choice
from raft_lab.course.exercises.puzzle import RunExercise as _RunExercise
from raft_lab.course.lessons.declaration import Lesson as _Lesson, Task as _Task"""


def module_of(homework: Homework) -> str:
    """Return the name of a lesson's module, such as checks_homework_1."""
    return OWN_MODULES + homework.name.replace("-", "_")


def checks_of(homework: Homework, declared: Declared, path: str, code: str) -> str:
    """Return the code of a lesson's module. The file `path` has this `code`, and has `declared` the lesson.

    Raises:
        MistakeInTasks: a check uses a library that students may not have, or the function that solves a puzzle.
    """
    tasks = declared.lessons[homework]
    statements = _needed_by([task.variable for task in tasks if task.variable], _without_declarations(code, declared))
    _refuse_other_libraries(statements, path)
    _refuse_solutions_of_puzzles(statements, declared, path)
    paragraphs = [MADE_BY_ASSIGN, *map(_without_notes, statements), _IMPORTS, "\n".join(_list_of(homework, tasks))]
    return "\n\n".join(paragraphs) + "\n"


def _without_notes(statement: ast.stmt) -> str:
    """Return a statement's code without docstrings, and without other texts that serve as comments."""
    bare = copy.deepcopy(statement)
    for node in ast.walk(bare):
        for field, block in ast.iter_fields(node):
            if isinstance(block, list) and any(map(_is_note, block)):
                setattr(node, field, [part for part in block if not _is_note(part)] or [ast.Pass()])
    return ast.unparse(bare)


def _is_note(node: object) -> bool:
    return isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)


def _without_declarations(code: str, declared: Declared) -> list[ast.stmt]:
    lines = [homework.line for homework in declared.lessons]
    lines += [task.line for homework in declared.lessons for task in homework.declarations]
    return [node for node in ast.parse(code).body if not any(_has_line(node, line) for line in lines)]


def _has_line(node: ast.stmt, line: int) -> bool:
    first_line: int = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
    return first_line <= line <= (node.end_lineno or node.lineno)


def _needed_by(variables: Collection[str], statements: Sequence[ast.stmt]) -> list[ast.stmt]:
    """Return the statements on which these variables depend, in order.

    A statement that only calls methods of raft_lab's objects is left out, because it may try a solution.
    """
    slicer = Slicer(ours=())
    slicer.add(0, statements)
    all_of_them = ast.Tuple([ast.Name(name, ast.Load()) for name in variables], ast.Load())
    needed = [statement.node for statement in slicer.needed(all_of_them, len(statements))]
    return [node for node in statements if node in needed or getattr(node, "module", "") == "__future__"]


def _refuse_other_libraries(statements: Sequence[ast.stmt], path: str) -> None:
    for node in (part for statement in statements for part in ast.walk(statement)):
        if not isinstance(node, ast.Import | ast.ImportFrom):
            continue
        modules = [alias.name for alias in node.names] if isinstance(node, ast.Import) else [node.module or "."]
        for module in modules:
            if module.partition(".")[0] not in LIBRARIES:
                allowed = "this file, raft_lab, numpy, pandas and Python's standard library"
                raise MistakeInTasks.at(path, node.lineno, f"a check needs {module}, but it may use only {allowed}")


def _refuse_solutions_of_puzzles(statements: Sequence[ast.stmt], declared: Declared, path: str) -> None:
    for task in (task for homework in declared.lessons for task in homework.declarations):
        code = getattr(task.solution, "__code__", None)
        if code and code.co_filename == path and any(_has_line(node, code.co_firstlineno) for node in statements):
            what = f"{task.name}: a check uses this solution, so students would get it"
            raise MistakeInTasks.at(path, code.co_firstlineno, what)


def _list_of(homework: Homework, tasks: Sequence[OwnTask]) -> Iterator[str]:
    """Yield the lines that tell the checks their tasks, so that they record answers for the grader."""
    for task in tasks:
        check = task.declared.check
        if isinstance(check, Choice):
            yield f"{task.called} = _Choice({check.options!r}, {check.takes_several}, {check.points})"
        elif isinstance(check, Puzzle):
            yield f"{task.called} = _RunExercise({task.variable})"
    yield f"__lesson__ = _Lesson({homework.name!r}, ["
    for task in tasks:
        name = task.declared.name
        texts = ", ".join(map(repr, (name, task.declared.title, homework.name, answer_cell_of(name), task.defines)))
        yield f"    _Task({texts}, {task.called}, '', module=__name__, constant={task.called!r}),"
    yield "])"
