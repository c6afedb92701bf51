"""Refuse a handler that compares its role with text or with a class, as in `self.role is Leader`.

Such a test is never true. A role notices `==` by itself, but Python does not tell it about `is`, or about a lookup in
a set. So this reads the source, and works out the *meanings* of each expression: the values that it may have. The
server, its role and constants are followed through variables and into helpers. Everything else is `UNKNOWN`, and is
left alone: a message of one's own may well have a field `role` that is text.
"""

import ast
import functools
import inspect
import linecache
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import Enum, auto
from itertools import chain, pairwise
from types import CodeType, FunctionType, ModuleType, UnionType
from typing import Any, get_args

from raft_lab.base.errors import HandlerError
from raft_lab.guard.explaining import place_in
from raft_lab.guard.originals import code_of
from raft_lab.guard.reading import UNKNOWN, statements_in
from raft_lab.guard.student_code import StudentCode, enclosing_variables, functions_in, outside_values
from raft_lab.raft.state import ROLES, Role, how_to_test_for, role_meant_by


class _Own(Enum):
    """The meanings that are no constants."""

    SERVER = auto()
    ROLE = auto()
    MADE_FROM_ROLE = auto()  # `type(role)` or `str(role)`. Neither equals the role's name.


type _Meanings = frozenset[Any]  # a collection is one meaning: the frozenset of its items

_UNKNOWN: _Meanings = frozenset([UNKNOWN])
_COLLECTIONS = (tuple, list, set, frozenset, dict)
_CONSTANTS = (str, type, Enum, ModuleType, FunctionType, staticmethod, classmethod, type(None))


@dataclass(frozen=True)
class _Call:
    """A function, with the meanings of the arguments that it gets."""

    function: Any  # a `FunctionType`, which the type checker would take for a method
    arguments: tuple[tuple[str, _Meanings], ...]


@functools.lru_cache(maxsize=256)  # each step asks
def refuse_compared_roles(cls: type, code: StudentCode) -> None:
    """Raise a `HandlerError` if the source of a class of servers compares the role with text or with a class."""
    waiting = [
        _Call(function, ((_parameters(function)[0], frozenset([_Own.SERVER])),))
        for function in _methods_of(cls)
        if function in code.functions and _parameters(function)
    ]
    seen = set(waiting)
    while waiting:
        body = _Body(cls, waiting.pop(0))
        body.refuse_comparisons()
        new_calls = [call for call in body.calls() if call.function in code.functions and call not in seen]
        seen.update(new_calls)
        waiting += new_calls


def _parameters(function: FunctionType) -> tuple[str, ...]:
    return function.__code__.co_varnames[: function.__code__.co_argcount]


def _methods_of(cls: type) -> Iterator[FunctionType]:
    """Yield the functions that get the server first, also those that a decorator has wrapped."""
    for base in cls.__mro__:
        for name, member in vars(base).items():
            if isinstance(member, (staticmethod, classmethod, *_COLLECTIONS)):
                continue
            for function in functions_in(member):
                yield function
                enclosed = (one for one in enclosing_variables(function).values() if isinstance(one, FunctionType))
                yield from (one for one in enclosed if one.__qualname__ == f"{base.__qualname__}.{name}")


def _meaning(value: object) -> Any:
    """Return what matters about a value that exists outside the function."""
    if isinstance(value, UnionType):
        value = get_args(value)
    if isinstance(value, _COLLECTIONS):
        return frozenset(item for item in value if isinstance(item, str | type | Enum))
    return value if isinstance(value, _CONSTANTS) else UNKNOWN


def _items_in(meanings: Iterable[Any]) -> _Meanings:
    """Return these meanings, with the items of each collection in its place."""
    return frozenset(chain.from_iterable(one if isinstance(one, frozenset) else [one] for one in meanings))


def _role_in(meaning: object) -> type[Role] | None:
    return role_meant_by(meaning.name if isinstance(meaning, Enum) and not isinstance(meaning, _Own) else meaning)


def _nodes_of(code: CodeType) -> list[ast.AST]:
    """Return all nodes in a function's body. A statement comes before its parts."""
    statements = statements_in("".join(linecache.getlines(code.co_filename)))
    lines = (line for _, _, line in code.co_lines() if line in statements)
    functions = (statement.function for line in lines for statement in statements[line])
    definition = next((function for function in functions if function.name == code.co_name), None)
    return [node for statement in definition.body for node in ast.walk(statement)] if definition else []


