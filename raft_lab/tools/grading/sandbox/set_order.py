"""Tell from an answer's code whether it can act differently in another process.

Processes differ in the order of their sets, in their addresses, and in what modules such as `random` return. Most
answers depend on none of these, so the grader need not repeat their steps in a second process. When in doubt, it does.
"""

import ast
import builtins
from collections.abc import Iterable

NAMES_WITH_SETS = {
    *("in_touch", "learners", "old", "promises", "voters", "votes"),
    *("can_commit", "can_elect", "copies_needed", "has_quorum", "may_stay_leader", "votes_needed"),
}
"""The engine's fields and methods that may have, get or return a set. A test compares them with the engine's types."""

_OUR_MODULES = {"raft_lab", "raft_lab.raft", "raft_lab.kv", "raft_lab.course", "raft_lab.course.tasks"}
_MAKE_SETS = {"set", "frozenset", "keys", "items"}  # `&` and `-` turn the views of a dict into sets
_SHOW_THE_ORDER = {
    *("dict", "enumerate", "filter", "iter", "list", "map", "next", "reversed", "sum", "tuple", "zip"),
    *("extend", "fromkeys", "join", "pop", "update"),
}
_IGNORE_THE_ORDER = {
    *("abs", "all", "any", "bool", "divmod", "int", "isinstance", "len", "max", "min", "print", "range", "sorted"),
    *("super", "type"),
}
_OTHER_BUILTINS = vars(builtins).keys() - _MAKE_SETS - _SHOW_THE_ORDER - _IGNORE_THE_ORDER


def may_vary_by_process(statements: Iterable[ast.stmt], is_a_server: bool) -> bool:
    """Return False only if an answer uses no address and no foreign module, and never goes through a set.

    Args:
        statements: all of the answer's code.
        is_a_server: whether the answer is a class of servers. Any other answer may get sets as its arguments.
    """
    nodes = [node for statement in statements for node in ast.walk(statement)]
    may_have_a_set = not is_a_server or any(map(_may_give_a_set, nodes))
    return any(map(_is_foreign, nodes)) or (may_have_a_set and any(map(_may_show_the_order, nodes)))


def _is_foreign(node: ast.AST) -> bool:
    """Return whether a node uses something of which we know too little, such as `id` or the text of a value."""
    match node:
        case ast.ImportFrom(module="dataclasses", names=names):
            return any(alias.name != "replace" for alias in names)
        case ast.ImportFrom(module=module):
            return module not in _OUR_MODULES
        case ast.Name(id=name):
            return name in _OTHER_BUILTINS or name.startswith("__")
        case ast.Attribute(attr=name) | ast.FunctionDef(name=name):
            return name.startswith("__") or name == "format"
        case ast.BinOp(op=ast.Mod(), left=ast.Constant(value=str())):
            return True
    return isinstance(node, ast.Import | ast.JoinedStr)


def _may_give_a_set(node: ast.AST) -> bool:
    match node:
        case ast.Name(id=name):
            return name in _MAKE_SETS
        case ast.Attribute(attr=name) | ast.FunctionDef(name=name):
            return name in _MAKE_SETS or name in NAMES_WITH_SETS
    return isinstance(node, ast.Set | ast.SetComp | ast.MatchClass)


def _may_show_the_order(node: ast.AST) -> bool:
    match node:
        case ast.For(iter=ast.Attribute(attr="peers")) | ast.AugAssign(value=ast.Constant()):
            return False
        case ast.Name(id=name) | ast.Attribute(attr=name):
            return name in _SHOW_THE_ORDER
        case ast.Tuple(ctx=ast.Store()) | ast.List(ctx=ast.Store()) | ast.Subscript(ctx=ast.Store()):
            return True
        case ast.AugAssign(op=ast.Add()) | ast.keyword(arg="key" | None):  # with a key, the first of equals wins
            return True
    return isinstance(node, ast.For | ast.comprehension | ast.Starred | ast.YieldFrom)
