"""Read a student's running line: its syntax, and the values of its parts. This runs none of the student's code."""

import ast
import functools
import inspect
import itertools
import linecache
import operator
import warnings
from collections.abc import Iterator
from contextlib import suppress
from types import (
    BuiltinFunctionType,
    FrameType,
    FunctionType,
    MemberDescriptorType,
    MethodType,
    ModuleType,
    TracebackType,
)
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.raft.log import Log
from raft_lab.raft.membership import Configuration

UNKNOWN: Any = object()  # the value of something that only the student's code could compute

_PURE_FUNCTIONS = (len, set, frozenset, list, tuple, str, int, min, max, abs, type)
_WITH_PURE_METHODS = (Log, Configuration, frozenset)
_PLAIN_MEMBERS = (type(None), FunctionType, MemberDescriptorType)
_COLLECTIONS = (tuple, list, set, frozenset, dict)
_OPERATORS: dict[type, Any] = {ast.Add: operator.add, ast.Sub: operator.sub}
_LITERALS: dict[type, type] = {ast.Tuple: tuple, ast.List: list, ast.Set: set}
_POSITIONS = ("lineno", "end_lineno", "col_offset", "end_col_offset")  # in the order of `co_positions`
_NOUNS: dict[type, str] = {int: "number", float: "number", str: "text", bytes: "bytes"}
_MAX_CHARS = 70  # of code or a value in a sentence


class Statement(NamedTuple):
    """A statement in a student's function.

    Attributes:
        node: its syntax.
        function: the function that contains it.
        previous: the statement before it in the same block, or None.
        following: the one after it, or None.
    """

    node: ast.stmt
    function: ast.FunctionDef
    previous: ast.stmt | None
    following: ast.stmt | None

    def expressions(self) -> Iterator[ast.AST]:
        """Yield all parts of the statement, but not those of the blocks inside it."""
        for part in ast.iter_child_nodes(self.node):
            if isinstance(part, ast.expr):
                yield from ast.walk(part)


