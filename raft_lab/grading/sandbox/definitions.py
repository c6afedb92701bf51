"""Find an answer in the cells of a notebook, and run what it depends on, as the notebook would.

This happens in the process in which the answer will run, since parsing students' code is part of the risk.
"""

import __future__

import ast
import linecache
import re
import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby
from types import ModuleType
from typing import Any

from IPython.core.inputtransformer2 import TransformerManager

from raft_lab.base.values import Value
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.forms import CONFLICT
from raft_lab.grading.register import called, cells_of_others
from raft_lab.grading.sandbox.slicing import Slicer, Statement

Cells = Sequence[tuple[tuple[str, ...], str]]  # a notebook's code cells: their names and their code


class NoAnswer(Exception):
    """There is nothing to grade. The arguments are the reason, and whether the student has tried."""


class Answer(Value):
    """What a notebook gives to a check, or could have given."""

    value: ast.expr  # usually a name
    cell: int
    depends: Sequence[Statement]  # the statements that must run before, in order


class Found(Value):
    """The answers in a notebook, before anything is run."""

    cells: Cells
    answers: Sequence[Answer]  # those that the notebook checks first, and those in the answer's own cell before others
    note: str  # a remark for the report, or ''
    flags: int  # what the notebook imports from `__future__`, for the compiler

    def source_of(self, answer: Answer) -> str:
        """Return the lines of the notebook on which an answer depends, as the student wrote them."""
        parts = {}
        for statement in answer.depends:
            node, lines = statement.node, self.cells[statement.cell][1].split("\n")
            first = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
            parts[statement.cell, first] = "\n".join(lines[first - 1 : node.end_lineno])
        return "\n".join(parts.values())

    def load(self, which: int, given: Mapping[str, Any]) -> Any:
        """Run what answer number `which` depends on, and return it. It need not import the names in `given`."""
        answer = self.answers[which]
        module = sys.modules["__main__"] = ModuleType("__main__")  # as in a notebook
        space = vars(module)
        space |= given
        for number, (_, source) in enumerate(self.cells):
            lines = [line + "\n" for line in source.split("\n")]
            linecache.cache[_file(number)] = (len(lines), None, lines, _file(number))  # for tracebacks
        _run(answer.depends, space, self.flags)
        return eval(compile(ast.Expression(answer.value), _file(answer.cell), "eval"), space)  # noqa: S307  as above


def _run(statements: Sequence[Statement], space: dict[str, Any], flags: int) -> None:
    """Run statements in order. Like a notebook, go on after an error.

    Repeat those that failed for want of a later one, since students run cells in any order. If a name stays undefined,
    raise the first error that caused this.
    """
    defined: dict[str, int] = {}  # the number of the statement that has defined a name last
    waiting = statements
    while waiting:
        failed: list[tuple[Statement, BaseException]] = []
        for statement in waiting:
            before = {name: space.get(name, space) for name in statement.binds}
            try:
                code = compile(ast.Module([statement.node], []), _file(statement.cell), "exec", flags, True)
                exec(code, space)  # noqa: S102  this is what the process is for
                defined |= dict.fromkeys(statement.binds, statement.place)
            except (Exception, SystemExit, GeneratorExit) as error:
                failed.append((statement, error))
                defined |= {name: statement.place for name in before if space.get(name, space) is not before[name]}
        failed = [one for one in failed if any(defined.get(name, -1) < one[0].place for name in one[0].binds - {"*"})]
        if len(failed) == len(waiting):
            raise failed[0][1]
        waiting = [statement for statement, _ in failed]


