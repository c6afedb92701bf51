"""Find the condition that kept a line from running, or a field from changing."""

import ast
import functools
import itertools
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from raft_lab.guard.reading import blocks_of
from raft_lab.guard.tracing.source import Case, Function, function_of, last_line_of
from raft_lab.guard.tracing.trace import Trace, Visit
from raft_lab.sim.actions import Deliver
from raft_lab.sim.why.hop import Hop, shown_for
from raft_lab.sim.why.origins import steps_of, why_field
from raft_lab.sim.why.steps import trace_of

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

MAX_TRACED = 25  # steps for one question
_CHANGING_METHODS = ("append", "extend", "add", "pop", "remove", "discard", "update", "clear", "insert")
_LEAVING = (ast.Return, ast.Continue, ast.Break, ast.Raise)


def why_stayed(step: "Step", name: str, key: str) -> Hop | None:
    """Return the latest line that could have changed a field since its last change, but did not; or None.

    That is a condition which turned away from an assignment, or an assignment of the same value. If there is neither,
    it is a condition which turned away from calling a method that assigns the field.
    """
    since = why_field(step, name, key).step
    later = itertools.takewhile(lambda each: each is not since, (each for each, _ in steps_of(step, name)))
    steps = list(itertools.islice(_of_each_kind(later, key.removesuffix("]").partition("[")[2]), MAX_TRACED))
    hops = (_kept_in(each, name, key, through_calls) for through_calls in (False, True) for each in steps)
    return next(filter(None, hops), None)


def why_kept_in(step: "Step", name: str, key: str) -> Hop | None:
    """Do what `why_stayed` does, but look only at this step."""
    return _kept_in(step, name, key, through_calls=False) or _kept_in(step, name, key, through_calls=True)


def _kept_in(step: "Step", name: str, key: str, through_calls: bool) -> Hop | None:
    """Of several conditions, take the first. The later ones often follow from it."""
    field, _, peer = key.removesuffix("]").partition("[")
    trace = trace_of(step)
    for visit in reversed(trace.visits):
        if visit.node and field in _assigned_by(visit.node) and _is_about(visit, peer) and not visit.call.is_layer:
            return Hop(step, f"{name} left `{key}` as it was", shown_for(visit), _field=(name, key))
    for visit, line in _skipped_lines(trace.visits):
        if _reaches(line, trace, _assigned_by, field) if through_calls else field in _assigned_by(line):
            return _kept_from(step, visit, line.lineno, f"{name}’s `{key}` stayed", (name, key))
    return None


def _skipped_lines(visits: Iterable[Visit]) -> Iterator[tuple[Visit, ast.stmt]]:
    """Yield each condition with each line that it kept from running. Those of layers explain least, and come last."""
    for visit in sorted(visits, key=lambda visit: visit.call.is_layer):
        wrapped = visit.call.wraps
        lines = skipped_by(visit)
        if not (wrapped and any(wrapped.function.name in _called_by(line) for line in lines)):  # it ran another way
            yield from ((visit, line) for line in lines)


def _of_each_kind(steps: "Iterator[Step]", peer: str) -> "Iterator[Step]":
    """Leave out repetitions, such as all but the latest heartbeats. The field of one peer depends on its messages."""
    seen = set()
    for step in steps:
        message = step.action.message if isinstance(step.action, Deliver) else None
        facts = [getattr(message, name, None) for name in ("src", "success", "vote_granted", "match_index")]
        kind = type(step.action), type(message), *facts, bool(getattr(message, "entries", ()))
        if kind not in seen and not (peer in step.world.servers and message and message.src != peer):
            seen.add(kind)
            yield step


def _is_about(visit: Visit, peer: str) -> bool:
    targets = [each.slice for each in getattr(visit.node, "targets", ()) if isinstance(each, ast.Subscript)]
    return not peer or all(str(seen.value) == peer for target in targets for seen in visit.seen.get(target, ()))


def why_not(step: "Step", function: Function, number: int) -> Hop | None:
    """Return the condition in a step that kept a line from running, or None if its function was not even near."""
    visits = trace_of(step).visits
    inside = [visit for visit in visits if visit.call.function.code == function.code]
    for visit in reversed(inside):
        if any(line.lineno <= number <= (line.end_lineno or 0) for line in skipped_by(visit)):
            return _kept_from(step, visit, number, f"line {number} did not run")
    return None if inside else why_not_called(step, function.name)


def why_not_called(step: "Step", method: str) -> Hop | None:
    """Return the last condition in a step that kept a method from being called, also through others; or None."""
    trace = trace_of(step)
    for visit, line in _skipped_lines(reversed(trace.visits)):
        if method in _called_by(line) or _reaches(line, trace, _called_by, method):
            has_run = any(method in each.actions or method == each.call.function.name for each in trace.visits)
            words = f"one call of `{method}` was left out" if has_run else f"`{method}` was not called"
            return _kept_from(step, visit, line.lineno, words)
    return None


