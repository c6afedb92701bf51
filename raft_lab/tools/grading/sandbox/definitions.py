"""Find the answers to an exercise in the cells of a notebook, and the statements on which each depends.

This happens in a sandbox, since parsing students' code is part of the risk.
"""

import __future__

import ast
import builtins
import hashlib
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import groupby
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.register import cells_of_others
from raft_lab.tools.grading.sandbox.parsing import parsed
from raft_lab.tools.grading.sandbox.slicing import UNKNOWN_NAMES, Statement
from raft_lab.tools.grading.submissions.forms import Cell

_HELPERS = (ast.FunctionDef, ast.ClassDef, ast.Import, ast.ImportFrom)
_IN_ANOTHER_CELL = "The answer's own cell is missing. Another cell that defines the same name was graded."


class NoAnswer(Exception):
    """There is nothing to grade.

    Attributes:
        reason: a sentence for the student.
        started: whether the student has tried.
        invalid_cell: the number of the answer's cell, if a syntax error in it is the cause.
    """

    def __init__(self, reason: str, started: bool, invalid_cell: int | None = None) -> None:
        super().__init__(reason)
        self.reason = reason
        self.started = started
        self.invalid_cell = invalid_cell


class UngradedCode(NamedTuple):
    """Code that looks like an answer or its helper: a sentence on why it is not graded, and the number of its cell.

    With `is_invalid`, the cell has an answer and a syntax error.
    """

    reason: str
    cell: int
    is_invalid: bool = False


class AnswerInCells(Value):
    """What a notebook gives to a check, or could have given.

    Attributes:
        value: the expression for the answer, usually a name.
        cell: the number of the cell in which the expression is evaluated.
        depends: the statements that must run before, in order.
        may_lack_changes: whether it uses an object of raft_lab, whose changes are not among these statements.
    """

    value: ast.expr
    cell: int
    depends: Sequence[Statement]
    may_lack_changes: bool = False

    def alone(self) -> list[int] | None:
        """Return which of `depends` are left without the notebook's other cells, or None if that would prove nothing.

        Its own cells are those that define it and that check it. Harmless imports in other cells are left, too.
        """
        if self.may_lack_changes:
            return None
        names = {node.id for node in ast.walk(self.value) if isinstance(node, ast.Name)}
        defining = {name: statement.cell for statement in self.depends for name in statement.binds & names}
        own_cells = {self.cell, *defining.values()}
        return [number for number, one in enumerate(self.depends) if one.cell in own_cells or _is_harmless_import(one)]

    def digest(self) -> str:
        """Return a hash of the answer's code, without its comments and layout."""
        parts = [ast.unparse(self.value), *(statement.code for statement in self.depends)]
        return hashlib.sha256(ascii(parts).encode()).hexdigest()


class NotebookAnswers(Value):
    """The answers to one exercise in a notebook, before anything is run.

    Attributes:
        cells: the notebook's code cells.
        answers: the different answers, the most likely one first.
        note: a remark for the report, or ''.
        compiler_flags: what the notebook imports from `__future__`.
        left_out: code that looks like an answer or its helper, but is not graded, or None.
    """

    cells: Sequence[Cell]
    answers: Sequence[AnswerInCells]
    note: str
    compiler_flags: int
    left_out: UngradedCode | None

    def source_of(self, answer: AnswerInCells) -> str:
        """Return the lines of the notebook on which an answer depends, as the student wrote them."""
        by_position = {}  # statements on the same line appear once
        for statement in answer.depends:
            node = statement.node
            lines = self.cells[statement.cell].source.split("\n")
            first_line = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
            by_position[statement.cell, first_line] = "\n".join(lines[first_line - 1 : node.end_lineno])
        return "\n".join(by_position.values())