class Line:
    """The line that a frame of a student's code is running.

    Attributes:
        frame: the frame.
        number: the line's number.
        text: its code, or '' if Python does not have the source.
        statements: the statements that it is a part of, without those whose blocks contain it.
    """

    def __init__(self, frame: FrameType, number: int) -> None:
        self.frame = frame
        self.number = number
        self.text = linecache.getline(frame.f_code.co_filename, number)
        self.statements = statements_in("".join(linecache.getlines(frame.f_code.co_filename))).get(number, [])

    @property
    def variables(self) -> dict[str, Any]:
        """The local variables, without those that Python uses for a comprehension."""
        return {name: value for name, value in self.frame.f_locals.items() if name.isidentifier()}

    @property
    def can_yield(self) -> bool:
        """Whether the line is in a generator function."""
        code = self.frame.f_code
        return bool(code.co_flags & inspect.CO_GENERATOR) and code.co_name.isidentifier()

    def text_between(self, one: ast.expr, other: ast.expr) -> str:
        """Return the code between two expressions. Unlike their syntax, it shows the student's brackets."""
        lines = linecache.getlines(self.frame.f_code.co_filename)[(one.end_lineno or 1) - 1 : other.lineno]
        encoded = [text.encode() for text in lines]  # the columns count bytes
        encoded[-1] = encoded[-1][: other.col_offset]
        return b"".join(encoded)[one.end_col_offset :].decode()

    def part_that_failed(self, place: TracebackType) -> ast.AST | None:
        """Return the expression or statement that was running at an entry of a traceback, or None."""
        positions = itertools.islice(self.frame.f_code.co_positions(), place.tb_lasti // 2, None)
        span = next(positions, None)
        for statement in self.statements:
            for node in (*statement.expressions(), statement.node):
                if span == tuple(getattr(node, name, None) for name in _POSITIONS):
                    return node
        return None

    def value_of(self, node: ast.AST) -> Any:
        """Return the value of an expression, or `UNKNOWN`."""
        with suppress(Exception):  # the expression itself may be what fails
            return self._evaluated(node)
        return UNKNOWN

    def _evaluated(self, node: ast.AST) -> Any:
        match node:
            case ast.Constant(value):
                return value
            case ast.Name(name) if name not in self._names_bound_inside():
                return self._variable(name)
            case ast.Attribute(owner, name):
                return attribute_of(self._evaluated(owner), name)
            case ast.Tuple(items) | ast.List(items) | ast.Set(items):
                return _LITERALS[type(node)](map(self._plain_value, items))
            case ast.Dict([]):
                return {}
            case ast.UnaryOp(ast.USub(), number):
                return -self._plain_value(number)
            case ast.Slice(start, stop, None):
                return slice(*(part and self._plain_value(part) for part in (start, stop)))
            case ast.Subscript(items, index) if type(known := self._evaluated(items)) in _COLLECTIONS:
                return known[self._plain_value(index)]
            case ast.BinOp(left, sign, right) if type(sign) in _OPERATORS:
                return _OPERATORS[type(sign)](self._plain_value(left), self._plain_value(right))
            case ast.Call(called, arguments, []) if _is_pure(function := self._evaluated(called)):
                return function(*map(self._plain_value, arguments))
        return UNKNOWN

    def _plain_value(self, node: ast.AST) -> Any:
        """Return a value that is safe to compute with. An iterator is not, because reading it would use it up."""
        value = self._evaluated(node)
        if value is UNKNOWN or isinstance(value, Iterator | range) or not is_plain(value):
            raise LookupError
        return value

    def _variable(self, name: str) -> Any:
        frame = self.frame
        if name in frame.f_locals or any(name in _local_names(each.function) for each in self.statements):
            return frame.f_locals.get(name, UNKNOWN)
        return frame.f_globals.get(name, frame.f_builtins.get(name, UNKNOWN))

    def _names_bound_inside(self) -> set[str]:
        """Return the variables of the line's comprehensions and lambdas, unless this frame runs one of them."""
        if not self.frame.f_code.co_name.isidentifier():
            return set()
        parts = [part for statement in self.statements for part in statement.expressions()]
        stored = {part.id for part in parts if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store)}
        has_own_scope = any(isinstance(part, ast.comprehension | ast.NamedExpr) for part in parts)
        return {part.arg for part in parts if isinstance(part, ast.arg)} | (stored if has_own_scope else set())


@functools.lru_cache(maxsize=64)
def _local_names(function: ast.FunctionDef) -> set[str]:
    parts = list(ast.walk(function))
    stored = {part.id for part in parts if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store)}
    return stored | {part.arg for part in parts if isinstance(part, ast.arg)}


def attribute_of(owner: Any, name: str) -> Any:
    """Return an attribute, or `UNKNOWN` if it is missing, or if reading it might run the student's code."""
    kind = type(owner)
    if not isinstance(member_of(kind, "__getattribute__"), FunctionType) and member_of(kind, "__getattr__") is None:
        member = member_of(kind, name)
        if not issubclass(kind, type) and type(member) in _PLAIN_MEMBERS:  # the usual case, which must be quick
            return UNKNOWN if owner is UNKNOWN else getattr(owner, name, UNKNOWN)
    found = inspect.getattr_static(owner, name, UNKNOWN)
    if owner is UNKNOWN or found is UNKNOWN:
        return UNKNOWN
    if isinstance(found, property):
        is_safe = is_ours(found.fget)
    else:
        is_safe = not hasattr(type(found), "__get__") or type(found).__module__ in ("builtins", "collections")
    if not is_safe or isinstance(inspect.getattr_static(type(owner), "__getattribute__"), FunctionType):
        return UNKNOWN
    return getattr(owner, name, UNKNOWN)


