"""Work out the value of each part of a statement while Python runs it.

Python tells a tracer only when a line begins and what a call returns. So this reads ahead through the statement, in
Python's own order. At a call whose result it cannot know, it waits until that call has returned. It runs none of the
student's code, and what it cannot know stays `UNKNOWN`.
"""

import ast
import dataclasses
import functools
import operator
from collections import deque
from collections.abc import Callable, Iterator, MappingView
from enum import Enum
from types import BuiltinFunctionType, FrameType, FunctionType
from typing import Any

from raft_lab.base.authorship import is_ours
from raft_lab.base.values import FrozenMap
from raft_lab.guard.reading import UNKNOWN, attribute_of, member_of
from raft_lab.guard.tracing.fields import shown
from raft_lab.guard.tracing.trace import Origin, Seen, Visit
from raft_lab.guard.work_limit import is_students_file

_OPERATORS: dict[type, Callable[..., Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.FloorDiv: operator.floordiv,
    ast.Mod: operator.mod,
    ast.BitOr: operator.or_,
    ast.BitAnd: operator.and_,
    ast.Eq: operator.eq,
    ast.NotEq: operator.ne,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
    ast.Is: operator.is_,
    ast.IsNot: operator.is_not,
    ast.Not: operator.not_,
    ast.USub: operator.neg,
    ast.In: lambda item, items: item in items,
    ast.NotIn: lambda item, items: item not in items,
}
_PURE_FUNCTIONS = (len, min, max, sum, abs, any, all, sorted, range, bool, int, set, frozenset, list, tuple, isinstance)
_COMPARING_METHODS = ("count", "index", "union", "intersection", "issubset")
_PURE_METHODS = ("get", "keys", "values", "items", *_COMPARING_METHODS)
_LITERALS: dict[type, type] = {ast.Tuple: tuple, ast.List: list, ast.Set: set}
_MAX_ROUNDS = 30  # of a comprehension
_MAX_ITEMS = 1000  # that a function may get

type Lookup = Callable[[Seen, Seen, str], None]
"""Gives a value its path and origin, if it is the part of another one that a text such as ".term" or "[2]" names."""


class _Waits(Exception):
    """The next value is the result of a call that has not returned yet."""


class Evaluation:
    """The values of one visit. `go_on` fills in its `seen` as far as possible.

    Attributes:
        awaited: the call or property that Python runs next or is running, or None.
    """

    def __init__(self, visit: Visit, frame: FrameType, look_up: Lookup, bound: dict[str, Seen] | None = None) -> None:
        self.awaited: ast.expr | None = None
        self._visit = visit
        self._frame = frame
        self._look_up = look_up
        self._bound = bound  # the variables of a comprehension, in which nothing can be waited for
        self._known: dict[ast.AST, Seen] = {}
        self._truths: dict[ast.AST, bool] = {}
        self._is_too_early = False  # a call that cannot be waited for runs first, and may change anything

    def go_on(self) -> None:
        """Read ahead until the statement ends, or needs the result of a call."""
        self.awaited = None
        try:
            for part in _parts_of(self._visit.node):
                self._evaluate(part)
        except _Waits:
            pass

    def take(self, result: Seen) -> None:
        """Go on with the result of the `awaited` call."""
        node = self.awaited
        assert node is not None
        match node:
            case ast.Attribute(owner, name):
                self._look_up(result, self._known[owner], f".{name}")
            case ast.Subscript(owner, key):
                self._look_up(result, self._known[owner], _brackets(self._known[key]))
            case ast.Call(ast.Attribute(owner, "term" | "entry"), [index]) if index in self._known:
                self._look_up(result, self._known[owner], _brackets(self._known[index]))
        if result.origin is None:  # code that is not traced, such as `quorum_min`: take the first input that has one
            inputs = [*getattr(node, "args", ()), getattr(getattr(node, "func", None), "value", None)]
            origins = (self._known[each].origin for each in inputs if each in self._known)
            result.origin = next(filter(None, origins), None)
        self._note(node, result)
        self._is_too_early = False
        self.go_on()

    def known(self, node: ast.AST | None) -> Seen | None:
        """Return the value of a part, if it has been evaluated."""
        return self._known.get(node) if node else None

    def truth_of(self, node: ast.expr) -> bool | None:
        """Return whether a part was true when it was evaluated, or None if that is not known."""
        return self._truths.get(node)

    def _note(self, node: ast.AST, seen: Seen) -> Seen:
        self._known[node], seen.read_in = seen, self._visit
        if node is getattr(self._visit.node, "test", None) and (truth := _computed(bool, seen).value) is not UNKNOWN:
            self._truths[node] = truth
        self._visit.seen.setdefault(node, []).append(seen)
        return seen

    def _evaluate(self, node: ast.expr) -> Seen:
        if node in self._known:
            return self._known[node]
        is_unsure = self._is_too_early and isinstance(node, ast.Name | ast.Attribute | ast.Subscript)
        seen = self._note(node, Seen(UNKNOWN) if is_unsure else self._value_of(node))
        unseen_calls = (each for each in ast.walk(node) if type(each) is ast.Call and each not in self._known)
        self._is_too_early |= seen.value is UNKNOWN and any(unseen_calls)
        return seen

    def _value_of(self, node: ast.expr) -> Seen:
        match node:
            case ast.Constant(value):
                return Seen(value, shown(value), path="constant")
            case ast.Name(name):
                return self._variable(name)
            case ast.Attribute(owner, name):
                return self._attribute(node, self._evaluate(owner), name)
            case ast.Subscript(owner, key):
                return self._item(node, self._evaluate(owner), self._evaluate(key))
            case ast.Call():
                return self._call(node)
            case ast.BoolOp() | ast.IfExp():
                return self._choice(node)
            case ast.Compare(left, [sign], [right]) | ast.BinOp(left, sign, right) if type(sign) in _OPERATORS:
                return _computed(_OPERATORS[type(sign)], self._evaluate(left), self._evaluate(right))
            case ast.Compare():
                return self._chain(node)
            case ast.UnaryOp(sign, operand) if type(sign) in _OPERATORS:
                return _computed(_OPERATORS[type(sign)], self._evaluate(operand))
            case ast.Tuple(items) | ast.List(items) | ast.Set(items):
                return _computed(lambda *values: _LITERALS[type(node)](values), *map(self._evaluate, items))
            case ast.Slice(lower, upper, step):
                return _computed(
                    slice, *(self._evaluate(part) if part else Seen(None) for part in (lower, upper, step))
                )
            case ast.ListComp() | ast.SetComp() | ast.GeneratorExp() if len(node.generators) == 1:
                return self._comprehension(node)
            case ast.Starred(value):
                return Seen(UNKNOWN, origin=self._evaluate(value).origin)
        return Seen(UNKNOWN)

    def _variable(self, name: str) -> Seen:
        frame = self._frame
        if self._bound and name in self._bound:
            return dataclasses.replace(self._bound[name])
        variables = frame.f_locals
        if name not in variables:
            is_local = name in frame.f_code.co_varnames
            return _seen(UNKNOWN if is_local else frame.f_globals.get(name, frame.f_builtins.get(name, UNKNOWN)))
        if name in _assigned_inside(self._visit.node):  # it may be assigned meanwhile
            return Seen(UNKNOWN)
        value, known = variables[name], self._visit.call.variables.get(name)
        return dataclasses.replace(known, text=shown(value)) if known and known.value is value else _seen(value)

    def _attribute(self, node: ast.expr, owner: Seen, name: str) -> Seen:
        if owner.value is UNKNOWN:
            return Seen(UNKNOWN, origin=owner.origin)
        if self._bound is None and isinstance(member_of(type(owner.value), name), property):
            return self._wait_for(node)
        seen = _seen(attribute_of(owner.value, name))
        self._look_up(seen, owner, f".{name}")
        return seen

    def _item(self, node: ast.expr, owner: Seen, key: Seen) -> Seen:
        items, getter = owner.value, member_of(type(owner.value), "__getitem__")
        if any(getter is kind.__getitem__ for kind in (list, tuple, dict, str, FrozenMap)):
            is_missing = isinstance(items, dict) and not (_is_inert(key.value) and dict.__contains__(items, key.value))
            seen = Seen(UNKNOWN) if is_missing else _computed(lambda place: items[place], key)
            is_from_the_end = isinstance(items, list) and type(key.value) is int and key.value < 0
            self._look_up(seen, owner, f"[{len(items) + key.value}]" if is_from_the_end else _brackets(key))
            return seen
        return Seen(UNKNOWN, origin=owner.origin) if items is UNKNOWN else self._wait_for(node)

    def _call(self, node: ast.Call) -> Seen:
        function = self._evaluate(node.func).value
        arguments = [self._evaluate(argument) for argument in node.args]
        named = {keyword.arg or "": self._evaluate(keyword.value) for keyword in node.keywords}
        owner = self.known(getattr(node.func, "value", None))
        is_built_in = type(function) is BuiltinFunctionType
        if any(function is pure for pure in _PURE_FUNCTIONS) or (is_built_in and function.__name__ in _PURE_METHODS):
            if owner and function.__name__ in _COMPARING_METHODS and not _is_inert(owner.value):
                return Seen(UNKNOWN)
            count = len(arguments)
            result = _computed(
                lambda *values: function(*values[:count], **dict(zip(named, values[count:], strict=True))),
                *arguments,
                *named.values(),
                is_blind=function is len or function is isinstance,
            )
            if owner and function.__name__ == "get" and arguments:
                self._look_up(result, owner, _brackets(arguments[0]))
            inputs = (each.origin for each in (owner, *arguments) if each)
            result.origin = result.origin or next(filter(None, inputs), None)
            return result
        if is_built_in or (isinstance(function, type) and _has_own_magic(function)):
            self._is_too_early = True  # Python does not report when `pop` or `setattr` has run
        if isinstance(function, type):
            names = getattr(function, "_fields", None) or getattr(function, "__match_args__", ())
            return Seen(UNKNOWN, parts=dict(zip(names, arguments, strict=False)) | named)
        return Seen(UNKNOWN) if is_built_in else self._wait_for(node)

    def _wait_for(self, node: ast.expr) -> Seen:
        if self._bound is not None:
            return Seen(UNKNOWN)
        self.awaited = node
        raise _Waits

    def _choice(self, node: ast.BoolOp | ast.IfExp) -> Seen:
        """Evaluate only what Python does. If a condition is unknown, so is all that follows it."""
        if isinstance(node, ast.IfExp):
            truth = _computed(bool, self._evaluate(node.test)).value
            if truth is UNKNOWN:
                return Seen(UNKNOWN)
            return self._evaluate(node.body if truth else node.orelse)
        for part in node.values:
            seen = self._evaluate(part)
            truth = _computed(bool, seen).value
            if truth is UNKNOWN or truth is isinstance(node.op, ast.Or):
                break
        return Seen(UNKNOWN) if truth is UNKNOWN else Seen(seen.value, seen.text)

    def _chain(self, node: ast.Compare) -> Seen:
        for left, sign, right in zip([node.left, *node.comparators], node.ops, node.comparators, strict=False):
            seen = _computed(_OPERATORS[type(sign)], self._evaluate(left), self._evaluate(right))
            if seen.value is not True:
                break
        return seen

    def _comprehension(self, node: ast.ListComp | ast.SetComp | ast.GeneratorExp) -> Seen:
        [loop] = node.generators
        source = self._evaluate(loop.iter)
        items = _computed(list, source).value
        if items is UNKNOWN or len(items) > _MAX_ROUNDS:
            return Seen(UNKNOWN)
        results = []
        for item in items:
            bound = {name: _seen(value, source.origin) for name, value in unpacked(loop.target, item)}
            inner = Evaluation(self._visit, self._frame, self._look_up, (self._bound or {}) | bound)
            truths = (_computed(bool, inner._evaluate(test)).value for test in loop.ifs)
            truth = next((truth for truth in truths if truth is not True), True)
            if truth is not False:
                results.append(Seen(UNKNOWN) if truth is UNKNOWN else inner._evaluate(node.elt))
        seen = _computed(lambda *values: (set if isinstance(node, ast.SetComp) else list)(values), *results)
        return Seen(seen.value) if isinstance(node, ast.GeneratorExp) else seen


def unpacked(target: ast.expr, value: Any) -> Iterator[tuple[str, Any]]:
    """Yield each variable of an assignment's target with its part of a value, or with `UNKNOWN`."""
    if isinstance(target, ast.Name):
        yield target.id, value
    elif isinstance(target, ast.Tuple | ast.List | ast.Starred):
        parts = getattr(target, "elts", None) or [getattr(target, "value", target)]
        fits = type(value) in (tuple, list) and len(value) == len(parts) and not isinstance(target, ast.Starred)
        for part, item in zip(parts, value if fits else [UNKNOWN] * len(parts), strict=True):
            yield from unpacked(part, item)


def _parts_of(statement: ast.stmt | None) -> list[ast.expr]:
    """Return what a statement reads, in Python's order. Of a target such as `self.log[index]`, that is the index."""
    match statement:
        case ast.If(test) | ast.While(test) | ast.Assert(test):
            return [test]
        case ast.For(iter=value) | ast.Match(value) | ast.Expr(value) | ast.Return(ast.expr() as value):
            return [value]
        case ast.AnnAssign(value=ast.expr() as value):
            return [value]
        case ast.AugAssign(target, _, value):
            return [target, value]
        case ast.Assign(targets, value):
            return [value, *(target.slice for target in targets if isinstance(target, ast.Subscript))]
        case ast.Delete(targets):
            return [target.slice for target in targets if isinstance(target, ast.Subscript)]
    return []


@functools.lru_cache(maxsize=4096)
def _assigned_inside(statement: ast.stmt | None) -> set[str]:
    nodes = (node for part in _parts_of(statement) for node in ast.walk(part))
    return {node.target.id for node in nodes if isinstance(node, ast.NamedExpr)}


def _brackets(key: Seen) -> str:
    return f"[{key.value}]" if type(key.value) in (int, str) else "[]"


def _seen(value: Any, origin: Origin | None = None) -> Seen:
    return Seen(value, "" if value is UNKNOWN else shown(value), origin)


def _computed(function: Callable[..., Any], *inputs: Seen, is_blind: bool = False) -> Seen:
    """Apply an operator or a pure function. One that `is_blind` does not look at the items of a collection."""
    values = [each.value for each in inputs]
    asks_nothing = function in (operator.is_, operator.is_not) or (is_blind and len(values) == 2)
    depth = 0 if is_blind or function in (bool, operator.not_) else 3
    if any(value is UNKNOWN or not (asks_nothing or _is_inert(value, depth)) for value in values):
        return Seen(UNKNOWN)
    try:
        return _seen(function(*values))
    except Exception:  # the statement itself is about to fail
        return Seen(UNKNOWN)


def _is_inert(value: Any, depth: int = 3) -> bool:
    """Return whether computing with a value runs no student's code, uses up no iterator, and takes little time."""
    kind: type = type(value)
    if kind in (int, str, bool, type(None), float, bytes, slice):
        return True
    is_usual = is_ours(kind) or kind.__module__ == "collections" or issubclass(kind, Enum | tuple)
    if not is_usual or _has_own_magic(kind) or issubclass(kind, Iterator) or callable(value):
        return False
    if depth and issubclass(kind, (list, tuple, set, frozenset, dict, deque, range, MappingView)):
        items = (*value, *value.values()) if isinstance(value, dict) else value
        return len(value) <= _MAX_ITEMS and all(_is_inert(item, depth - 1) for item in items)
    return True


@functools.lru_cache(maxsize=256)
def _has_own_magic(kind: type) -> bool:
    """Return whether Python may call a student's method by itself, such as `__init__` or `__lt__`."""
    names = (name for base in kind.__mro__ for name in vars(base) if name.startswith("__"))
    methods = (member_of(kind, name) for name in names if name not in ("__new__", "__repr__", "__annotate_func__"))
    return any(type(each) is FunctionType and is_students_file(each.__code__.co_filename) for each in methods)
