"""Rewrite the syntax of a function, so that it reports each value as Python computes it.

`a < b` becomes `SITE.value(SITE.value(a) < SITE.value(b))`, where each `SITE` is another constant of the new code.
So the twin needs no new global, closure or variable. It has the lines and columns of the original, and Python evaluates
each part just as often, and in the same order. The original tree stays as it is, because the sites refer to it.
"""

import ast
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from raft_lab.guard.tracing.sites import SKIPPABLE, Site, SiteKind
from raft_lab.guard.tracing.source import Function, own_parts

PLACEHOLDER = "\0site "
"""With a site's number after it, this stands for the site. Python compiles only its own kinds of constants."""

_NOWHERE: dict[str, Any] = dict.fromkeys(("lineno", "end_lineno", "col_offset", "end_col_offset"), -1)
"""The place of added code. A debugger does not stop there."""
_LEFT_ALONE = (ast.Global, ast.Nonlocal, ast.AsyncFunctionDef, ast.ClassDef, ast.TypeAlias)
_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)
_WITHOUT_A_VALUE = ("Starred", "Slice", "FormattedValue", "Interpolation", "Lambda", "GeneratorExp")
_ONLY_READING = ("isinstance", "len", "type", "range", "super")
_OF_CONSTANTS = (ast.Tuple, ast.List, ast.Set, ast.UnaryOp, ast.BinOp)


