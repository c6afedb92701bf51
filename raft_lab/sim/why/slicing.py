"""Slice backwards: find the student's lines on which the wrong part of an outcome depends, and how directly."""

import ast
from collections.abc import Iterable, Iterator

from raft_lab.guard.tracing.trace import Trace, Visit
from raft_lab.sim.why.comparing import ANSWERS, FIELDS, OF_A_ROLE, SENT, TIMER, Comparison, Part

_ACTIONS = {TIMER: ("reset_election_timer",), ANSWERS: ("answer", "redirect", "apply"), "machine": ("apply",)}
_FOLLOWS = 0.7  # the distance of a message or an answer, if a field is wrong, too


def writers_of(comparison: Comparison, trace: Trace) -> dict[Visit, float]:
    """Return the student's lines that made the wrong parts, also through our methods, each with its distance."""
    has_a_wrong_field = any(part.name in FIELDS for part in comparison.own.parts)
    distances: dict[Visit, float] = {}
    for part in comparison.own.parts:
        distance = _FOLLOWS if has_a_wrong_field and part.name not in FIELDS else 0.0
        for visit in _writers(part, trace, comparison.is_page):
            for own in _students_behind(visit, trace):
                distances[own] = min(distance, distances.get(own, distance))
    return distances


def _writers(part: Part, trace: Trace, is_page: bool) -> Iterator[Visit]:
    if part.name == SENT:
        route = part.kind, part.recipient
        yield from (each.visit for each in trace.sendings if (type(each.message).__name__, each.message.dst) == route)
        return
    # Only the engine's roles contain other fields.
    fields = {part.name, "role"} if part.name in OF_A_ROLE and not is_page else {part.name}
    for visit in trace.visits:
        has_changed = any(change.affects(part.name) for change in visit.changes)
        if has_changed or fields & _assigned_in(visit) or set(visit.actions) & set(_ACTIONS.get(part.name, ())):
            yield visit


def _assigned_in(visit: Visit) -> set[str]:
    """Return the fields that a student's line assigns, even if they keep their values."""
    if not (visit.call.function.is_students and isinstance(visit.node, ast.Assign | ast.AugAssign)):
        return set()
    return {each.attr for each in ast.walk(visit.node) if isinstance(each, ast.Attribute) and _is_stored(each)}


def _is_stored(node: ast.Attribute) -> bool:
    return isinstance(node.ctx, ast.Store)


def _students_behind(visit: Visit, trace: Trace) -> list[Visit]:
    """Return the student's line that led to a line. If none did, our code has acted on what their methods returned."""
    if (own := visit.own()).call.function.is_students:
        return [own]
    return [each for each in _results_for_the_engine(trace) if each.index < visit.index]


def _results_for_the_engine(trace: Trace) -> list[Visit]:
    """Return the lines in which the student's methods return a value to our code."""
    return [
        visit
        for visit in trace.visits
        if visit.call.function.is_students
        and isinstance(visit.node, ast.Return)
        and visit.node.value
        and not (visit.call.caller and visit.call.caller.call.function.is_students)
    ]


def sliced(writers: dict[Visit, float], *, blames_conditions: bool) -> dict[Visit, float]:
    """Return the lines that some depend on, with their distances. If they ran in vain, conditions are near."""
    by_value, by_condition = (1.0, 0.3) if blames_conditions else (0.5, 1.5)
    distances, waiting = dict(writers), sorted(writers, key=lambda visit: visit.index)
    for visit in waiting:  # it grows by what these depend on
        costs = [(source, by_value) for source in _students(each.own() for each in visit.sources)]
        costs += [(each, by_condition + 0.2 * place) for place, each in enumerate(_students(visit.controls()))]
        for source, cost in costs:
            if source not in distances or distances[visit] + cost < distances[source]:
                distances[source] = distances[visit] + cost
                waiting.append(source)
    return distances


def _students(visits: Iterable[Visit]) -> list[Visit]:
    return [visit for visit in visits if visit.call.function.is_students]