def find(
    cells: Sequence[Cell], task: Task, predefined: Collection[str], tasks: Mapping[str, Task] = GRADED
) -> NotebookAnswers:
    """Find the answers to a task: what the notebook gives to the check, and what it defines under the expected name.

    Args:
        cells: the notebook's code cells.
        task: the exercise.
        predefined: the names of raft_lab that the notebook need not import.
        tasks: all tasks that may be in the notebook, by name.

    Raises:
        NoAnswer: the notebook neither checks nor defines an answer.
    """
    search = _Search(cells, task, predefined, tasks)
    likely_answers = [  # the most likely ones first
        *search.checked_in(search.own_cells),
        *search.checked_in(set(range(len(cells))).difference(search.own_cells)),
        *search.defined_in(search.own_cells),
    ]
    answers = [*likely_answers, *search.defined_in(search.other_cells)]
    if not answers:
        raise search.why_nothing_was_found()
    is_plain_page = task.is_capstone and not any(cell.names for cell in cells)  # such as raft.py
    note = "" if likely_answers or is_plain_page else _IN_ANOTHER_CELL
    answers += search.with_later_corrections(answers[0])
    flags = _compiler_flags(search.slicer.statements)
    left_out = search.unchecked_answer(answers) or search.lost_helper(answers[0]) or search.invalid_answer()
    return NotebookAnswers(cells, _without_duplicates(answers), note, flags, left_out)


