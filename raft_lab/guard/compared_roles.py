"""Refuse a handler that compares its role with text or with a class, as in `self.role is Leader`.

Such a test is never true. A role notices `==` by itself, but Python does not tell it about `is`, or about a lookup in
a set. So this reads the source. It follows the server and its role through variables and into helpers, and leaves
everything else alone: a message of one's own may well have a field `role` that is text.
"""

import ast
import functools
import inspect
import linecache
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise
from types import FunctionType, ModuleType
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.guard.explaining import place_in
from raft_lab.guard.reading import UNKNOWN, statements_in
from raft_lab.guard.student_code import StudentCode, outside_values
from raft_lab.raft.state import ROLES, how_to_test_for, role_meant_by

_COLLECTIONS = (tuple, list, set, frozenset, dict)


@dataclass(frozen=True)
class _Call:
    """A function, with the parameters in which it gets the server, and those in which it gets the server's role."""

    function: Any  # a `FunctionType`, which the type checker would take for a method
    servers: frozenset[str]
    roles: frozenset[str]


@functools.lru_cache(maxsize=256)  # each step asks
def refuse_compared_roles(cls: type, code: StudentCode) -> None:
    """Raise a `HandlerError` if the source of a class of servers compares the role with text or with a class."""
    own_functions = code.functions
    members = [member for base in cls.__mro__ for member in vars(base).values()]
    methods = [member.fget if isinstance(member, property) else member for member in members]
    waiting = [
        _Call(method, frozenset(_parameters(method)[:1]), frozenset())
        for method in methods
        if isinstance(method, FunctionType) and method in own_functions
    ]
    seen = set(waiting)
    while waiting:
        body = _Body(cls, waiting.pop(0))
        body.refuse_comparisons()
        new_calls = [call for call in body.calls() if call.function in own_functions and call not in seen]
        seen.update(new_calls)
        waiting += new_calls


def _parameters(function: FunctionType) -> tuple[str, ...]:
    return function.__code__.co_varnames[: function.__code__.co_argcount]


class _Body:
    """The source of one function, and what its names stand for."""

    def __init__(self, cls: type, call: _Call) -> None:
        self._cls = cls
        self._code = call.function.__code__
        self._outside = outside_values(call.function)
        self._nodes = list(self._read_nodes())
        self._assigned: dict[str, list[ast.expr | None]] = {}
        self._note_assignments()
        self._servers = call.servers - self._assigned.keys()
        self._roles = call.roles - self._assigned.keys()

    def _read_nodes(self) -> Iterator[ast.AST]:
        statements = statements_in("".join(linecache.getlines(self._code.co_filename)))
        lines = (line for _, _, line in self._code.co_lines() if line in statements)
        functions = (statement.function for line in lines for statement in statements[line])
        if definition := next((function for function in functions if function.name == self._code.co_name), None):
            for statement in definition.body:
                yield from ast.walk(statement)

    def _note_assignments(self) -> None:
        """Note what each variable is given. None stands for a value that the source does not show."""
        values: dict[ast.AST, ast.expr | None] = {}
        for node in self._nodes:  # a statement comes before its parts
            match node:
                case ast.Assign([ast.Tuple(targets)], ast.Tuple(items)) if len(targets) == len(items):
                    values |= dict(zip(targets, items, strict=True))
                case ast.Assign([target], value) | ast.AnnAssign(target, _, value) | ast.NamedExpr(target, value):
                    values[target] = value
                case ast.Name(name, ast.Store()) | ast.arg(name):
                    self._assigned.setdefault(name, []).append(values.get(node))

    def _meaning_of(self, node: ast.expr) -> ast.expr:
        """Return the expression behind a variable that gets only one value. Return other expressions as they are."""
        if isinstance(node, ast.NamedExpr):
            return node.value
        if isinstance(node, ast.Name) and node.id not in self._code.co_varnames[: self._code.co_argcount]:
            match self._assigned.get(node.id):
                case [ast.expr() as value]:
                    return value
        return node

    def _is_server(self, node: ast.expr) -> bool:
        return isinstance(node, ast.Name) and node.id in self._servers

    def _is_role(self, node: ast.expr) -> bool:
        match self._meaning_of(node):
            case ast.Attribute(owner, "role"):
                return self._is_server(owner)
            case ast.Name(name):
                return name in self._roles
        return False

    def _value_of(self, node: ast.expr) -> Any:
        """Return a constant, a global value, an attribute of the class or of a module, or `UNKNOWN`."""
        match node:
            case ast.Constant(value):
                return value
            case ast.Name(name) if name not in self._assigned:
                return self._outside.get(name, UNKNOWN)
            case ast.Attribute(owner, name):
                known = self._cls if self._is_server(owner) else self._value_of(owner)
                if isinstance(known, type | ModuleType):
                    return inspect.getattr_static(known, name, UNKNOWN)
        return UNKNOWN

    def _items_of(self, node: ast.expr) -> list[Any]:
        """Return what `in` looks at."""
        match self._meaning_of(node):
            case ast.Tuple(items) | ast.List(items) | ast.Set(items) | ast.Dict(items):
                return [self._value_of(item) for item in items if item]
            case ast.Call(ast.Name("set" | "frozenset"), [ast.Tuple(items) | ast.List(items) | ast.Set(items)]):
                return [self._value_of(item) for item in items]
            case other:
                value = self._value_of(other)
                return list(value) if type(value) in _COLLECTIONS else []

    def _compared_with_role(self, node: ast.AST) -> Iterator[Any]:
        match node:
            case ast.Compare(first, signs, others):
                for sign, (left, right) in zip(signs, pairwise([first, *others]), strict=True):
                    if self._is_role(left) and isinstance(sign, ast.In | ast.NotIn):
                        yield from self._items_of(right)
                    elif self._is_role(left):
                        yield self._value_of(self._meaning_of(right))
                    elif self._is_role(right):
                        yield self._value_of(self._meaning_of(left))
            case ast.Match(subject, cases) if self._is_role(subject):
                for case in cases:  # `case Leader:` fits everything, and only assigns to that name
                    if isinstance(case.pattern, ast.MatchAs) and case.pattern.pattern is None:
                        yield from (role for role in ROLES if role.__name__ == case.pattern.name)

    def refuse_comparisons(self) -> None:
        """Raise a `HandlerError` for a comparison of the role with text or with a class."""
        for node in self._nodes:
            wrong = [other for other in self._compared_with_role(node) if isinstance(other, str | type)]
            if wrong:
                meant = sorted(filter(None, map(role_meant_by, wrong)), key=lambda role: role.__name__)
                place = place_in(self._code, getattr(node, "lineno", None))
                raise HandlerError(
                    f"{self._cls.__name__} compares its role with text or a class, which a role never equals{place}. "
                    f"{how_to_test_for('self.role', *meant)}"
                )

    def calls(self) -> Iterator[_Call]:
        """Yield the calls that pass on the server or its role."""
        for node in self._nodes:
            if not (isinstance(node, ast.Call) and isinstance(function := self._value_of(node.func), FunctionType)):
                continue
            arguments = list(node.args)
            if isinstance(node.func, ast.Attribute) and self._is_server(node.func.value):
                arguments.insert(0, node.func.value)
            if not any(isinstance(argument, ast.Starred) for argument in arguments):
                passed = dict(zip(_parameters(function), arguments, strict=False))
                passed |= {keyword.arg: keyword.value for keyword in node.keywords if keyword.arg}
                servers = frozenset(name for name, argument in passed.items() if self._is_server(argument))
                roles = frozenset(name for name, argument in passed.items() if self._is_role(argument))
                yield _Call(function, servers, roles)
