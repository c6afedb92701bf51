"""Encode the code of one step. Of each function, the browser gets its most telling call, and of each line, one visit.

If a student's function was called several times, `each_call` also has the lines of each call by itself.
"""

import ast
import dataclasses
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import groupby

from raft_lab.guard.tracing.disclosure import Disclosure, disclosure_of
from raft_lab.guard.tracing.evidence import conditions, is_worth_showing, truth_of, values_of
from raft_lab.guard.tracing.fields import shown
from raft_lab.guard.tracing.listing import decision_of
from raft_lab.guard.tracing.source import Function
from raft_lab.guard.tracing.trace import Call, Seen, Trace, Visit, net_changes
from raft_lab.raft import Message
from raft_lab.sim import Step, actions
from raft_lab.view.payload import Json, cut
from raft_lab.view.workbench.functions import FunctionTable

_MAX_MESSAGES = 24  # that one step sends
_MAX_CALLS = 6  # of one function, besides the most telling one
_MAX_ROUNDS = 8  # of a value in a comprehension
_ALWAYS = ("match_index", "prev_log_index", "entries", "leader_commit")  # fields of messages
_NEVER = ("src", "dst", "sent_at")

type _Encode = Callable[[Visit], Json]


def encode_code(
    step: Step, trace: Trace, table: FunctionTable, marked: Visit | Call | None = None, ties: Sequence[Visit] = ()
) -> Json:
    """Return a step's event, lines and effects. The marked line and its `ties` show all that they read."""
    lit = [marked, *ties, *marked.guards()] if isinstance(marked, Visit) else []
    calls: dict[int, list[Call]] = defaultdict(list)
    for call in sorted(trace.calls, key=_is_layer):
        is_inside_closed = _is_closed(call) and call.caller is not None and _is_closed(call.caller.call)
        is_lit = any(visit.call is call for visit in lit)
        if not is_inside_closed and (is_lit or _is_worth_a_block(call, trace)):
            calls[table.number_of(call.function, is_withheld=_is_closed(call))].append(call)
    return {
        "step": step.id,
        "actor": step.action.actor if step.action else "",
        "event": _event_of(step.action),
        "blocks": [
            {"function": number, **_block(each, trace, lit, marked in each, ties)} for number, each in calls.items()
        ],
        "own": table.numbers_in(step.world.behaviour),
        "changes": _changes_in(trace.visits),
        "sends": [_message(message) for message in step.transition.sent[:_MAX_MESSAGES]],
        "obstacle": trace.obstacle,
        **({"is_repeated": True} if trace.is_repeated else {}),
    }


def encode_visit(visit: Visit) -> Json:
    """Return one line, with what it has decided or changed, and without a mark."""
    return _line(visit, lit=(), is_in_marked_method=False, ties=())


def all_seen(visit: Visit) -> list[Seen]:
    """Return the values that a line has read. The browser refers to them by their places in this list."""
    return [seen for values in visit.seen.values() for seen in values]


def _is_closed(call: Call) -> bool:
    """Return whether a call shows only its name and its effects."""
    return call.is_withheld or (call.function.node is None and not call.function.is_students)


def _is_layer(call: Call) -> bool:
    """Return whether a call belongs below the handlers. Around a closed handler, a closed layer stands for both."""
    return call.is_layer and not (_is_closed(call) and call.wraps and _is_closed(call.wraps))


def _is_worth_a_block(call: Call, trace: Trace) -> bool:
    if _is_closed(call):
        has_effects = any(visit.changes or visit.actions for visit in trace.inside(call))
        return has_effects or (call.function.name.startswith("on_") and not _is_layer(call))
    return is_worth_showing(call)


def _is_folded(call: Call) -> bool:
    """Return whether a call is a part of our answer to a task that the reader has not solved yet."""
    return any(disclosure_of(each.function.code) is Disclosure.FOLDED for each in call.ours_up_to_the_student())