class Rewriter:
    """Rewrites one function, and those that it defines.

    Args:
        function: the function. It must have its syntax.
        inner_function: returns the function that a `def` inside it defines, or None to leave that alone.

    Attributes:
        sites: the sites so far, by the numbers in their placeholders.
    """

    def __init__(self, function: Function, inner_function: Callable[[ast.FunctionDef], Function | None]) -> None:
        assert function.node
        self.sites: list[Site] = []
        self._inner_function = inner_function
        self._function = function
        self._statement: ast.stmt = function.node
        self._is_deferred = False
        self._bound: dict[str, ast.AST] = {}

    @contextmanager
    def _with(self, **attributes: Any) -> Iterator[None]:
        earlier = {name: getattr(self, name) for name in attributes}
        vars(self).update(attributes)
        yield
        vars(self).update(earlier)

    # Reports

    def _report(self, method: str, kind: SiteKind, node: Any, *arguments: ast.expr, **details: Any) -> ast.expr:
        """Return the call of a new site's method."""
        site = Site(kind, node, self._statement, self._function, is_deferred=self._is_deferred, **details)
        self.sites.append(site)
        is_added = kind in (SiteKind.CALL, SiteKind.LEAVE, SiteKind.ERROR, SiteKind.RESUME) and not arguments
        place = _NOWHERE if is_added else _place_of(node)
        loads = [ast.Name(name, ast.Load(), **place) for name in site.names]
        constant = ast.Constant(f"{PLACEHOLDER}{len(self.sites) - 1}", **place)
        return ast.Call(ast.Attribute(constant, method, ast.Load(), **place), [*arguments, *loads], [], **place)

    def _note(self, kind: SiteKind, node: ast.AST, names: Sequence[str] = ()) -> ast.stmt:
        return _as_statement(self._report("note", kind, node, names=tuple(names)))

    def _bind(self, node: ast.stmt, *targets: ast.AST | None) -> list[ast.stmt]:
        names = [name.id for target in targets for name in variables_in(target)]
        return [self._note(SiteKind.BIND, node, names)] if names or isinstance(node, ast.For) else []

    def _resume(self) -> list[ast.stmt]:
        """An error that is thrown into a generator can resume it in any block."""
        return (
            [_as_statement(self._report("resume", SiteKind.RESUME, self._statement))]
            if self._function.is_a_generator
            else []
        )

    def _noting_errors(self, body: list[ast.stmt], at_last: Sequence[ast.stmt] = ()) -> ast.stmt:
        noting = [*self._resume(), self._note(SiteKind.ERROR, self._statement), ast.Raise(**_NOWHERE)]
        return ast.Try(body, [ast.ExceptHandler(None, None, noting, **_NOWHERE)], [], list(at_last), **_NOWHERE)

    # Statements

    def definition(self, function: Function, *, only_calls: bool = False) -> ast.FunctionDef:
        """Return the definition of a twin. With `only_calls`, it reports just that it begins and ends."""
        node = function.node
        assert node
        with self._with(_function=function, _statement=node):
            first = int(ast.get_docstring(node, clean=False) is not None)
            body = (node.body[first:] if only_calls else self._block(node.body[first:])) or [ast.Pass(**_NOWHERE)]
            names = [each.arg for each in (*node.args.posonlyargs, *node.args.args, *node.args.kwonlyargs)]
            begin = [self._note(SiteKind.CALL, node, names), *self._resume()]
            rest = self._noting_errors(body, [*self._resume(), self._note(SiteKind.LEAVE, node)])
        for part in (part for each in begin for part in ast.walk(each)):  # or a debugger would stop at the `def`
            vars(part).update(_place_of(node.body[min(first, len(node.body) - 1)]))
        return _changed(node, body=[*node.body[:first], *begin, rest])

    def _block(self, statements: list[ast.stmt]) -> list[ast.stmt]:
        block: list[ast.stmt] = []
        for node in statements:
            with self._with(_statement=node):
                block += [node] if isinstance(node, _LEFT_ALONE) else self._reporting(node)
        return block

    def _begin(self, node: ast.stmt) -> ast.expr:
        may_write = isinstance(node, ast.With | ast.AugAssign) or any(map(_may_write, own_parts(node)))
        return self._report("begin", SiteKind.STATEMENT, node, may_write=may_write)

    def _reporting(self, node: ast.stmt) -> list[ast.stmt]:
        begin = self._begin(node)
        if isinstance(node, ast.While):  # its `begin` is in an expression whose value does not matter
            always = ast.BoolOp(ast.Or(), [begin, ast.Constant(True, **_place_of(node))], **_place_of(node))
            test = _both(always, self._test(node.test))
            return [_changed(node, test=test, body=self._block(node.body), orelse=self._block(node.orelse))]
        if isinstance(node, SKIPPABLE):
            return [ast.If(begin, self._simple(node), [], **_place_of(node))]
        return [_as_statement(begin), self._compound(node)]

    def _simple(self, node: ast.stmt) -> list[ast.stmt]:
        match node:
            case ast.Assign(targets):
                return [self._inside(node), *self._bind(node, *targets)]
            case ast.AugAssign(ast.Name(name) as target):
                old = self._report("value", SiteKind.VALUE, target, ast.Name(name, ast.Load(), **_place_of(target)))
                return [_as_statement(old), self._inside(node), *self._bind(node, target)]
            case ast.AnnAssign(target, _, value):
                if value is None:
                    return [node]
                return [_changed(node, target=self._part(target), value=self._part(value)), *self._bind(node, target)]
        return [self._inside(node)]

    def _compound(self, node: ast.stmt) -> ast.stmt:
        match node:
            case ast.FunctionDef():
                inner = self._inner_function(node)
                return self.definition(inner) if inner else node
            case ast.If(test, body, orelse):
                return _changed(node, test=self._test(test), body=self._block(body), orelse=self._block(orelse))
            case ast.Assert(test, message):
                return _changed(node, test=self._test(test), msg=self._part(message))
            case ast.For(target, items, body, orelse):
                loop = _changed(node, target=self._part(target), iter=self._part(items), orelse=self._block(orelse))
                loop.body = [*self._bind(node, target), *self._block(body)]
                return loop
            case ast.With(items, body):
                bind = self._bind(node, *(item.optional_vars for item in items))
                rest = self._noting_errors(self._block(body))
                return _changed(node, items=[self._inside(item) for item in items], body=[*bind, rest])
            case ast.Match():
                return self._match(node)
            case ast.Try() | ast.TryStar():
                return self._try(node)
        return self._inside(node)

    def _match(self, node: ast.Match) -> ast.stmt:
        """Report the patterns that fit. An added last case reports that none has been taken."""
        cases = []
        for case in node.cases:
            header = self._function.headers[case]
            with self._with(_statement=header):
                fits = self._report("note", SiteKind.CASE, header, names=_captured_by(case.pattern))
                guard = _both(fits, self._test(case.guard)) if case.guard else fits
            cases.append(ast.match_case(case.pattern, guard, self._block(case.body)))
        last = node.cases[-1]
        if last.guard or not (isinstance(last.pattern, ast.MatchAs) and last.pattern.pattern is None):
            none_fits = self._note(SiteKind.CASE, node)
            for part in ast.walk(none_fits):
                vars(part).update(_NOWHERE)
            cases.append(ast.match_case(ast.MatchAs(**_NOWHERE), None, [none_fits]))
        return _changed(node, subject=self._part(node.subject), cases=cases)

    def _try(self, node: ast.Try | ast.TryStar) -> ast.stmt:
        handlers = []
        for handler in node.handlers:
            header = self._function.headers[handler]
            with self._with(_statement=header):
                caught = [*self._resume(), self._note(SiteKind.ERROR, header), _as_statement(self._begin(header))]
                caught += [self._note(SiteKind.BIND, header, [handler.name])] if handler.name else []
            handlers.append(_changed(handler, body=[*caught, *self._block(handler.body)]))
        at_last = [*self._resume(), *self._block(node.finalbody)] if node.finalbody else []
        body, orelse = self._block(node.body), self._block(node.orelse)
        return _changed(node, body=body, handlers=handlers, orelse=orelse, finalbody=at_last)

    # Expressions

    def _inside[Node: ast.AST](self, node: Node) -> Node:
        """Return a node whose parts report their values."""
        new = _changed(node)
        for name, old in ast.iter_fields(node):
            setattr(new, name, [self._part(each) for each in old] if isinstance(old, list) else self._part(old))
        return new

    def _part(self, node: Any) -> Any:
        """Return a part of a statement that reports its value, if it has one."""
        if not isinstance(node, ast.AST) or not node._fields or is_constant(node):
            return node
        if isinstance(node, ast.Name) and node.id == "self" and self._function.code.co_varnames[:1] == ("self",):
            return node  # it is read all the time, and the call has already reported it
        new = self._expression(node)
        is_read = isinstance(node, ast.expr) and isinstance(getattr(node, "ctx", ast.Load()), ast.Load)
        has_a_slice = isinstance(node, ast.Tuple) and any(isinstance(each, ast.Slice) for each in node.elts)
        if not is_read or has_a_slice or type(node).__name__ in _WITHOUT_A_VALUE:
            return new
        bound_by = self._bound.get(node.id) if isinstance(node, ast.Name) else None
        return self._report("value", SiteKind.VALUE, node, new, bound_by=bound_by)

    def _expression(self, node: Any) -> Any:
        match node:
            case ast.Call(ast.Name() | ast.Attribute() as called, arguments, named):
                parts = {"func": self._inside(called), "args": [*map(self._part, arguments)]}
                return _changed(node, **parts, keywords=[*map(self._part, named)])
            case ast.BoolOp(_, parts):  # a report between the two would make Python ask twice for a part's truth
                inner = [self._expression(each) if type(each) is ast.BoolOp else self._part(each) for each in parts]
                return _changed(node, values=inner)
            case ast.IfExp(test, body, orelse):
                return _changed(node, test=self._test(test), body=self._part(body), orelse=self._part(orelse))
            case ast.Lambda():
                return self._lambda(node)
            case ast.Yield(value) | ast.YieldFrom(value) if self._function.is_a_generator and not self._is_deferred:
                given = self._part(value) or ast.Constant(None, **_place_of(node))
                if isinstance(node, ast.Yield):
                    given = self._report("pause", SiteKind.PAUSE, node, given)
                return self._report("resume", SiteKind.RESUME, node, _changed(node, value=given))
        if isinstance(node, _COMPREHENSIONS):
            return self._comprehension(node)
        if spec := getattr(node, "format_spec", None):  # Python wants an f-string there, and no call
            return _changed(node, value=self._part(node.value), format_spec=self._inside(spec))
        return self._inside(node)

    def _test(self, node: ast.expr) -> ast.expr:
        """Return a condition that reports its truth. As in the original, each part is asked for it only once."""
        if is_constant(node):
            return node
        match node:
            case ast.BoolOp(_, parts):
                new: ast.expr = _changed(node, values=[*map(self._test, parts)])
            case ast.UnaryOp(ast.Not(), operand):
                new = _changed(node, operand=self._test(operand))
            case ast.IfExp(test, body, orelse):
                new = _changed(node, test=self._test(test), body=self._test(body), orelse=self._test(orelse))
            case ast.Compare():
                new = self._inside(node)
            case _:  # `if votes:` has a value and a truth
                new = self._part(node)
        place = _place_of(node)
        truth = ast.IfExp(new, ast.Constant(True, **place), ast.Constant(False, **place), **place)
        return self._report("value", SiteKind.TEST, node, truth)

    def _lambda(self, node: ast.Lambda) -> ast.expr:
        parameters = {each.arg: each for each in ast.iter_child_nodes(node.args) if isinstance(each, ast.arg)}
        with self._with(_is_deferred=True, _bound=self._bound | parameters):
            bind = self._report("note", SiteKind.BIND, node, names=tuple(parameters))
            return _changed(node, body=_both(bind, self._part(node.body)))

    def _comprehension(self, node: Any) -> Any:
        loops: list[ast.comprehension] = []
        items = self._part(node.generators[0].iter)  # Python evaluates only these at once
        variables = {name.id: name for loop in node.generators for name in variables_in(loop.target)}
        is_deferred = self._is_deferred or isinstance(node, ast.GeneratorExp)
        with self._with(_is_deferred=is_deferred, _bound=self._bound | variables):
            for loop in node.generators:
                items = self._part(loop.iter) if loops else items
                names = tuple(name.id for name in variables_in(loop.target))
                tests = [self._report("note", SiteKind.BIND, loop, names=names), *map(self._test, loop.ifs)]
                loops.append(_changed(loop, iter=items, ifs=tests))
            results = {name: self._part(part) for name, part in ast.iter_fields(node) if name != "generators"}
        return _changed(node, generators=loops, **results)


