"""Find comparisons that always give the same result, and operators that mean something else than they seem to."""

import ast
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from raft_lab.base.values import Value
from raft_lab.guard.reading import UNKNOWN, Line, in_words, is_method, is_plain, quoted
from raft_lab.raft.log import Log

_CONSTANTS = ("True", "False", "None")
_FAMILIES = (int | float, str, bytes, tuple, list, set | frozenset, dict, Log, Value, type)
"""Values of two different families are never equal."""


def mistakes_in_expression(node: ast.AST, line: Line) -> Iterator[str]:
    """Yield what is wrong with one part of a line. The parts inside it are asked separately."""
    match node:
        case ast.Constant(str(text)) if text in _CONSTANTS:
            yield f'In quotes, "{text}" is only text, which counts as true. Write `{text}` without them.'
        case ast.UnaryOp(ast.Not(), test) | ast.IfExp(test):
            yield from mistakes_in_test(test, line)
        case ast.UnaryOp(ast.Invert(), operand) if isinstance(line.value_of(operand), bool):
            yield "`~` flips the bits of a number, so its result counts as true here. Write `not` instead."
        case ast.BoolOp():
            yield from _mistakes_in_and_or(node, line)
        case ast.BinOp(_, ast.BitXor(), ast.Constant(int())):
            yield "In Python, `^` is not a power. Write `**` instead."
        case ast.BinOp(left, _, right):
            yield from _not_called(left, line)
            yield from _not_called(right, line)
        case ast.Compare(first, signs, others):
            yield from _bits_in_a_condition(node)
            for sign, (left, right) in zip(signs, pairwise([first, *others]), strict=True):
                yield from _mistakes_in_comparison(left, sign, right, line)


def mistakes_in_test(test: ast.expr, line: Line) -> Iterator[str]:
    """Yield what is wrong with an expression that is used as a truth value."""
    for mistake in _not_called(test, line):
        yield f"{mistake} Without the brackets, it always counts as true."
    match test:
        case ast.ListComp(ast.Compare()) | ast.GeneratorExp(ast.Compare()) | ast.List([ast.Compare(), *_]):
            yield "Several results in brackets count as true, even if they are False. Put `all(…)` around them."


def _not_called(node: ast.expr, line: Line) -> Iterator[str]:
    if is_method(method := line.value_of(node)):
        yield f"{quoted(node)} is a method, but it is not called. Write {call_of(method)}."


def call_of(method: Any) -> str:
    """Return how to call a method, as in `term(index)`."""
    code = getattr(method, "__code__", None)
    return f"`{method.__name__}({', '.join(code.co_varnames[1 : code.co_argcount]) if code else ''})`"


def _mistakes_in_and_or(node: ast.BoolOp, line: Line) -> Iterator[str]:
    for operand in node.values:
        yield from mistakes_in_test(operand, line)
    for before, operand in pairwise(node.values):
        value = line.value_of(operand)
        is_alone = isinstance(node.op, ast.Or) and type(value) in (str, int, type(None))
        if is_alone and isinstance(before, ast.Compare) and isinstance(before.ops[0], ast.Eq | ast.Is):
            repeated = quoted(ast.Compare(before.left, [ast.Eq()], [operand]))
            yield f"After `or`, {quoted(operand)} stands alone, and is not compared with anything. Write {repeated}."
        if isinstance(node.op, ast.Or) and (choice := _choice_split_by_and(before, operand, line)):
            yield f"Python does `and` before `or`. If the other tests are meant for both, put brackets around {choice}."
        if isinstance(node.op, ast.Or) and _exclude_two_values(before, operand, line):
            yield "A value always differs from one of two others, so this `or` is always true. Write `and`."
        if isinstance(node.op, ast.And) and _is_set(value) and _is_set(line.value_of(before)):
            yield "`and` gives just one of these two sets. For what they have in common, write `&`."


def _choice_split_by_and(left: ast.expr, right: ast.expr, line: Line) -> str:
    """Return two tests of the same value around an `or`, if an `and` without brackets takes one of them. Or ''."""
    last = left.values[-1] if isinstance(left, ast.BoolOp) else left
    first = right.values[0] if isinstance(right, ast.BoolOp) else right
    if (last is left and first is right) or not (isinstance(last, ast.Compare) and isinstance(first, ast.Compare)):
        return ""
    are_choices = all(isinstance(test.ops[0], ast.Eq | ast.Is) for test in (last, first))
    has_brackets = any(bracket in line.text_between(last, first) for bracket in "()")
    if not are_choices or has_brackets or ast.dump(last.left) != ast.dump(first.left):
        return ""
    return quoted(ast.BoolOp(ast.Or(), [last, first]))


