"""Choose the values that a line shows: what decided its condition, or else all that it read."""

import ast
from collections.abc import Iterator

from raft_lab.guard.tracing.source import Case, own_parts
from raft_lab.guard.tracing.trace import Call, Seen, Visit

_WHOLE = (ast.Name, ast.Attribute, ast.Subscript)
_BLOCKS = (ast.stmt, ast.match_case, ast.ExceptHandler)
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
    return is_near_the_top and any(visit.seen for visit in call.visits)


def conditions(visit: Visit) -> list[ast.expr]:
    """Return the parts of a line's conditions that decided them: the one that cut it short, or else all."""
    node = visit.node
    loops = (part for part in (own_parts(node) if node else ()) if isinstance(part, ast.comprehension))
    tests = [test for loop in loops for test in loop.ifs if test in visit.seen]
    if isinstance(node, ast.If | ast.While):
        tests += [node.test] if node.test in visit.seen or not isinstance(node, Case) else []
    elif isinstance(value := getattr(node, "value", None), ast.BoolOp | ast.Compare):
        tests.append(value)
    return [part for test in tests for part in _deciding(visit, test)]


def truth_of(visit: Visit, condition: ast.expr) -> bool | None:
    """Return whether one of the `conditions` held, or None if that is not known, or differed between rounds."""
    if condition is getattr(visit.node, "test", None) and visit.truth is not None:
        return visit.truth
    truths = {each.value if type(each.value) is bool else each.truth for each in visit.seen.get(condition, ())}
    return truths.pop() if len(truths) == 1 else None


def _deciding(visit: Visit, node: ast.expr) -> list[ast.expr]:
    if isinstance(node, ast.UnaryOp) and isinstance(node.operand, ast.BoolOp):
        return _deciding(visit, node.operand)
    if not isinstance(node, ast.BoolOp):
        return [node]
    ran = [part for part in node.values if any(inner in visit.seen for inner in ast.walk(part))]
    results = [each.value for each in visit.seen.get(node, ())]
    is_cut_short = len(results) == 1 and results[0] is isinstance(node.op, ast.Or)
    if not results:  # inside another `and` or `or`, it reports no value of its own
        is_cut_short = bool(ran) and truth_of(visit, ran[-1]) is isinstance(node.op, ast.Or)
    return [atom for part in (ran[-1:] if is_cut_short else ran) for atom in _deciding(visit, part)]


def values_of(visit: Visit, *, only_deciding: bool = True) -> list[tuple[ast.expr, Seen]]:
    """Return the parts of a line that have a value to show.

    In a comprehension or a lambda, a part comes once for each round, unless it was the same in all. The text of a round
    is '' if its value is too large.
    """
    if visit.node is None or visit.call.is_withheld:
        return []
    parts: list[ast.AST] = [*(conditions(visit) if only_deciding else ())] or [visit.node]
    nodes = dict.fromkeys(node for part in parts for node in _inputs(visit, part))
    found = []
    for node in nodes:
        rounds = visit.seen[node]
        if not (rounds[0].site and rounds[0].site.bound_by in nodes):  # its comprehension shows each round once
            is_constant = len({(each.path, each.text) for each in rounds}) == 1
            found += [(node, each) for each in (rounds[-1:] if is_constant else rounds)]
    return found


def _inputs(visit: Visit, node: ast.AST) -> Iterator[ast.expr]:
    """Yield the largest parts of an expression that have a value of their own."""
    rounds = visit.seen.get(node, [])
    if isinstance(node, ast.expr) and any(each.text for each in rounds) and _is_whole(visit, node, rounds[-1]):
        if rounds[-1].path not in _OBVIOUS:
            yield node
        parts = _with_inputs_of_their_own(node)
    else:
        parts = _parts_of(node)
    yield from (inner for part in parts for inner in _inputs(visit, part))


def _is_whole(visit: Visit, node: ast.expr, seen: Seen) -> bool:
    if not isinstance(node, ast.Call):
        return isinstance(node, _WHOLE)
    is_result = seen.origin is not None and seen.origin.kind == "result"
    is_number = seen.kind in (int, float) and (isinstance(node.func, ast.Attribute) or ast.unparse(node.func) == "len")
    return (is_result or is_number) and not (isinstance(visit.node, ast.Expr) and node is visit.node.value)


def _with_inputs_of_their_own(node: ast.expr) -> list[ast.AST]:
    """Return the parts of a value that are worth showing beside it: an index that is computed, and comprehensions."""
    if isinstance(node, ast.Subscript) and not isinstance(node.slice, ast.Name):
        return [node.slice]
    return [part for part in ast.walk(node) if hasattr(part, "generators") or isinstance(part, ast.NamedExpr)]


def _parts_of(node: ast.AST) -> list[ast.AST]:
    match node:
        case ast.Call(called, arguments, named):
            return [called.value if isinstance(called, ast.Attribute) else called, *arguments, *named]
        case ast.Attribute():
            return []
        case ast.Subscript(_, index, ast.Store() | ast.Del()):
            return [index]
        case ast.comprehension(variables, items, tests):
            return [items, variables, *tests]
    parts = [part for part in ast.iter_child_nodes(node) if not isinstance(part, _BLOCKS)]
    return sorted(parts, key=lambda part: not isinstance(part, ast.comprehension))