def variables_in(target: ast.AST | None) -> list[ast.Name]:
    """Return the variables to which the target of an assignment or a loop gives values."""
    match target:
        case ast.Name():
            return [target]
        case ast.Starred(inner):
            return variables_in(inner)
        case ast.Tuple(parts) | ast.List(parts):
            return [name for part in parts for name in variables_in(part)]
    return []


def is_constant(node: ast.AST) -> bool:
    """Return whether Python may work out an expression when it compiles it. A set can then have another order."""
    if isinstance(node, _OF_CONSTANTS):
        return all(is_constant(part) for part in ast.iter_child_nodes(node) if isinstance(part, ast.expr))
    return isinstance(node, ast.Constant)


def _captured_by(pattern: ast.pattern) -> tuple[str, ...]:
    names = (getattr(part, "name", None) or getattr(part, "rest", None) for part in ast.walk(pattern))
    return tuple(dict.fromkeys(filter(None, names)))


def _may_write(node: ast.AST) -> bool:
    is_stored = isinstance(node, ast.Attribute | ast.Subscript) and not isinstance(node.ctx, ast.Load)
    if isinstance(node, ast.Call) and getattr(node.func, "id", "") in _ONLY_READING:
        return False
    return is_stored or isinstance(node, ast.Call | ast.Subscript)  # to read from a defaultdict can add a key


def _changed[Node: ast.AST](node: Node, **parts: Any) -> Node:
    new = type(node).__new__(type(node))
    vars(new).update(vars(node), **parts)
    return new


def _place_of(node: Any) -> dict[str, Any]:
    """Return where a node is. Of a statement, take only the beginning, or a block would run on its last line."""
    node = node.target if isinstance(node, ast.comprehension) else node
    place = {name: getattr(node, name) for name in _NOWHERE}
    if isinstance(node, ast.stmt) or node.lineno != node.end_lineno:
        place |= {"end_lineno": node.lineno, "end_col_offset": node.col_offset}
    return place


def _as_statement(expression: ast.expr) -> ast.stmt:
    return ast.Expr(expression, **_place_of(expression))


def _both(first: ast.expr, second: ast.expr) -> ast.expr:
    return ast.BoolOp(ast.And(), [first, second], **_place_of(second))