class _Names:
    """What the expressions in one function stand for. A variable has all the values that it is given anywhere."""

    def __init__(self, cls: type, call: _Call, nodes: list[ast.AST]) -> None:
        self._cls = cls
        self._outside = outside_values(call.function)
        self._given: defaultdict[str, list[ast.expr | _Meanings]] = defaultdict(list)
        self._known: dict[str, _Meanings] = {}
        arguments = dict(call.arguments)
        usual, rest, keywords = inspect.getargs(call.function.__code__)
        for name in filter(None, (*usual, rest, keywords)):
            self._given[name].append(arguments.get(name, _UNKNOWN))
        self._note_assignments(nodes)
        for node in nodes:
            match node:  # a helper that asks for an argument's class may take roles and names alike
                case ast.Call(ast.Name("isinstance"), [ast.Name(name), _]) if _Own.ROLE in arguments.get(name, ()):
                    self._given[name].append(_UNKNOWN)

    def _note_assignments(self, nodes: list[ast.AST]) -> None:
        values: dict[ast.AST, ast.expr] = {}
        for node in nodes:
            match node:
                case ast.Assign([ast.Tuple(targets)], ast.Tuple(items)) if len(targets) == len(items):
                    values |= dict(zip(targets, items, strict=True))
                case ast.Assign(targets, value):
                    values |= dict.fromkeys(targets, value)
                case ast.AnnAssign(target, _, ast.expr() as value) | ast.NamedExpr(target, value):
                    values[target] = value
                case ast.For(target, value) | ast.comprehension(target, value):
                    values[target] = ast.Starred(value)
                case ast.ImportFrom(str(module), aliases):
                    for alias in aliases:
                        imported = getattr(sys.modules.get(module), alias.name, UNKNOWN)
                        self._given[alias.asname or alias.name].append(frozenset([_meaning(imported)]))
                case ast.Name(name, ast.Store()) | ast.arg(name) | ast.MatchAs(name=str(name)):
                    self._given[name].append(values.get(node, _UNKNOWN))

    def meanings_of(self, node: ast.expr) -> _Meanings:
        """Return the values that an expression may have."""
        match node:
            case ast.Constant(value):
                return frozenset([_meaning(value)])
            case ast.Name(name):
                return self._of_variable(name)
            case ast.NamedExpr(_, value):
                return self.meanings_of(value)
            case ast.Attribute(owner, name) | ast.Call(ast.Name("getattr"), [owner, ast.Constant(str(name)), *_]):
                return frozenset(self._of_attribute(one, name) for one in self.meanings_of(owner))
            case ast.Starred(value):
                return _items_in(one if isinstance(one, frozenset) else UNKNOWN for one in self.meanings_of(value))
            case ast.BoolOp(_, values):
                return frozenset(chain.from_iterable(map(self.meanings_of, values)))
            case ast.Call(ast.Name("type" | "str"), [value]) if self.meanings_of(value) == {_Own.ROLE}:
                return frozenset([_Own.MADE_FROM_ROLE])
        return self._of_collection(node)

    def _of_collection(self, node: ast.expr) -> _Meanings:
        match node:
            case ast.Tuple(items) | ast.List(items) | ast.Set(items) | ast.Dict(items):
                return self.collection_of(filter(None, items))
            case ast.BinOp(left, ast.BitOr(), right):
                return self.collection_of([left, right])
            case ast.Call(ast.Name("set" | "frozenset" | "tuple" | "list"), [value]):
                return self.collection_of([ast.Starred(value)])
        return _UNKNOWN

    def collection_of(self, items: Iterable[ast.expr]) -> _Meanings:
        """Return the one meaning of a collection with these items."""
        return frozenset([_items_in(chain.from_iterable(map(self.meanings_of, items)))])

    def _of_variable(self, name: str) -> _Meanings:
        if name not in self._given:
            return frozenset([_meaning(self._outside.get(name, UNKNOWN))])
        if name not in self._known:
            self._known[name] = _UNKNOWN  # for `role = type(role)`
            each = (self.meanings_of(one) if isinstance(one, ast.expr) else one for one in self._given[name])
            self._known[name] = frozenset(chain.from_iterable(each)) - {None}
        return self._known[name]

    def _of_attribute(self, owner: object, name: str) -> Any:
        if owner is _Own.SERVER and name == "role":
            return _Own.ROLE
        if owner is _Own.ROLE and name == "__class__":
            return _Own.MADE_FROM_ROLE
        if isinstance(owner, type) and issubclass(owner, Enum):
            return owner.__members__.get(name, UNKNOWN)
        known = self._cls if owner is _Own.SERVER else owner
        if isinstance(known, type | ModuleType):
            return _meaning(inspect.getattr_static(known, name, UNKNOWN))
        return UNKNOWN