def _exclude_two_values(left: ast.expr, right: ast.expr, line: Line) -> bool:
    """Return whether these are tests like `vote is not None` and `vote != "S1"`."""
    match left, right:
        case (
            ast.Compare(one, [ast.IsNot() | ast.NotEq()], [ast.Constant(None)]),
            ast.Compare(same, [ast.IsNot() | ast.NotEq()], [other]),
        ):
            return ast.dump(one) == ast.dump(same) and type(line.value_of(other)) in (str, int)
    return False


def _is_set(value: object) -> bool:
    return isinstance(value, set | frozenset)


def _bits_in_a_condition(node: ast.Compare) -> Iterator[str]:
    """Find `a > b & c == d`, which Python reads as `a > (b & c) == d`."""
    for middle in node.comparators[:-1]:
        if isinstance(middle, ast.BinOp) and isinstance(middle.op, ast.BitAnd | ast.BitOr):
            word = "and" if isinstance(middle.op, ast.BitAnd) else "or"
            yield f"Python computes {quoted(middle)} before it compares. To join two conditions, write `{word}`."


def _mistakes_in_comparison(left: ast.expr, sign: ast.cmpop, right: ast.expr, line: Line) -> Iterator[str]:
    yield from _not_called(left, line)
    yield from _not_called(right, line)
    match right:
        case ast.BoolOp(ast.Or(), [ast.Constant(), _] | [_, ast.Constant(None)]):  # unlike `seen or 0`
            yield f"{quoted(right)} gives only one of its values, so the other is not compared. Compare with each."
    one, other = line.value_of(left), line.value_of(right)
    if ast.dump(left) == ast.dump(right):
        yield f"This line compares {quoted(left)} with itself."
    elif isinstance(left, ast.Set) and isinstance(right, ast.Set) and not isinstance(sign, ast.Eq | ast.NotEq):
        yield "Curly brackets make sets, so this asks whether one contains the other. For pairs, write round brackets."
    elif other is None and isinstance(left, ast.Attribute) and _is_empty(one) and not _has_a_default(left, line):
        test = ast.UnaryOp(ast.Not(), left) if isinstance(sign, ast.Is | ast.Eq) else left
        yield f"{quoted(left)} is empty here, but not None. In place of this comparison, write {quoted(test)}."
    elif isinstance(sign, ast.In | ast.NotIn):
        items = list(other) if isinstance(other, tuple | list | set | frozenset | dict) else []
        items = [item for item in items if item is not None]
        if items and all(_are_never_equal(one, item) for item in items):
            kinds = f"{quoted(left)} is {in_words(one)}, but {quoted(right)} has items like"
            yield f"{kinds} {min(map(in_words, items))}. So it is never found there."
    elif isinstance(sign, ast.Eq | ast.NotEq | ast.Is | ast.IsNot) and _are_never_equal(one, other):
        yield _never_equal(left, one, right, other)
    elif isinstance(sign, ast.Is | ast.IsNot) and _are_equal_twins(one, other):
        yield "Both sides are equal here, but `is` asks whether they are the same object. Write `==` or `!=`."


def _has_a_default(value: ast.expr, line: Line) -> bool:
    """Return whether the line is like `old if old is not None else set()`, where the test is only needless."""
    parts = (part for statement in line.statements for part in statement.expressions())
    choices = (branch for part in parts if isinstance(part, ast.IfExp) for branch in (part.body, part.orelse))
    return ast.dump(value) in map(ast.dump, choices)


def _is_empty(value: object) -> bool:
    return type(value) in (str, tuple, frozenset) and not value


def _are_equal_twins(one: object, other: object) -> bool:
    return is_plain(one) and is_plain(other) and one is not other and one == other


def _are_never_equal(one: object, other: object) -> bool:
    """Return whether two values are of such different kinds that they cannot be equal."""
    if one is UNKNOWN or other is UNKNOWN or not (is_plain(one) and is_plain(other)):
        return False
    families = [next((family for family in _FAMILIES if isinstance(value, family)), None) for value in (one, other)]
    are_sequences = set(families) == {tuple, list} and one == other  # a `FrozenList` can equal a list
    return None not in families and families[0] is not families[1] and not are_sequences


def _never_equal(left: ast.expr, one: Any, right: ast.expr, other: Any) -> str:
    if isinstance(one, Value) and isinstance(other, type):
        test = f"isinstance({ast.unparse(left)}, {other.__name__})"
        return f"{quoted(left)} is an object, so it never equals the class {other.__name__}. Ask `{test}`."
    return f"This line compares {_side(left, one)} with {_side(right, other)}. They can never be equal."


def _side(node: ast.expr, value: object) -> str:
    return in_words(value) if isinstance(node, ast.Constant) else f"{quoted(node)} ({in_words(value)})"
