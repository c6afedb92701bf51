"""Find the syntax of a running function."""

import ast
import dis
import functools
import linecache
import re
import warnings
from dataclasses import dataclass, field
from types import CodeType

from raft_lab.guard.reading import statements_in
from raft_lab.guard.student_code import nested_code
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft.election import Election
from raft_lab.raft.server import Server

_LAYERS = frozenset({"Layers", *(cls.__name__ for cls in Server.__mro__ if issubclass(cls, Election))})
"""The classes around Figure 2's handlers. The first is the course's, which lies only around a student's."""


@dataclass(eq=False)
class Function:
    """A function as it was written.

    Attributes:
        code: what runs.
        node: its syntax, or None if Python does not have the source of just this code.
        lines: all lines of its cell or file.
        statements: for each number of a line, the statement that the line belongs to.
    """

    code: CodeType
    node: ast.FunctionDef | None = None
    lines: list[str] = field(default_factory=list)
    statements: dict[int, ast.stmt] = field(default_factory=dict)

    @property
    def name(self) -> str:
        """Its name, without that of its class."""
        return self.code.co_name

    @property
    def is_students(self) -> bool:
        """Whether it comes from a cell, or from a user's file."""
        return is_students_file(self.code.co_filename)

    @property
    def is_in_a_layer(self) -> bool:
        """Whether it is a method of one of the engine's layers."""
        return self.code.co_qualname.partition(".")[0] in _LAYERS and not self.is_students

    def text(self, number: int) -> str:
        """Return a line with its indentation, or '' if the source is missing."""
        return self.lines[number - 1].rstrip() if 0 < number <= len(self.lines) else ""


def function_of(code: CodeType) -> Function:
    """Return the syntax of some code. If its file has been edited since, that is as if it had none."""
    return _function_of(code, code.co_filename)  # equal code may come from two cells


@functools.lru_cache(maxsize=1024)
def _function_of(code: CodeType, file: str) -> Function:
    lines = linecache.getlines(file)
    source = "".join(lines)
    if is_students_file(file) and _instructions(code) not in _functions_in(source):
        return Function(code)
    own = {
        number: statement
        for number, statements in statements_in(source).items()
        for statement in reversed(statements)  # of `if done: return`, the line belongs to the `if`
        if statement.function.name == code.co_name
        and next(iter(statement.function.decorator_list), statement.function).lineno == code.co_firstlineno
        and not isinstance(statement.node, ast.Global | ast.Nonlocal)  # Python never reports these
    }
    if not own:
        return Function(code)
    node = next(iter(own.values())).function
    return Function(code, node, lines, {number: _what_runs(each.node, lines) for number, each in own.items()})


def _what_runs(node: ast.stmt, lines: list[str]) -> ast.stmt:
    """Python reports the line `case 1: x = y` whether or not the case fits, so its statement is not followed."""
    is_uncertain = re.match(r"\s*(case|except)\b", lines[node.lineno - 1].encode()[: node.col_offset].decode())
    return ast.copy_location(ast.Pass(), node) if is_uncertain else node


@functools.lru_cache(maxsize=16)
def _functions_in(source: str) -> list[object]:
    try:
        with warnings.catch_warnings(action="ignore"):  # Python has already shown them
            module = compile(source, "", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)
    except (SyntaxError, ValueError, RecursionError):
        return []
    return [_instructions(code) for code in nested_code(module, "").values()]


def _instructions(code: CodeType) -> object:
    """Return what a function does, apart from what depends on the code that was compiled together with it."""
    return [
        (each.line_number, each.opname, None if each.jump_target or isinstance(each.argval, CodeType) else each.argval)
        for each in dis.get_instructions(code)
        if each.opname not in ("PUSH_NULL", "EXTENDED_ARG")
    ]


def last_line_of(statement: ast.stmt) -> int:
    """Return the last line of a statement, without the blocks inside it."""
    parts = (part for part in ast.iter_child_nodes(statement) if isinstance(part, ast.expr))
    has_blocks = hasattr(statement, "body") or hasattr(statement, "cases")
    return max([statement.lineno, *(part.end_lineno or 0 for part in (parts if has_blocks else [statement]))])