def _kept_from(step: "Step", visit: Visit, number: int, words: str, field: tuple[str, str] | None = None) -> Hop:
    if visit.call.is_withheld:
        return Hop(step, words, shown_for(visit), _field=field)
    cause = "the loop had nothing to go through"
    if visit.truth is not None:
        cause = f"the condition was {str(visit.truth).lower()}"
    return Hop(step, f"{words}, as {cause}", visit, (visit.call.function, number), field)


def skipped_by(visit: Visit) -> list[ast.stmt]:
    """Return the statements that a condition or an empty loop kept from running, with those inside them."""
    node, call, function = visit.node, visit.call, visit.call.function.node
    skipped: list[ast.stmt] = []
    if isinstance(node, ast.For) and visit.seen and not visit.results and node.body[0].lineno > last_line_of(node):
        skipped = node.body
    elif isinstance(node, Case):
        skipped = [] if visit.truth else node.body
    elif isinstance(node, ast.If | ast.While) and visit.truth is not None and function:
        taken, skipped = (node.body, node.orelse) if visit.truth else (node.orelse, node.body)
        if taken and isinstance(taken[-1], _LEAVING):
            skipped = [*skipped, *_left_behind(function, node, taken[-1])]
    ran = {each.node for each in call.visits} if skipped else set()
    return [inner for each in skipped for inner in _statements_in(each) if inner not in ran]


def _left_behind(outer: ast.stmt, condition: ast.stmt, jump: ast.stmt) -> list[ast.stmt]:
    """Return what follows a condition in the blocks that a jump leaves. `continue` and `break` leave only a loop."""
    left: list[ast.stmt] = []
    while outer is not condition:
        block, inner = next((one, s) for one in blocks_of(outer) for s in one if condition in _statements_in(s))
        if (
            isinstance(outer, ast.For | ast.While)
            and block is outer.body
            and isinstance(jump, ast.Continue | ast.Break)
        ):
            left = []
        left, outer = [*block[block.index(inner) + 1 :], *left], inner
    return left


@functools.lru_cache(maxsize=4096)
def _statements_in(node: ast.stmt) -> list[ast.stmt]:
    return sorted((each for each in ast.walk(node) if isinstance(each, ast.stmt)), key=lambda each: each.lineno)


@functools.lru_cache(maxsize=4096)
def _assigned_by(statement: ast.stmt) -> frozenset[str]:
    """Return the fields that a simple statement may change. The engine changes a peer's record with `replace`."""
    if blocks_of(statement):
        return frozenset()
    names = set()
    for node in ast.walk(statement):
        match node:
            case ast.Attribute(ctx=ast.Store() | ast.Del(), attr=name):
                names.add(name)
            case ast.Subscript(ast.Attribute(attr=name), ctx=ast.Store() | ast.Del()):
                names.add(name)
            case ast.Call(ast.Attribute(ast.Attribute(attr=name), method)) if method in _CHANGING_METHODS:
                names.add(name)
            case ast.Call(ast.Name("replace" | "Progress"), keywords=keywords):
                names.update(keyword.arg or "" for keyword in keywords)
            case ast.Call(ast.Name("Candidate")):
                names.add("votes")
            case ast.Call(ast.Attribute(attr="become_leader")):
                names.add("role")
    return frozenset(names)


@functools.lru_cache(maxsize=4096)
def _called_by(statement: ast.stmt) -> frozenset[str]:
    """Return the functions that a simple statement calls, with the methods of the server and of its host."""
    nodes = () if blocks_of(statement) else ast.walk(statement)
    calls = (ast.unparse(node.func).rpartition(".") for node in nodes if isinstance(node, ast.Call))
    return frozenset(name for owner, _, name in calls if owner in ("", "self", "self.host", "super()"))


def _reaches(statement: ast.stmt, trace: Trace, names_in: Callable[[ast.stmt], frozenset[str]], wanted: str) -> bool:
    """Return whether a statement leads to a method of the server in which a statement assigns or calls a name."""
    server = next((each.kind for each in trace.calls[0].variables.values() if each.path == "self"), None) or object
    names = set(_called_by(statement))
    waiting = list(names)
    for name in waiting:  # it grows by what these call
        for inner in _statements_of_method(server, name):
            if wanted in names_in(inner):
                return True
            waiting += _called_by(inner) - names
            names |= _called_by(inner)
    return False


def _statements_of_method(server: type, name: str) -> Iterator[ast.stmt]:
    """Yield the statements of a method, and of those that it overrides and calls, as a layer does."""
    for cls in server.__mro__:
        if code := getattr(vars(cls).get(name), "__code__", None):
            yield from function_of(code).statements.values()
            if "super" not in code.co_names:
                return