class _Search:
    """Looks for the answers to one task in a notebook. It yields those in lower cells first.

    Attributes:
        own_cells: the numbers of the cells that are meant for this answer. A copied cell keeps its name.
        other_cells: the numbers of the other cells, except those of tasks whose answers have the same name.
        syntax_errors: for each cell that is not valid Python, what is wrong with it.
    """

    def __init__(
        self, cells: Sequence[Cell], task: Task, predefined: Collection[str], tasks: Mapping[str, Task]
    ) -> None:
        self.cells = cells
        self.task = task
        own_names = {task.cell, task.name}
        namesakes = {name: other for name, other in tasks.items() if other.defines == task.defines}
        reserved_names = own_names | cells_of_others(task, namesakes)
        self.own_cells = [number for number, cell in enumerate(cells) if own_names.intersection(cell.names)]
        self.other_cells = [number for number, cell in enumerate(cells) if reserved_names.isdisjoint(cell.names)]
        self.slicer, self.syntax_errors = parsed(tuple(cells), frozenset(predefined), task.is_capstone)

    def checked_in(self, cells: Collection[int]) -> Iterator[AnswerInCells]:
        """Yield what these cells give to the exercise's check."""
        exercise = self.task.called
        aliases = {name for name, origin in self.slicer.origins.items() if origin == exercise}
        for statement in self._from_the_bottom(cells):
            is_block = hasattr(statement.node, "body")  # a block may define the answer before it checks it
            end = statement.place + 1 if is_block else statement.place
            for value in _checked_values(statement.node, {exercise, *aliases}):
                yield from self._answer_if_defined(value, statement.cell, end)

    def defined_in(self, cells: Collection[int]) -> Iterator[AnswerInCells]:
        """Yield the value of the expected name after each of these cells that defines or changes it."""
        name = self.task.defines
        for cell, group in groupby(self._from_the_bottom(cells), key=lambda statement: statement.cell):
            statements = list(group)
            if any(name in statement.binds | statement.changes for statement in statements):
                end_of_cell = max(statement.place for statement in statements) + 1
                yield from self._answer_if_defined(ast.parse(name, mode="eval").body, cell, end_of_cell)

    def with_later_corrections(self, answer: AnswerInCells) -> Iterator[AnswerInCells]:
        """Yield the answer as it is at the end of the notebook, unless it was replaced by then.

        A student may correct one of its helpers in a lower cell, and then run the check again.
        """
        if not answer.depends:
            return
        depends_at_the_end = self._needed(answer.value, len(self.slicer.statements))
        is_still_the_same_answer = answer.depends[-1] in depends_at_the_end
        added = [statement for statement in depends_at_the_end if statement not in answer.depends]
        if is_still_the_same_answer and any(_may_correct(answer, statement) for statement in added):
            yield replace(answer, depends=depends_at_the_end)

    def invalid_answer(self) -> UngradedCode | None:
        """Return a cell that seems to have an answer but is not valid Python, or None."""
        name = self.task.defines
        sign = re.compile(rf"\b((def|class) {name}\b|{name} ?=|{self.task.called}\.(base\b|check\((?!{name}\b)))")
        for number, error in self.syntax_errors.items():
            if number in self.own_cells or sign.search(self.cells[number].source):
                return UngradedCode(f"Code cell {number + 1} is not valid Python: {error}.", number, is_invalid=True)
        return None

    def unchecked_answer(self, answers: Iterable[AnswerInCells]) -> UngradedCode | None:
        """Return a renamed answer that is not a part of these `answers`, or None.

        Such an answer is derived from the exercise's base, or its check has been turned into a comment. It may
        also be the method that the exercise asks for, without a class around it.
        """
        code = "\n".join(cell.source for cell in self.cells)
        names = set(re.findall(rf"\bclass (\w+)\({self.task.called}\.base\b", code))
        names.update(re.findall(rf"\b{self.task.called}\.check\((\w+)", code))
        names.update(getattr(self.task.exercise, "missing", ()))
        defined = {name: statement.cell for statement in self.slicer.statements for name in statement.binds}
        graded = {name for answer in answers for statement in answer.depends for name in statement.binds}
        if unchecked := names.intersection(defined) - graded - {self.task.defines}:
            reason = f"{min(unchecked)} looks like an answer, but is neither called {self.task.defines} nor checked."
            return UngradedCode(reason, defined[min(unchecked)])
        return None

    def lost_helper(self, answer: AnswerInCells) -> UngradedCode | None:
        """Return a helper or module that the answer probably does not get as intended, or None.

        Either another cell has overwritten it with a value, or its later version is in a cell that is not valid Python.
        """
        used = {name for statement in answer.depends for name in statement.needs}
        last = {name: statement for statement in answer.depends for name in sorted(statement.binds & used)}
        helpers = [statement for statement in self.slicer.statements if isinstance(statement.node, _HELPERS)]
        for name, statement in last.items():
            was_a_helper = any(name in helper.binds and helper.cell < statement.cell for helper in helpers)
            if was_a_helper and not isinstance(statement.node, _HELPERS) and statement.cell != answer.cell:
                reason = f"It uses {name}, but code cell {statement.cell + 1} gives that name another value."
                return UngradedCode(reason, statement.cell)
            definition = re.compile(rf"^((def|class) {name}\b|{name} *=(?!=))", re.MULTILINE)
            for number, error in self.syntax_errors.items():
                if number > statement.cell and definition.search(self.cells[number].source):
                    reason = f"Code cell {number + 1} defines {name} again, but is not valid Python: {error}."
                    return UngradedCode(reason, number)
        return None

    def why_nothing_was_found(self) -> NoAnswer:
        """Return the error for a notebook without an answer."""
        name = self.task.defines
        for number, error in self.syntax_errors.items():
            if number in self.own_cells or re.search(rf"\b{name}\b", self.cells[number].source):
                is_only_cause = number in self.own_cells and not self.unchecked_answer([])
                reason = f"The answer's cell is not valid Python: {error}."
                return NoAnswer(reason, started=True, invalid_cell=number if is_only_cause else None)
        if not self.own_cells:
            if left_out := self.invalid_answer() or self.unchecked_answer([]):
                return NoAnswer(left_out.reason, started=True)
            return NoAnswer(f"No cell defines {name}. Was the answer's cell deleted?", started=False)
        other_names: list[str] = []
        for statement in self._from_the_bottom(self.own_cells):
            other_names += statement.binds
        if not other_names:
            return NoAnswer(f"The answer's cell should define {name}, but it defines nothing.", started=False)
        listed = ", ".join(sorted(other_names))[:200]
        return NoAnswer(f"The answer's cell should define {name}, but it defines {listed}.", started=True)

    def _from_the_bottom(self, cells: Collection[int]) -> list[Statement]:
        return [statement for statement in reversed(self.slicer.statements) if statement.cell in cells]

    def _answer_if_defined(self, value: ast.expr, cell: int, end: int) -> Iterator[AnswerInCells]:
        """Yield the answer that `value` is before statement number `end`, unless it is a name that nothing defines."""
        if not isinstance(value, ast.Name) or self.slicer.needed(value, end):
            depends = self._needed(value, end)
            uses_an_object = any(statement.place in self.slicer.making_objects for statement in depends)
            yield AnswerInCells(value, cell, depends, may_lack_changes=uses_an_object or bool(_calls_in(value)))

    def _needed(self, value: ast.expr, end: int) -> list[Statement]:
        """Return the statements that define `value`, and the other names that belong to an answer."""
        others = [ast.Name(name, ast.Load()) for name in self.task.also_defines]
        return self.slicer.needed(ast.Tuple([value, *others], ast.Load()), end)