class _Body:
    """The source of one function, as one call runs it."""

    def __init__(self, cls: type, call: _Call) -> None:
        self._cls = cls
        self._code = code_of(call.function)
        self._nodes = _nodes_of(self._code)
        self._names = _Names(cls, call, self._nodes)

    def refuse_comparisons(self) -> None:
        """Raise a `HandlerError` for a comparison of the role with text or with a class."""
        for node in self._nodes:
            if wrong := list(self._wrongly_compared_in(node)):
                meant = sorted(set(filter(None, map(_role_in, wrong))), key=lambda role: role.__name__)
                place = place_in(self._code, getattr(node, "lineno", None))
                raise HandlerError(
                    f"{self._cls.__name__} compares its role with text or a class, which a role never equals{place}. "
                    f"{how_to_test_for('self.role', *meant)}"
                )

    def _wrongly_compared_in(self, node: ast.AST) -> Iterator[Any]:
        match node:
            case ast.Compare(first, signs, others):
                for sign, (left, right) in zip(signs, pairwise([first, *others]), strict=True):
                    if isinstance(sign, ast.In | ast.NotIn):
                        yield from self._never_equal(left, self._names.collection_of([ast.Starred(right)]))
                    else:
                        yield from self._never_equal(left, self._names.meanings_of(right))
                        yield from self._never_equal(right, self._names.meanings_of(left))
            case ast.Call(ast.Attribute(table, "get"), [key, *_]):
                yield from self._never_equal(key, self._names.collection_of([ast.Starred(table)]))
            case ast.Match(subject, cases) if self._names.meanings_of(subject) == {_Own.ROLE}:
                for case in cases:  # `case Leader:` fits everything, and only assigns to that name
                    if isinstance(case.pattern, ast.MatchAs) and case.pattern.pattern is None:
                        yield from (role for role in ROLES if role.__name__ == case.pattern.name)

    def _never_equal(self, node: ast.expr, others: _Meanings) -> list[Any]:
        """If an expression is surely the role, return the names and classes of roles among the other side's values."""
        meanings = self._names.meanings_of(node)
        items = () if UNKNOWN in others else _items_in(others)
        if meanings == {_Own.MADE_FROM_ROLE}:
            return [item for item in items if isinstance(item, str) and _role_in(item)]
        if meanings != {_Own.ROLE}:
            return []
        is_spelled_out = isinstance(node, ast.Attribute)  # then `self.role == "boss"` is no accident of a helper
        return [item for item in items if _role_in(item) or (is_spelled_out and isinstance(item, str | type) and item)]

    def calls(self) -> Iterator[_Call]:
        """Yield the calls that pass on the server or its role."""
        for node in self._nodes:
            if isinstance(node, ast.Call) and not any(isinstance(argument, ast.Starred) for argument in node.args):
                for callee in self._names.meanings_of(node.func):
                    for function in functions_in(callee):
                        passed = self._arguments(node, callee, function)
                        if any(meanings & {_Own.SERVER, _Own.ROLE} for meanings in passed.values()):
                            yield _Call(function, tuple(passed.items()))

    def _arguments(self, node: ast.Call, callee: object, function: FunctionType) -> dict[str, _Meanings]:
        """Return the meanings of a call's arguments, by the names of their parameters."""
        names, parameters = self._names, _parameters(function)
        if isinstance(callee, classmethod):
            parameters = parameters[1:]
        arguments = list(node.args)
        is_bound = isinstance(node.func, ast.Attribute) and names.meanings_of(node.func.value) == {_Own.SERVER}
        if is_bound and callee is function:
            arguments.insert(0, node.func.value)  # type: ignore[attr-defined]
        passed = dict(zip(parameters, map(names.meanings_of, arguments), strict=False))
        if rest := inspect.getargs(function.__code__).varargs:
            passed[rest] = names.collection_of(arguments[len(parameters) :])
        return passed | {keyword.arg: names.meanings_of(keyword.value) for keyword in node.keywords if keyword.arg}