# --- Blocks ---
def _block(calls: list[Call], trace: Trace, lit: Sequence[Visit], is_marked_whole: bool, ties: Sequence[Visit]) -> Json:
    """Encode the most telling of a function's calls."""
    visits = [visit for call in calls for visit in call.visits]
    call = _most_telling(visits, lit).call if visits else calls[-1]
    layer = {"is_layer": True} if _is_layer(call) else {}
    if _is_closed(call):
        inside = [visit for each in calls for visit in trace.inside(each)]
        is_marked = bool(lit) and lit[0] in inside and _is_closed(lit[0].call)
        return {"effects": _changes_in(inside), "lines": {}, "ran": [], "is_marked": is_marked, **layer}
    encoded = partial(_line, lit=lit, is_in_marked_method=is_marked_whole, ties=ties)
    has_several = len(calls) > 1 and call.function.is_students
    return {
        "effects": _changes_in(visits),
        "lines": _lines(call, visits, lit, encoded),
        **({"each_call": list(_each_call(calls, call, lit, encoded))} if has_several else {}),
        "ran": sorted({visit.number for visit in visits}),
        "call": [calls.index(call) + 1, len(calls)],
        "unread": list(_unread_parameters(call)),
        "is_marked": is_marked_whole or any(each.call is call for each in (*lit[:1], *ties)),
        "is_folded": _is_folded(call),
        **layer,
    }


def _each_call(calls: list[Call], telling: Call, lit: Sequence[Visit], encoded: _Encode) -> Iterator[Json]:
    for number, call in enumerate(calls, start=1):
        if call is telling or number > len(calls) - _MAX_CALLS:
            lines = _lines(call, call.visits, lit, encoded)
            yield {"number": number, "lines": lines, "effects": _changes_in(call.visits)}


def _lines(call: Call, printing: list[Visit], lit: Sequence[Visit], encoded: _Encode) -> Json:
    """Encode the lines of one call by their numbers, with all that the visits in `printing` have printed."""
    by_line: dict[int, list[Visit]] = defaultdict(list)
    for visit in call.visits:
        by_line[visit.number].append(visit)
    lines = {str(number): _whole_line(each, lit, encoded) for number, each in by_line.items()}
    for visit in printing:
        if visit.printed:
            line = lines.setdefault(str(visit.number), {"visit": visit.index})
            line["printed"] = line.get("printed", "") + visit.printed
    for line in lines.values():
        if "printed" in line:
            line["printed"] = cut(line["printed"].rstrip())
    return lines


def _whole_line(visits: list[Visit], lit: Sequence[Visit], encoded: _Encode) -> Json:
    """Encode a line's most telling visit. If that is the body of `if done: return`, add what the condition read."""
    visit = _most_telling(visits, lit)
    line = encoded(visit)
    heads = [each for each in visits if each.index < visit.index and each.node is visits[0].node is not visit.node]
    if heads and heads[-1].truth is not None:
        head = encoded(heads[-1])
        # A `place` counts within one visit, so these values cannot be asked about.
        values = [{name: each[name] for name in each if name != "place"} for each in head.get("values", ())]
        line = head | line | {"values": [*values, *line.get("values", ())]}
    return line


def _most_telling(visits: Sequence[Visit], lit: Sequence[Visit]) -> Visit:
    """Prefer the marked line and its conditions, then an error, then a change, and then the latest with values."""

    def rank(visit: Visit) -> tuple[int, ...]:
        nearness = len(lit) - lit.index(visit) if visit in lit else 0
        return nearness, bool(visit.error), bool(visit.changes), bool(visit.seen or visit.results), visit.index

    return max(visits, key=rank)


