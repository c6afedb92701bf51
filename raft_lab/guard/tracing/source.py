"""Find the syntax of a function. Its lines have the numbers that the editor shows."""

import __future__

import ast
import dis
import functools
import inspect
import io
import warnings
from collections.abc import Iterator
from dataclasses import dataclass, field
from types import CodeType
from typing import NamedTuple

from raft_lab.guard.cells import Cell, cells_named
from raft_lab.guard.originals import ORIGINALS
from raft_lab.guard.reading import blocks_of
from raft_lab.guard.student_code import nested_code
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft.election import Election
from raft_lab.raft.server import Server

_LAYERS = frozenset({"Layers", *(cls.__name__ for cls in Server.__mro__ if issubclass(cls, Election))})
"""The classes around Figure 2's handlers. The first is the course's, which lies only around a student's."""
_PLUMBING = ("Core", "Server", "Hosted", "FixedMembers", "Unwritten")  # they only run the handlers


class Case(ast.If):
    """The line `case …:` as a statement. It is like an `if` whose test is the guard, or else a constant."""


class Except(ast.Pass):
    """The line `except …:` as a statement."""


@dataclass(eq=False)
class Function:
    """A function as it was written.

    Attributes:
        code: what runs.
        node: its syntax, or None if Python does not have the source of just this code.
        lines: all lines of its cell or file.
        ancestors: the module, and the classes and other statements around it, from the outside in.
        offset: by how much the numbers of its lines are higher than in its `code` and in tracebacks.
    """

    code: CodeType
    node: ast.FunctionDef | None = None
    lines: list[str] = field(default_factory=list)
    ancestors: tuple[ast.AST, ...] = ()
    offset: int = 0

    @property
    def name(self) -> str:
        """Its name, without that of its class."""
        return self.code.co_name

    @functools.cached_property
    def is_students(self) -> bool:
        """Whether it comes from a cell, or from a user's file."""
        return is_students_file(self.code.co_filename)

    @functools.cached_property
    def is_in_a_layer(self) -> bool:
        """Whether it is a method of one of the engine's layers."""
        return self._our_class in _LAYERS

    @functools.cached_property
    def is_plumbing(self) -> bool:
        """Whether it is a method of one of our classes that only run the handlers. Its lines are never shown."""
        return self._our_class in _PLUMBING

    @functools.cached_property
    def is_a_generator(self) -> bool:
        """Whether it contains `yield`."""
        return bool(self.code.co_flags & inspect.CO_GENERATOR)

    @property
    def is_unwritten(self) -> bool:
        """Whether it stands for a handler that the student has yet to write."""
        return self._our_class == "Unwritten"

    @property
    def _our_class(self) -> str:
        return "" if self.is_students else self.code.co_qualname.partition(".")[0]

    @functools.cached_property
    def headers(self) -> dict[ast.AST, ast.stmt]:
        """A statement for each `case` and each `except`, which are none in Python's syntax."""
        owners = _statements_in(self.node) if self.node else ()
        parts = (part for owner in owners for part in (*getattr(owner, "cases", ()), *getattr(owner, "handlers", ())))
        return {part: _header_of(part, self.lines) for part in parts}

    @functools.cached_property
    def statements(self) -> dict[int, ast.stmt]:
        """For each number of a line, the statement that it belongs to. Of `if done: return`, that is the `if`."""
        if self.node is None:
            return {}
        docstring = self.node.body[0] if ast.get_docstring(self.node, clean=False) is not None else None
        running = (each for each in _statements_in(self.node) if not isinstance(each, ast.Global | ast.Nonlocal))
        found: dict[int, ast.stmt] = {}
        for statement in (*self.headers.values(), *(each for each in running if each is not docstring)):
            for number in range(statement.lineno, last_line_of(statement) + 1):
                found.setdefault(number, statement)
        return found

    @functools.cached_property
    def openers(self) -> dict[int, ast.stmt]:
        """For the number of each line that has only `else:` or `finally:`, the first statement below it."""
        owners = _statements_in(self.node) if self.node else ()
        blocks = (
            block for owner in owners for name in ("orelse", "finalbody") if (block := getattr(owner, name, None))
        )
        found = {}
        for first, *_ in blocks:
            above = (number for number in range(first.lineno - 1, 0, -1) if self.text(number).lstrip()[:1] not in "#")
            number = next(above, 0)
            if number not in self.statements and self.text(number).lstrip().startswith(("else", "finally")):
                found[number] = first
        return found

    def text(self, number: int) -> str:
        """Return a line with its indentation, or '' if the source is missing."""
        return self.lines[number - 1].rstrip() if 0 < number <= len(self.lines) else ""

    def inner(self, code: CodeType, node: ast.FunctionDef) -> "Function":
        """Return a function that this one defines."""
        known = function_of(code)
        return known if known.node is node else Function(code, node, self.lines, offset=self.offset)


def function_of(code: CodeType) -> Function:
    """Return the syntax of some code, or of its original. If its file has been edited since, it has none."""
    code = ORIGINALS.by_id.get(id(code), code)
    return _function_of(code, code.co_filename, id(code))  # equal code may come from two cells


