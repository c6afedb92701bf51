"""Find statements whose result is lost, and statements that can never run."""

import ast
import dataclasses
import re
from collections.abc import Iterator
from itertools import pairwise

from raft_lab.base.authorship import home
from raft_lab.base.values import FrozenMap, Value
from raft_lab.guard.checks import FIELD_TYPES, FIELDS
from raft_lab.guard.python_mistakes.conditions import mistakes_in_test
from raft_lab.guard.python_mistakes.loops import mistakes_in_loop
from raft_lab.guard.reading import UNKNOWN, Line, Statement, attribute_of, blocks_of, is_method, quoted
from raft_lab.guard.spelling import closest
from raft_lab.raft.log import Log
from raft_lab.raft.messages import Envelope

_LEAVING = {ast.Return: "return", ast.Break: "break", ast.Continue: "continue"}
_MAY_HAVE_EFFECTS = (ast.Call, ast.Yield, ast.YieldFrom, ast.Await, ast.NamedExpr)
_UNCHANGING = {Log: "log", frozenset: "set", FrozenMap: "dict"}
_MAKE_A_NEW_ONE = ("append", "truncate", "compact", "union", "intersection", "difference", "with_item", "without")
_CHANGE_IN_PLACE = ("update", "append", "extend", "add", "sort", "remove")
_MISSPELLED = 0.75  # from this similarity on, a variable that nothing reads is taken for another one


def mistakes_in_statement(statement: Statement, line: Line) -> Iterator[str]:
    """Yield what is wrong with a statement as a whole."""
    match statement.node:
        case ast.Expr(ast.Call() as call):
            yield from _discarded_result(call, line)
        case ast.Expr(value) if not isinstance(value, ast.Constant):
            yield from _without_effect(value, line)
        case ast.AnnAssign(ast.Attribute() | ast.Subscript(), _, None):
            yield "With a colon, this line stores nothing. Write `=` instead."
        case ast.Assign(targets, value):
            if not _is_looped_over(targets[0], statement.function):  # then a tuple of one item is meant
                yield from _mistakes_in_value(value, line)
            for target in targets:
                yield from _mistakes_in_target(target, statement, line)
        case ast.AugAssign(target):
            yield from _mistakes_in_target(target, statement, line)
        case ast.Return(None) if _returns_values(statement.function):
            yield "A bare `return` gives None. To give a result, write it after `return`."
        case ast.Return(ast.Call(called)) if line.can_yield and is_request(line.value_of(called)):
            yield "`return` does not send a request. Write `yield` instead, which also gives you the response."
        case ast.Return(ast.expr() as value):
            yield from mistakes_in_test(value, line) if isinstance(value, ast.ListComp | ast.GeneratorExp) else ()
            yield from _mistakes_in_value(value, line)
        case ast.If(test) | ast.While(test):
            yield from mistakes_in_test(test, line)
        case ast.For() as loop:
            yield from mistakes_in_loop(loop, statement.function, line)
    yield from _never_running(statement)


def _mistakes_in_value(value: ast.expr, line: Line) -> Iterator[str]:
    """Find a value that is assigned or returned, and is something else than it seems."""
    match value:
        case ast.Tuple([_]) if line.text.partition("#")[0].rstrip().endswith(","):
            yield "The comma at the end makes a tuple of one item. Remove the comma."
        case ast.Tuple() if re.search(r"\d,000\b", line.text):
            yield "Commas in a number make a tuple. Write `1_000_000` or `1000000`."
        case ast.UnaryOp() if sign := re.search(r"\w =([-+]) |\w=([-+])\d", line.text):
            yield f"`={sign[1] or sign[2]}` assigns a new number. To change the old one, write `{sign[1] or sign[2]}=`."
        case ast.Call(ast.Attribute(owner, name)) if name in _CHANGE_IN_PLACE:
            if type(line.value_of(owner)) in (list, set, dict):
                yield f"`{name}` changes {quoted(owner)} itself, and returns None. Call it in a line of its own."


def _is_looped_over(variable: ast.expr, function: ast.FunctionDef) -> bool:
    loops = (part for part in ast.walk(function) if isinstance(part, ast.For | ast.comprehension))
    return any(ast.unparse(loop.iter) == ast.unparse(variable) for loop in loops)


def is_request(kind: object) -> bool:
    """Return whether something is the class of one of etcd's requests."""
    return home(kind) == "raft_lab.kv.protocol.requests" and isinstance(kind, type)


def _returns_values(function: ast.FunctionDef) -> bool:
    """Return whether a function ends by returning a value."""
    last = function.body[-1]
    return isinstance(last, ast.Return) and last.value is not None and ast.unparse(last.value) != "None"


