"""Run the statements on which an answer depends, as the student's notebook would have."""

import ast
import linecache
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from types import ModuleType
from typing import Any

from raft_lab.tools.grading.sandbox.excerpt import Excerpt
from raft_lab.tools.grading.sandbox.parsing import file_name_of, parse_cell
from raft_lab.tools.grading.sandbox.slicing import UNKNOWN_NAMES, Slicer, Statement

_UNDEFINED = object()


def statements_of(excerpt: Excerpt) -> list[Statement]:
    """Return the statements on which an answer depends, in order."""
    cells = [parse_cell(source, file_name_of(number)).body for number, source in enumerate(excerpt.cells)]
    slicer = Slicer(ours=())
    statements = []
    for cell, number, is_guess in excerpt.statements:
        slicer.add(cell, [cells[cell][number]])
        statements.append(replace(slicer.statements[-1], number=number, is_guess=is_guess))
    return statements


def run_answer(excerpt: Excerpt, statements: Sequence[Statement], predefined: Mapping[str, Any]) -> Any:
    """Run an excerpt's statements, and return the answer. The `predefined` names need no import."""
    module = sys.modules["__main__"] = ModuleType("__main__")  # as in a notebook
    namespace = vars(module)
    namespace |= predefined
    for number, source in enumerate(excerpt.cells):
        _remember_for_tracebacks(file_name_of(number), source)
    _Kernel(namespace, excerpt.compiler_flags).run(statements)
    expression = compile(excerpt.value, file_name_of(excerpt.cell), "eval")
    return eval(expression, namespace)  # noqa: S307  this is what the process is for


def _remember_for_tracebacks(file_name: str, source: str) -> None:
    lines = [line + "\n" for line in source.split("\n")]
    linecache.cache[file_name] = (len(lines), None, lines, file_name)


class _Kernel:
    """Runs statements in one namespace. Like a notebook's kernel, it goes on after an error."""

    def __init__(self, namespace: dict[str, Any], compiler_flags: int) -> None:
        self.namespace = namespace
        self.compiler_flags = compiler_flags
        self.defined_at: dict[str, int] = {}  # for each name, the place of the statement that has defined it last

    def run(self, statements: Sequence[Statement]) -> None:
        """Run statements in order, and then repeat those that failed, since students run cells in any order.

        If a whole round brings no progress, raise its first error. A statement that is only a guess may fail.
        """
        waiting = statements
        while waiting:
            failures = self._try_each(waiting)
            to_repeat = [statement for statement, _ in failures if self._is_still_needed(statement)]
            has_progressed = len(to_repeat) < len(waiting)
            if not has_progressed:
                if errors := [error for statement, error in failures if not statement.is_guess]:
                    raise errors[0]
                return
            waiting = to_repeat

    def _try_each(self, statements: Sequence[Statement]) -> list[tuple[Statement, BaseException]]:
        """Run each statement once, and return those that failed, with their errors."""
        failures = []
        for statement in statements:
            error = self._try(statement)
            if error is not None:
                failures.append((statement, error))
        return failures

    def _try(self, statement: Statement) -> BaseException | None:
        """Run a statement, and return its error if it fails."""
        before = {name: self.namespace.get(name, _UNDEFINED) for name in statement.binds}
        try:
            module = ast.Module([statement.node], [])
            code = compile(module, file_name_of(statement.cell), "exec", self.compiler_flags, dont_inherit=True)
            exec(code, self.namespace)  # noqa: S102  this is what the process is for
        except (Exception, SystemExit, GeneratorExit) as error:
            # A block may have defined some of its names before it failed.
            changed = [name for name, value in before.items() if self.namespace.get(name, _UNDEFINED) is not value]
            self.defined_at |= dict.fromkeys(changed, statement.place)
            return error
        self.defined_at |= dict.fromkeys(statement.binds, statement.place)
        return None

    def _is_still_needed(self, failed: Statement) -> bool:
        """Return whether a failed statement should define a name that neither it nor a later statement has defined."""
        never = -1  # a place before the first statement
        return any(self.defined_at.get(name, never) < failed.place for name in failed.binds - {UNKNOWN_NAMES})