def find(cells: Cells, task: Task, ours: Collection[str]) -> Found:
    """Find what the notebook gives to the check, and what the answer's cell defines. `ours` need no import."""
    wanted, exercise, names = task.defines, called(task.name), {task.cell, task.name}
    answers = names | cells_of_others(task)
    mine = [number for number, (known, _) in enumerate(cells) if names.intersection(known)]
    rest = [number for number, (known, _) in enumerate(cells) if not answers.intersection(known)]
    wrong: dict[int, str] = {}
    slicer = Slicer(ours)
    for number, (_, source) in enumerate(cells):
        try:
            slicer.add(number, _tree(source, _file(number)).body)
        except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
            line = f" (line {error.lineno})" if isinstance(error, SyntaxError) else ""
            why = "it has marks of a merge conflict" if CONFLICT.search(source) else getattr(error, "msg", "too deep")
            wrong[number] = f"{why}{line}"
    found: dict[tuple[Any, ...], Answer] = {}
    note = ""
    checks = {exercise, *(name for name, origin in slicer.origins.items() if origin == exercise)}
    for find_in, some in ((_checked, mine), (_checked, rest), (_defined, mine), (_defined, rest)):
        if find_in is _defined and some is rest and not found:
            note = "The answer's own cell is missing. Another cell that defines the same name was graded."
        inside = [statement for statement in reversed(slicer.statements) if statement.cell in some]
        for value, statement, end in find_in(inside, checks if find_in is _checked else {wanted}):
            depends = slicer.needed(value, end)
            if depends or not isinstance(value, ast.Name):  # a name may have no value, for example after an error
                same = ast.dump(value), *(s.place for s in depends)
                found.setdefault(same, Answer(value, statement.cell, depends))
    if not found:
        own = [why for number, why in wrong.items() if number in mine or re.search(rf"\b{wanted}\b", cells[number][1])]
        if own:
            raise NoAnswer(f"The answer's cell is not valid Python: {own[0]}.", True)
        raise _missing(slicer.statements, mine, wanted)
    first = next(iter(found.values()))  # a lower cell may correct one of its helpers, and the check is then run again
    if first.depends and first.depends[-1] in (depends := slicer.needed(first.value, len(slicer.statements))):
        found.setdefault((ast.dump(first.value), *(s.place for s in depends)), replace(first, depends=depends))
    is_lazy = any("annotations" in s.binds and getattr(s.node, "module", "") == "__future__" for s in slicer.statements)
    flags = __future__.annotations.compiler_flag if is_lazy else 0
    return Found(cells, list(found.values()), note, flags)


def _checked(statements: Sequence[Statement], checks: Collection[str]) -> Iterator[tuple[ast.expr, Statement, int]]:
    """Yield what is given to one of `checks` (the exercise or its method), where, and how many statements run first."""
    for statement in statements:
        for part in ast.walk(statement.node):
            match part:
                case ast.Call(
                    ast.Attribute(ast.Name(name) | ast.Attribute(attr=name), "check") | ast.Name(name), args, keywords
                ) if name in checks and (values := [*args, *(one.value for one in keywords if one.arg != "seed")]):
                    yield values[0], statement, statement.place + hasattr(statement.node, "body")  # a block runs too


def _defined(statements: Sequence[Statement], wanted: Collection[str]) -> Iterator[tuple[ast.expr, Statement, int]]:
    """Yield the wanted name for each cell that defines or changes it, in the same form."""
    for _, group in groupby(statements, key=lambda statement: statement.cell):
        last, *others = group
        for name in wanted:
            if any(name in statement.binds | statement.changes for statement in (last, *others)):
                yield ast.parse(name, mode="eval").body, last, last.place + 1


def _missing(statements: Sequence[Statement], mine: Sequence[int], wanted: str) -> NoAnswer:
    there = sorted(name for s in statements if s.cell in mine for name in s.binds)
    what = ", ".join(there)[:200] or "nothing"
    why = f"The answer's cell should define {wanted}, but it defines {what}."
    if not mine:
        why = f"No cell defines {wanted}. Was the answer's cell deleted?"
    return NoAnswer(why, bool(there))


def _tree(source: str, name: str) -> ast.Module:
    """Parse a cell as IPython does, with %magics, !commands and ?help. Line numbers stay the same."""
    try:
        return ast.parse(source, name)
    except SyntaxError:
        code = re.sub(r"(?m)^%%(?!script).*|^( *)%time +", lambda magic: "#" if magic[1] is None else magic[1], source)
        blank = source[: -len(source.lstrip()) or None].count("\n")  # lines that IPython removes
        ipython = TransformerManager()  # type: ignore[no-untyped-call]
        return ast.parse("\n" * blank + ipython.transform_cell(code), name)


def _file(cell: int) -> str:
    return f"<cell {cell + 1}>"