def _line(visit: Visit, lit: Sequence[Visit], is_in_marked_method: bool, ties: Sequence[Visit]) -> Json:
    function, is_marked = visit.call.function, visit in (*lit[:1], *ties)
    tests = conditions(visit) if visit.node else []
    # A call that changes nothing, such as `self.votes.add(self.id)`, would have nothing else to click.
    is_idle = isinstance(visit.node, ast.Expr) and not (visit.changes or visit.actions)
    shows_all = is_marked or bool(visit.error) or (is_in_marked_method and is_idle)
    values = values_of(visit, only_deciding=not shows_all) if tests or shows_all else []
    verdict = visit.truth
    if verdict is None and tests and isinstance(whole := getattr(visit.node, "value", None), ast.expr):
        verdict = truth_of(visit, whole)
    line = {
        "values": list(_values(visit, values)),
        "tests": [span_of(function, test) for test in tests],
        "changes": _changes_in([visit]),
        "result": "" if verdict is not None else ", ".join(filter(None, visit.results.values())),
        "decision": decision_of(visit),
        "error": visit.error,
    }
    if is_marked:
        line["mark"] = "marked"
    elif visit in lit:
        line["mark"] = "guard"
    known = {"visit": visit.index} if verdict is None else {"visit": visit.index, "truth": verdict}
    return known | {name: content for name, content in line.items() if content}


def _values(visit: Visit, values: list[tuple[ast.expr, Seen]]) -> Iterator[Json]:
    """Encode the values of a line. Of a long comprehension, take the last rounds."""
    seen = all_seen(visit)
    for node, group in groupby(values, key=lambda pair: pair[0]):
        span, rounds = span_of(visit.call.function, node), [each for _, each in group]
        if len(rounds) > _MAX_ROUNDS:
            yield {**span, "text": "…"}
        for each in rounds[-_MAX_ROUNDS:]:
            yield {**span, "text": each.text or "…", **({"place": seen.index(each)} if each.origin else {})}


def span_of(function: Function, node: ast.expr | ast.arg) -> Json:
    """Return where a part of a statement is in its first line. Python counts bytes, and the browser UTF-16 units."""
    text = function.text(node.lineno).encode()
    end = node.end_col_offset if node.end_lineno == node.lineno else len(text)
    return {
        "line": node.lineno,
        "from": _length_in_browser(text[: node.col_offset]),
        "to": _length_in_browser(text[:end]),
    }


def _length_in_browser(utf_8: bytes) -> int:
    """Count UTF-16 units. On the site, that codec would cost a large download."""
    text = utf_8.decode(errors="ignore")
    surrogate_pairs = sum(letter > "\uffff" for letter in text)
    return len(text) + surrogate_pairs


def _unread_parameters(call: Call) -> Iterator[Json]:
    """Yield the parameters of a student's function that none of its lines mentions."""
    node = call.function.node
    if node is None or not call.function.is_students or call.caller is None or node.name.startswith("on_"):
        return
    names = {inner.id for inner in ast.walk(node) if isinstance(inner, ast.Name)}
    for parameter in node.args.args:
        if parameter.arg not in names and (text := call.arguments.get(parameter.arg)):
            yield {**span_of(call.function, parameter), "text": f"{text}, never read"}


# --- What arrives, and what leaves ---
def _changes_in(visits: Iterable[Visit]) -> list[Json]:
    changes = net_changes(list(visits))
    has_new_role = any(change.key == "role" for change in changes)
    # A new leader's first guesses about all its peers would hide the rest.
    telling = (each for each in changes if each.new and (each.old or not (has_new_role and "[" in each.key)))
    return [{"key": change.key, "old": change.old, "new": change.new} for change in telling]


def _event_of(action: actions.Action | None) -> Json:
    match action:
        case actions.Deliver(message):
            return {"message": _message(message)}
        case actions.Timeout(server):
            return {"words": f"{server}’s election timer runs out"}
        case actions.Heartbeat(server):
            return {"words": f"{server}’s heartbeat timer runs out"}
    return {"words": cut(str(action)) if action else "The run begins"}


def _message(message: Message) -> Json:
    """Encode a message without its optional fields, unless it uses them."""
    values = {field: getattr(message, field.name) for field in dataclasses.fields(message)}
    used = (field for field, value in values.items() if field.name in _ALWAYS or not _is_default(field.default, value))
    fields = {field.name: shown(values[field]) or "…" for field in used if field.name not in _NEVER}
    return {"kind": type(message).__name__, "src": message.src, "dst": message.dst, "fields": fields}


def _is_default(default: object, value: object) -> bool:
    return type(default) is type(value) and default == value