def _mistakes_in_target(target: ast.expr, statement: Statement, line: Line) -> Iterator[str]:
    match target:
        case ast.Name(name):
            yield from _lost_value(name, statement, line)
        case ast.Attribute(ast.Name("self"), name) if name in _names_read(statement.function):
            is_a_field = attribute_of(line.variables.get("self", UNKNOWN), name) is not UNKNOWN
            if not is_a_field and line.frame.f_code.co_name != "__init__":
                yield f"`self.{name}` is not the variable `{name}`, which the other lines read. Leave out `self.`."


def _discarded_result(call: ast.Call, line: Line) -> Iterator[str]:
    """Find a call that only makes a new value, such as a longer log."""
    function = line.value_of(call.func)
    start = call.func  # where a chain of calls begins, as `self.log` does in `self.log.truncate(…).append(…)`
    while isinstance(start, ast.Attribute) and start.attr in _MAKE_A_NEW_ONE:
        owner = start.value.func if isinstance(start.value, ast.Call) else start.value
        if kind := _UNCHANGING.get(type(line.value_of(owner))):
            yield f"This line makes a new {kind}, and throws it away. To keep it, begin with `{ast.unparse(owner)} =`."
        start = owner
    if function is dataclasses.replace and call.args:
        yield f"`replace` makes a changed copy, and this line throws it away. Assign it to {quoted(call.args[0])}."
    if isinstance(function, type) and issubclass(function, Value | Log):
        yield f"This line makes a new {function.__name__}, and throws it away. {_use_of(function, line)}"


def _use_of(kind: type, line: Line) -> str:
    """Say what a student can do with a new value."""
    if line.can_yield:
        return "To send a request, write `yield` before it."
    if issubclass(kind, Envelope):
        return "To send it, write `self.send(…)` around it."
    field = next((field for field, kinds in FIELD_TYPES.items() if kind in kinds), "")
    return f"Assign it to `self.{field}`." if field else "Assign it, or pass it on."


def _without_effect(value: ast.expr, line: Line) -> Iterator[str]:
    """Find an expression that stands alone in its line, although it changes nothing."""
    match value:
        case ast.Attribute() if is_method(line.value_of(value)):
            yield f"This line names a method, but does not call it. Write `{ast.unparse(value)}()`."
        case ast.Compare(ast.Name() | ast.Attribute() | ast.Subscript(), [ast.Eq()]):
            yield "This line only compares, and throws the result away. To assign, write `=` instead of `==`."
        case ast.UnaryOp(_, ast.UnaryOp(ast.USub() | ast.UAdd(), number)):
            sign = ast.unparse(value)[0]
            yield f"Python has no `{sign}{sign}`, so this changes nothing. Write `{ast.unparse(number)} {sign}= 1`."
        case ast.Compare() | ast.BinOp() | ast.BoolOp(_, [*_, ast.Compare()]):
            yield f"This line computes a value, and throws it away. {_how_to_keep(value)}"
        case _ if not any(isinstance(part, _MAY_HAVE_EFFECTS) for part in ast.walk(value)):
            yield f"This line has a value, but does nothing with it. {_how_to_keep(value)}"


def _how_to_keep(value: ast.expr) -> str:
    if isinstance(value, ast.BinOp) and isinstance(value.left, ast.Name | ast.Attribute):
        return f"To change {quoted(value.left)}, write {quoted(ast.AugAssign(value.left, value.op, value.right))}."
    return "Did you forget `return`, or an assignment?"


def _lost_value(name: str, statement: Statement, line: Line) -> Iterator[str]:
    """Find an assignment to a variable that was meant for another one, or that wipes out the line before it."""
    read = _names_read(statement.function)
    value = getattr(statement.node, "value", None)
    is_an_alias = value is not None and ast.unparse(value) == f"self.{name}"
    if name not in read and not is_an_alias:
        server = line.variables.get("self", UNKNOWN)
        if name in getattr(server, "__dict__", ()) and name not in FIELDS - FIELD_TYPES.keys():  # unlike `now`
            yield f"This line sets a local variable, which nothing reads. To change the server, write `self.{name}`."
        elif meant := closest(name, read.intersection(line.frame.f_code.co_varnames), _MISSPELLED):
            yield f"This line sets `{name}`, which nothing reads. Did you mean `{meant}`?"
    match statement.previous, statement.node:
        case ast.Assign([ast.Name(same)], earlier), ast.Assign(_, later) if same == name:
            if not isinstance(earlier, ast.Constant) and name not in _names_read(later):
                yield f"This line replaces `{name}`, so the value from the line before it is lost."


def _names_read(node: ast.AST) -> set[str]:
    return {part.id for part in ast.walk(node) if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Load)}


def _never_running(statement: Statement) -> Iterator[str]:
    """Find code after a `return`, here or in one of this statement's blocks."""
    node = statement.node
    neighbours = [(node, statement.following), *(pair for block in blocks_of(node) for pair in pairwise(block))]
    for first, second in neighbours:
        if second is not None and not isinstance(second, ast.Pass) and (word := _LEAVING.get(type(first))):
            yield f"{quoted(second)} can never run, because it comes right after `{word}`, with the same indentation."