def _is_harmless_import(statement: Statement) -> bool:
    """Return whether a statement is an import that cannot hide a built-in name."""
    may_hide = any(name == UNKNOWN_NAMES or hasattr(builtins, name) for name in statement.binds)
    return isinstance(statement.node, ast.Import | ast.ImportFrom) and not may_hide


def _may_correct(answer: AnswerInCells, later: Statement) -> bool:
    """Return whether a later statement may change an answer. The cells of other tasks often repeat its imports."""
    if not isinstance(later.node, _HELPERS) or getattr(later.node, "decorator_list", None):
        return True
    used = {UNKNOWN_NAMES, *(node.id for node in ast.walk(answer.value) if isinstance(node, ast.Name))}
    used.update(*(statement.needs for statement in answer.depends))
    known = {name: _meaning(name, statement) for statement in answer.depends for name in statement.binds}
    return any(known.get(name) != _meaning(name, later) for name in later.binds & used)


def _meaning(name: str, statement: Statement) -> object:
    """Return a value that is equal for two statements only if both import the same thing under this name."""
    node = statement.node
    if isinstance(node, ast.ImportFrom) and name != UNKNOWN_NAMES:
        return node.module, [alias.name for alias in node.names if (alias.asname or alias.name) == name]
    return statement.code if isinstance(node, ast.Import) else statement.place


def _checked_values(statement: ast.stmt, check_names: Collection[str]) -> Iterator[ast.expr]:
    """Yield the answer in each call of a check, such as `Mine` in `REQUEST_VOTE.check(Mine, seed=1)`."""
    for node in _calls_in(statement):
        if _check_name(node.func) in check_names:
            arguments = [*node.args, *(keyword.value for keyword in node.keywords if keyword.arg != "seed")]
            if arguments:
                yield arguments[0]


@lru_cache(maxsize=1024)
def _calls_in(statement: ast.AST) -> list[ast.Call]:
    """Return all calls in a statement. Each task of a lesson asks for them several times."""
    return [node for node in ast.walk(statement) if isinstance(node, ast.Call)]


def _check_name(function: ast.expr) -> str | None:
    """Return `NAME` if the called function is `NAME.check`, `course.NAME.check`, or just `NAME`."""
    match function:
        case ast.Attribute(value=ast.Name(id=name) | ast.Attribute(attr=name), attr="check"):
            return name
        case ast.Name(id=name):  # for example, after `check = REQUEST_VOTE.check`
            return name
    return None


def _without_duplicates(answers: Iterable[AnswerInCells]) -> list[AnswerInCells]:
    """Keep the first of all answers that have the same expression and depend on the same statements."""
    different: dict[tuple[str, tuple[int, ...]], AnswerInCells] = {}
    for answer in answers:
        places = tuple(statement.place for statement in answer.depends)
        different.setdefault((ast.dump(answer.value), places), answer)
    return list(different.values())


def _compiler_flags(statements: Iterable[Statement]) -> int:
    """Return the flag for `from __future__ import annotations` if any cell has that line. It affects all cells."""
    for statement in statements:
        is_from_future = isinstance(statement.node, ast.ImportFrom) and statement.node.module == "__future__"
        if is_from_future and "annotations" in statement.binds:
            return __future__.annotations.compiler_flag
    return 0