def member_of(kind: type, name: str) -> Any:
    """Return what a class or one of its bases defines under a name, or None."""
    for base in kind.__mro__:
        if name in base.__dict__:
            return base.__dict__[name]
    return None


def attributes_of(owner: Any) -> list[str]:
    """Return the public names of an object."""
    names = dir(owner) if isinstance(owner, type | ModuleType) else object.__dir__(owner)
    return [name for name in names if not name.startswith("_")]


def is_plain(value: Any) -> bool:
    """Return whether a value is of Python's own classes or of ours, so that using it runs no student's code."""
    if type(value) in _COLLECTIONS:
        return all(map(is_plain, (*value, *value.values()) if type(value) is dict else value))
    return type(value).__module__ == "builtins" or is_ours(type(value))


def is_method(value: Any) -> bool:
    """Return whether a value is a method of some object, which would have to be called."""
    is_built_in = isinstance(value, BuiltinFunctionType) and not isinstance(value.__self__, ModuleType)
    return is_built_in or isinstance(value, MethodType)


def _is_pure(function: Any) -> bool:
    is_built_in = any(function is pure for pure in _PURE_FUNCTIONS)
    return is_built_in or (is_method(function) and type(function.__self__) in _WITH_PURE_METHODS)


def quoted(node: ast.AST) -> str:
    """Return code between backticks, for a sentence. Of a block, this is the first line."""
    code = ast.unparse(node).partition("\n")[0].replace("`", "'")
    return f"`{code}`" if len(code) <= _MAX_CHARS else f"`{code[:_MAX_CHARS]}…`"


def in_words(value: Any) -> str:
    """Say what a value is, as in "the number 3" or "an Entry"."""
    if value is None or isinstance(value, bool):
        return str(value)
    if type(value) in _NOUNS:
        return f"the {_NOUNS[type(value)]} {value!r:.{_MAX_CHARS}}"
    if isinstance(value, type):
        return f"the class {value.__name__} itself"
    if isinstance(value, FunctionType | BuiltinFunctionType | MethodType):
        return "a method" if is_method(value) else "a function"
    return with_article("set" if isinstance(value, frozenset) else type(value).__name__)


def with_article(noun: str) -> str:
    """Return "a Log" or "an Entry"."""
    return f"an {noun}" if noun[0].lower() in "aeiou" else f"a {noun}"


@functools.lru_cache(maxsize=16)
def statements_in(source: str) -> dict[int, list[Statement]]:
    """Return the statements inside the functions of a cell or file, by the number of each of their own lines."""
    try:
        with warnings.catch_warnings(action="ignore"):  # Python has already shown them
            tree = ast.parse(source)
    except (SyntaxError, ValueError, RecursionError):
        return {}
    by_line: dict[int, list[Statement]] = {}
    for function in ast.walk(tree):
        for statement in _statements_of(function, function) if isinstance(function, ast.FunctionDef) else ():
            ends = [getattr(part, "end_lineno", 0) for part in statement.expressions()]
            for number in range(statement.node.lineno, max([statement.node.lineno, *ends]) + 1):
                by_line.setdefault(number, []).append(statement)
    return by_line


def _statements_of(parent: ast.AST, function: ast.FunctionDef) -> Iterator[Statement]:
    for block in blocks_of(parent):
        for previous, node, following in zip([None, *block], block, [*block[1:], None], strict=False):
            yield Statement(node, function, previous, following)
            if not isinstance(node, ast.FunctionDef | ast.ClassDef):
                yield from _statements_of(node, function)


def blocks_of(node: ast.AST) -> list[list[ast.stmt]]:
    """Return the indented blocks of a statement, such as both branches of an `if`."""
    owners = [node, *getattr(node, "handlers", ()), *getattr(node, "cases", ())]
    blocks = (getattr(owner, name, None) for owner in owners for name in ("body", "orelse", "finalbody"))
    return [block for block in blocks if block]
