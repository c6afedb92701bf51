"""Test a check by mutation: change a right answer in one small way at a time, and see which changes still pass.

A change that passes is not always wrong. It may do the same as before, or be another right answer. A person must judge.
"""

import ast
import copy
from collections.abc import Callable, Iterator
from typing import NamedTuple

from raft_lab.course.declarations.answer_cells import between, split
from raft_lab.course.exercises.check_modes import briefly, without_records
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.tools.grading.results import Mark

_MAX_CODE_CHARS = 120  # characters on each side of a change
_COMPARISONS: dict[type, tuple[type[ast.cmpop], ...]] = {
    ast.Lt: (ast.LtE, ast.Gt, ast.NotEq),
    ast.LtE: (ast.Lt, ast.GtE, ast.Eq),
    ast.Gt: (ast.GtE, ast.Lt, ast.NotEq),
    ast.GtE: (ast.Gt, ast.LtE, ast.Eq),
    ast.Eq: (ast.NotEq, ast.LtE, ast.GtE),
    ast.NotEq: (ast.Eq, ast.Lt, ast.Gt),
    ast.In: (ast.NotIn,),
    ast.NotIn: (ast.In,),
    ast.Is: (ast.IsNot,),
    ast.IsNot: (ast.Is,),
}
_NUMBERS = ("index", "n", "applied", "seq", "round", "token", "seconds")
"""The last words in the names of numbers that people get wrong by one."""
_MIX_UPS = {
    "min": ("max",),
    "max": ("min",),
    "all": ("any",),
    "any": ("all",),
    "last_applied": ("commit_index", "log.last_index"),
    "commit_index": ("last_applied", "log.last_index"),
    "current_term": ("log.last_term",),
    "voters": ("old",),
    "old": ("voters",),
    "mod_revision": ("version", "create_revision"),
    "create_revision": ("mod_revision",),
}
"""Names that people write in place of others."""


class Mutant(NamedTuple):
    """An answer with one small change.

    Attributes:
        line: the number of the changed line, counted from the first line between the cell's marks.
        change: the old code and the new, such as "a < b → a <= b".
        cell: the whole cell with this change.
    """

    line: int
    change: str
    cell: str

    def __str__(self) -> str:
        return f"line {self.line}: {self.change}"


def mutants_of(draft: str, code: str) -> list[Mutant]:
    """Return the different mutants of `code`, line by line. It goes between the marks of the cell `draft`."""
    cell = between(draft, code)
    before, marked, _ = split(cell)
    tree = ast.parse(cell)
    parents = {child: node for node in ast.walk(tree) for child in ast.iter_child_nodes(node)}
    by_cell: dict[str, Mutant] = {}
    for node in ast.walk(tree):
        line = getattr(node, "lineno", 0) - len(before)
        if not 1 <= line <= len(marked):
            continue
        # A number or a name alone would not say which place in the line is meant.
        shown = parents[node] if isinstance(node, ast.Constant | ast.Name | ast.Attribute) else node
        for new in small_changes_of(node):
            change = _change_in_words(shown, _replaced(shown, node, new))
            changed = ast.unparse(_replaced(tree, node, new))
            by_cell.setdefault(changed, Mutant(line, change, changed))
    by_cell.pop(ast.unparse(tree), None)
    return sorted(by_cell.values(), key=lambda mutant: mutant.line)


def passes(check: Callable[[], Verdict | Mark]) -> bool:
    """Return whether a check gives a ✓. The answer is neither recorded nor remembered."""
    with without_records():
        with briefly():  # most mutants fail at once, and need no search for a run that explains why
            if not check().passed:
                return False
        return check().passed


def small_changes_of(node: ast.AST) -> list[ast.AST]:
    """Return what a person might have written in place of this node by mistake."""
    return [*_other_values(node), *_with_less(node)]


def _other_values(node: ast.AST) -> Iterator[ast.AST]:
    """Yield the node with another comparison, another operator, a number that is off by one, or a similar name."""
    match node:
        case ast.Compare(left, operators, right):
            for place, operator in enumerate(operators):
                for other in _COMPARISONS[type(operator)]:
                    yield ast.Compare(left, [*operators[:place], other(), *operators[place + 1 :]], right)
        case ast.BoolOp(operator, values):
            yield ast.BoolOp(ast.Or() if isinstance(operator, ast.And) else ast.And(), values)
        case ast.Constant(bool(value)):
            yield ast.Constant(not value)
        case ast.Constant(int(value)):
            yield from (ast.Constant(value + 1), ast.Constant(value - 1))
        case ast.Name(id=name, ctx=ast.Load()) | ast.Attribute(attr=name, ctx=ast.Load()):
            if name.rpartition("_")[2] in _NUMBERS:
                yield from _off_by_one(node)
            for other_name in _MIX_UPS.get(name, ()):
                yield ast.parse(ast.unparse(node).removesuffix(name) + other_name, mode="eval").body
        case ast.Call(func=ast.Name(id="len")):
            yield from _off_by_one(node)


def _off_by_one(number: ast.expr) -> list[ast.expr]:
    return [ast.BinOp(number, operator, ast.Constant(1)) for operator in (ast.Add(), ast.Sub())]


def _with_less(node: ast.AST) -> Iterator[ast.AST]:
    """Yield the node without one of its conditions or items, or without its keywords; or no statement at all."""
    match node:
        case ast.BoolOp(operator, values):
            for dropped in values:
                rest = [value for value in values if value is not dropped]
                yield ast.BoolOp(operator, rest) if len(rest) > 1 else rest[0]
        case ast.If() | ast.IfExp():
            yield from (_replaced(node, node.test, ast.Constant(value)) for value in (True, False))
        case ast.Call(function, arguments, keywords) if keywords:
            yield ast.Call(function, arguments, [])
        case ast.Dict(keys, values):
            for place in range(len(keys)):
                yield ast.Dict(keys[:place] + keys[place + 1 :], values[:place] + values[place + 1 :])
        case ast.Expr(ast.Constant()):  # a docstring
            return
        case ast.Expr() | ast.Assign() | ast.AugAssign() | ast.Return() | ast.Delete():
            yield ast.Pass()


def _replaced(tree: ast.AST, old: ast.AST, new: ast.AST) -> ast.AST:
    """Return a copy of a tree with one other node. `deepcopy` takes `new` for a copy that it has already made."""
    return copy.deepcopy(tree, {id(old): new})


def _change_in_words(before: ast.AST, after: ast.AST) -> str:
    """Return the first lines of both. If they are long, keep only what is near their first difference."""
    old, new = (ast.unparse(node).partition("\n")[0] for node in (before, after))
    if max(len(old), len(new)) > _MAX_CODE_CHARS:
        first = next((place for place, pair in enumerate(zip(old, new, strict=False)) if pair[0] != pair[1]), len(new))
        near = slice(max(0, first - _MAX_CODE_CHARS // 4), first + _MAX_CODE_CHARS // 4)
        old, new = f"…{old[near]}…", f"…{new[near]}…"
    return f"{old} → {new}"
