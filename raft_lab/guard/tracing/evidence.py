"""Choose the values that a line shows: what decided its condition, or else all that it read."""

import ast
from collections.abc import Iterator

from raft_lab.guard.reading import UNKNOWN
from raft_lab.guard.tracing.trace import Call, Seen, Visit

_WHOLE = (ast.Name, ast.Attribute, ast.Subscript)
_OBVIOUS = ("self.id", "self.peers")


def is_worth_showing(call: Call) -> bool:
    """Return whether a call is the student's, a handler, or does or decides something. Not all of our helpers do."""
    if call.function.is_students or any(visit.changes or visit.actions for visit in call.visits):
        return True
    caller = call.caller_outside_layers()
    if call.is_layer or (caller and caller.call.is_layer):
        return False
    if caller is None or (call.function.node and call.function.node.decorator_list):
        return call.function.name.startswith("on_")
    above = caller.call.function
    is_near_the_top = above.is_students or above.name.startswith("on_")
    return is_near_the_top and any(visit.seen.keys() - {getattr(visit.node, "value", None)} for visit in call.visits)


def conditions(visit: Visit) -> list[ast.expr]:
    """Return the parts of a line's conditions that decided them: the one that cut it short, or else all."""
    node = visit.node
    loops = (inner.generators[0] for inner in visit.seen if isinstance(inner, ast.ListComp | ast.GeneratorExp))
    tests = [test for loop in loops for test in loop.ifs]
    if isinstance(node, ast.If | ast.While):
        tests.append(node.test)
    elif isinstance(value := getattr(node, "value", None), ast.BoolOp | ast.Compare):
        tests.append(value)
    return [part for test in tests for part in _deciding(visit, test)]


def truth_of(visit: Visit, condition: ast.expr) -> bool | None:
    """Return whether one of the `conditions` held, or None if that is not known, or differed between rounds."""
    if condition is getattr(visit.node, "test", None) and visit.truth is not None:
        return visit.truth
    truths = {each.value if type(each.value) is bool else None for each in visit.seen.get(condition, ())}
    return truths.pop() if len(truths) == 1 else None


def _deciding(visit: Visit, node: ast.expr) -> list[ast.expr]:
    if isinstance(node, ast.UnaryOp) and isinstance(node.operand, ast.BoolOp):
        return _deciding(visit, node.operand)
    if not isinstance(node, ast.BoolOp):
        return [node]
    ran = [part for part in node.values if part in visit.seen]
    *earlier, result = visit.seen.get(node) or [Seen(UNKNOWN)]
    is_cut_short = not earlier and result.value is isinstance(node.op, ast.Or)
    return [atom for part in (ran[-1:] if is_cut_short else ran) for atom in _deciding(visit, part)]


def values_of(visit: Visit, *, only_deciding: bool = True) -> list[tuple[ast.expr, Seen]]:
    """Return the parts of a line that have a value to show. In a comprehension, a part may come several times."""
    if visit.node is None or visit.call.is_withheld:
        return []
    parts: list[ast.AST] = [*(conditions(visit) if only_deciding else ())] or [visit.node]
    nodes = dict.fromkeys(node for part in parts for node in _inputs(visit, part))
    distinct = {(node, each.path, each.text): each for node in nodes for each in visit.seen[node] if each.text}
    return [(node, seen) for (node, _, _), seen in distinct.items()]


def _inputs(visit: Visit, node: ast.AST) -> Iterator[ast.expr]:
    """Yield the largest parts of an expression that have a value of their own."""
    seen = visit.seen[node][-1] if node in visit.seen else None
    parts = list(ast.iter_child_nodes(node))
    is_whole = isinstance(node, _WHOLE)
    if isinstance(node, ast.Call):
        is_method = isinstance(node.func, ast.Attribute)
        is_result = seen is not None and seen.origin is not None and seen.origin.kind == "result"
        is_number = seen is not None and type(seen.value) is int and (is_method or ast.unparse(node.func) == "len")
        is_whole = (is_result or is_number) and not (isinstance(visit.node, ast.Expr) and node is visit.node.value)
        parts = [*([node.func.value] if isinstance(node.func, ast.Attribute) else []), *node.args, *node.keywords]
    if seen and seen.text and is_whole and isinstance(node, ast.expr):
        if seen.path not in _OBVIOUS:
            yield node
        if isinstance(node, ast.Subscript) and not isinstance(node.slice, ast.Name):
            yield from _inputs(visit, node.slice)
    elif not isinstance(node, ast.Attribute) or (seen is None and node.value in visit.seen):
        yield from (inner for part in parts if not isinstance(part, ast.stmt) for inner in _inputs(visit, part))