@functools.lru_cache(maxsize=2048)
def _function_of(code: CodeType, file: str, _identity: int) -> Function:
    for cell in cells_named(file):
        parsed = _parsed(cell, file, code.co_flags & __future__.annotations.compiler_flag)
        place = code.co_name, code.co_firstlineno
        if place in parsed.definitions and _does_the_same(parsed.codes.get(place), code):
            node, ancestors = parsed.definitions[place]
            return Function(code, node, parsed.lines, ancestors, cell.offset)
    return Function(code)


class _Parsed(NamedTuple):
    """The functions of a cell, each by its name and the first line of its code."""

    lines: list[str]
    definitions: dict[tuple[str, int], tuple[ast.FunctionDef, tuple[ast.AST, ...]]]
    codes: dict[tuple[str, int], CodeType]


@functools.lru_cache(maxsize=64)
def _parsed(cell: Cell, file: str, flags: int) -> _Parsed:
    try:
        with warnings.catch_warnings(action="ignore"):  # Python has already shown them
            tree = ast.parse(cell.source)
            module = compile(tree, file, "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT | flags, dont_inherit=True)
    except (SyntaxError, ValueError, RecursionError):
        return _Parsed([], {}, {})
    definitions = {(node.name, first_line_of(node)): (node, around) for node, around in _definitions_in(tree, ())}
    if cell.offset:
        ast.increment_lineno(tree, cell.offset)
    codes = {(code.co_name, code.co_firstlineno): code for code in nested_code(module, "").values()}
    return _Parsed(["\n"] * cell.offset + io.StringIO(cell.source).readlines(), definitions, codes)


def compiled(module: ast.Module, like: CodeType) -> CodeType:
    """Compile a module in the way in which some other code was compiled."""
    flags = ast.PyCF_ALLOW_TOP_LEVEL_AWAIT | (like.co_flags & __future__.annotations.compiler_flag)
    code: CodeType = compile(module, like.co_filename, "exec", flags, dont_inherit=True)
    return code


def _definitions_in(
    node: ast.AST, around: tuple[ast.AST, ...]
) -> Iterator[tuple[ast.FunctionDef, tuple[ast.AST, ...]]]:
    if isinstance(node, ast.FunctionDef):
        yield node, around
    for part in ast.iter_child_nodes(node):
        if isinstance(part, ast.stmt | ast.match_case | ast.ExceptHandler):
            yield from _definitions_in(part, (*around, node))


def _does_the_same(one: CodeType | None, other: CodeType) -> bool:
    return one is not None and (one == other or _instructions(one) == _instructions(other))


def _instructions(code: CodeType) -> object:
    """Return what a function does, apart from what depends on the code that was compiled together with it."""

    def argument(value: object) -> object:
        return _instructions(value) if isinstance(value, CodeType) else (value, type(value))

    steps = (each for each in dis.get_instructions(code) if each.opname not in ("PUSH_NULL", "EXTENDED_ARG"))
    kept = [(each.line_number, each.opname, None if each.jump_target else argument(each.argval)) for each in steps]
    return code.co_varnames, code.co_argcount, code.co_kwonlyargcount, kept


def _statements_in(parent: ast.AST) -> Iterator[ast.stmt]:
    for block in blocks_of(parent):
        for node in block:
            yield node
            if not isinstance(node, ast.FunctionDef | ast.ClassDef):
                yield from _statements_in(node)


def _header_of(part: ast.match_case | ast.ExceptHandler, lines: list[str]) -> ast.stmt:
    if isinstance(part, ast.ExceptHandler):
        header: ast.stmt = ast.copy_location(Except(), part.type or part)
        header.lineno, header.col_offset = part.lineno, part.col_offset
        if part.type is None:
            header.end_lineno, header.end_col_offset = part.lineno, part.col_offset
        return header
    pattern = part.pattern
    header = ast.copy_location(Case(part.guard or ast.copy_location(ast.Constant(True), pattern), part.body), pattern)
    while header.lineno > 1 and not lines[header.lineno - 1].lstrip().startswith("case"):  # it may be in brackets
        header.lineno -= 1
    header.end_lineno, header.end_col_offset = part.body[-1].end_lineno, part.body[-1].end_col_offset
    return header


def first_line_of(node: ast.FunctionDef) -> int:
    """Return the line at which Python lets a function begin, which is that of its first decorator."""
    return min([node.lineno, *(each.lineno for each in node.decorator_list)])


def own_parts(node: ast.AST) -> Iterator[ast.AST]:
    """Yield all parts of a statement, but not those of the blocks inside it."""
    for part in ast.iter_child_nodes(node):
        if not isinstance(part, ast.stmt | ast.match_case | ast.ExceptHandler):
            yield part
            yield from own_parts(part)


def last_line_of(statement: ast.stmt) -> int:
    """Return the last line of a statement, without the blocks inside it."""
    if not (hasattr(statement, "body") or hasattr(statement, "cases")):
        return statement.end_lineno or statement.lineno
    return max([statement.lineno, *(getattr(part, "end_lineno", 0) for part in own_parts(statement))])
