"""Rank the student's lines in a step that differs from Raft's, and group those that one step cannot tell apart.

A line whose switch repairs the whole step comes first, then one that repairs a part, and then the slice.
Among equals, a line that works something out comes before one that only passes it on. The weights were tuned on
wrong answers; `tests/benchmarks/why.py` measures them on others.
"""

import ast
import math
from collections.abc import Sequence
from dataclasses import dataclass

from raft_lab.guard.tracing.sites import Site
from raft_lab.guard.tracing.source import own_parts
from raft_lab.guard.tracing.trace import Trace, Visit
from raft_lab.sim.why.comparing import Comparison
from raft_lab.sim.why.slicing import sliced, writers_of
from raft_lab.sim.why.switches import How, Repair

MAX_TIES = 3
_WHOLE, _PART = 10.0, 3.0
_WORKS_IT_OUT = {How.FLIP: 3.0, How.REPLACE: 2.5, How.SKIP: 1.0}
_COMBINES = 1.5
_DROPS_ITS_RESULT = 8.0


@dataclass(eq=False)
class Suspect:
    """A line that ran.

    Attributes:
        visit: its most telling execution.
        number: the line. In a statement of several lines, it is that of the switch.
        score: the higher, the sooner it is marked.
        distance: its place in the slice, or None if what differs does not depend on it.
        repair: its best switch, or None.
        only_tests_it: whether that switch only flips a variable or a result that another line has worked out.
        is_idle: whether it drops the result of a call that changes nothing.
    """

    visit: Visit
    number: int
    score: float
    distance: float | None = None
    repair: Repair | None = None
    only_tests_it: bool = False
    is_idle: bool = False

    @property
    def standing(self) -> tuple[object, ...]:
        """What is known about it. Lines with the same standing share a sentence."""
        if self.repair:
            return self.repair.is_whole or self.repair.left.parts, self.only_tests_it
        return self.is_idle, self.distance is None, None


def suspects_in(comparison: Comparison, trace: Trace, repairs: Sequence[Repair]) -> list[Suspect]:
    """Return the student's lines that ran, the likeliest first."""
    visits = [each for each in trace.visits if each.call.function.is_students and each.call.function.name != "__init__"]
    distances = sliced(writers_of(comparison, trace), blames_conditions=comparison.is_only_too_much())
    by_statement: dict[object, list[Visit]] = {}
    for visit in sorted(visits, key=lambda each: (distances.get(each, math.inf), -each.index)):
        by_statement.setdefault(_place_of(visit), []).append(visit)

    found = [_by_the_slice(each[0], distances.get(each[0])) for each in by_statement.values() if each[0].node]
    for suspect in found:
        if comparison.undone() and _is_idle(suspect.visit, trace):
            suspect.is_idle, suspect.score = True, suspect.score + _DROPS_ITS_RESULT
    for repair in repairs:
        site = repair.switch.site
        if candidates := by_statement.get((site.function.code, site.statement.lineno, site.statement.col_offset)):
            visit = next((each for each in candidates if _shows(each, repair)), candidates[0])
            found.append(_by_a_switch(_by_the_slice(visit, distances.get(visit)), repair, comparison, trace))
    return _best_of_each_line(found)


def _best_of_each_line(suspects: list[Suspect]) -> list[Suspect]:
    switched = {_place_of(each.visit) for each in suspects if each.repair}
    best: dict[object, Suspect] = {}
    for each in sorted(suspects, key=lambda each: -each.score):
        if each.repair or each.is_idle or _place_of(each.visit) not in switched:
            best.setdefault((each.visit.call.function.code, each.number), each)
    return list(best.values())


def _place_of(visit: Visit) -> object:
    return visit.call.function.code, visit.number, visit.node.col_offset if visit.node else 0


def _shows(visit: Visit, repair: Repair) -> bool:
    """Return whether a flipped condition had the other value in this execution of its line."""
    switch = repair.switch
    if switch.site.node is getattr(visit.node, "test", None):
        return visit.truth is not switch.truth
    return switch.how is not How.FLIP or any(
        each.value is not switch.truth for each in visit.seen.get(switch.site.node, ())
    )


def _by_the_slice(visit: Visit, distance: float | None) -> Suspect:
    """A longer line has more room for a mistake."""
    assert visit.node is not None
    size = sum(isinstance(part, ast.Name | ast.Attribute | ast.Constant) for part in own_parts(visit.node))
    nearness = 0.0 if distance is None else max(0.3, 1.5 - 0.3 * distance)
    return Suspect(visit, visit.number, nearness + 0.25 * math.log1p(size) + visit.index / 10_000, distance)


def _by_a_switch(suspect: Suspect, repair: Repair, comparison: Comparison, trace: Trace) -> Suspect:
    switch = repair.switch
    wrong, left = ({part.name for part in each.parts} for each in (comparison.own, repair.left))
    suspect.repair, suspect.number = repair, getattr(switch.site.node, "lineno", suspect.number)
    passes_on = switch.how is not How.SKIP and _passes_on(switch.site, suspect.visit, trace)
    suspect.only_tests_it = passes_on and switch.how is How.FLIP and not isinstance(switch.site.node, ast.BoolOp)
    suspect.score += _WHOLE if repair.is_whole else _PART * (1.2 - len(left) / len(wrong))
    if not passes_on:
        bonus = _WORKS_IT_OUT[switch.how]
    elif suspect.only_tests_it:
        bonus = 0.0
    else:
        bonus = _COMBINES
    suspect.score += bonus * (1 if repair.is_whole else 0.2)
    suspect.score += 0.01 * (switch.turn is None)
    return suspect


def _passes_on(site: Site, visit: Visit, trace: Trace) -> bool:
    """Return whether an expression is only a variable, the result of a student's function, or a combination."""
    node = site.node
    while isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
        node = node.operand
    if isinstance(node, ast.Call | ast.Attribute):
        called = node.func if isinstance(node, ast.Call) else node
        name = getattr(called, "attr", getattr(called, "id", ""))
        calls = (call for call in trace.calls if call.function.is_students and call.caller is visit)
        return any(call.function.name == name for call in calls)
    return isinstance(node, ast.Name | ast.BoolOp)


def _is_idle(visit: Visit, trace: Trace) -> bool:
    if not isinstance(visit.node, ast.Expr) or visit.changes or visit.actions:
        return False
    has_a_result = any(seen.value is not None for seen in visit.seen.get(visit.node.value, ()))
    return has_a_result and not any(call.caller is visit for call in trace.calls)


def groups_of(suspects: Sequence[Suspect]) -> list[list[Suspect]]:
    """Return the suspects in groups with the same standing. In each group, they are in the order of their lines."""
    groups, waiting = [], list(suspects)
    while waiting:
        size = MAX_TIES if waiting[0].repair else 2
        group = [each for each in waiting if each.standing == waiting[0].standing][:size]
        waiting = [each for each in waiting if each not in group]
        groups.append(sorted(group, key=lambda each: each.number))
    return groups
