"""Follow a value to the line that gave it, also in an earlier step and on another server."""

import ast
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import fields, replace
from typing import TYPE_CHECKING, Any

from raft_lab.guard.tracing.fields import shown
from raft_lab.guard.tracing.trace import Change, Seen, Trace, Visit
from raft_lab.raft import Message, State
from raft_lab.raft.state import OWN_FIELDS, Follower, Leader
from raft_lab.sim.actions import Crash, Deliver, Wipe
from raft_lab.sim.why.hop import Hop, shown_for
from raft_lab.sim.why.steps import trace_of

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

_KEY = re.compile(r"(?P<name>\w+)(?:\[(?P<part>[^\]]*)\])?")
_OF_RAFT = ("log", "role", "leader_id", "votes", "next_index", "match_index", "acked_round", "reads")
_MAX_TRACED = 60  # steps for one question


def why_value(step: "Step", seen: Seen) -> Hop | None:
    """Return the line that gave a value which a line of this step has read, or None if it is a constant."""
    assert step.action is not None
    assert step.parent is not None
    name, origin = step.action.actor, seen.origin
    if origin is None:
        return None
    if origin.kind == "message":
        return (
            why_sent(step.parent, step.action.message, origin.name, step) if isinstance(step.action, Deliver) else None
        )
    if origin.visit is None:
        return why_field(step.parent, name, origin.name)
    if origin.kind == "field":
        return _setting(step, name, origin.name, origin.visit)
    if origin.visit.call.is_withheld and origin.kind == "variable":  # even its name is a part of our answer
        return Hop(step, "that value was computed", shown_for(origin.visit))
    verb = "returned" if origin.kind == "result" else "was"
    given = origin.visit.results.get("returns" if origin.kind == "result" else origin.name) or seen.text
    visit = shown_for(origin.visit) if origin.visit.call.is_withheld else origin.visit
    return Hop(step, f"`{origin.name}` {verb} `{given}`", visit)


def why_field(step: "Step", name: str, key: str) -> Hop:
    """Return the line that last changed a server's field, up to this step. A key may name a part, as in "log[3]"."""
    traced = 0
    for earlier, before in steps_of(step, name):
        if part_of(before, key) == part_of(earlier.world.servers[name], key):
            continue
        trace, traced = trace_of(earlier), traced + 1
        if isinstance(earlier.action, Crash | Wipe):
            return Hop(earlier, f"{name} lost its `{key}` in a crash", _field=(name, key))
        if not trace.is_cut_short and (visit := trace.last_writer(key)):
            hop = _setting(earlier, name, key, visit)
            is_removed = key.startswith("log[") and part_of(earlier.world.servers[name], key) is None
            return replace(hop, words=f"{name} removed entry {key[4:-1]} from its log") if is_removed else hop
        # The tracer misses some changes, such as one inside a student's own object in a list.
        is_missed = (field := re.split(r"\W", key)[0]) not in _OF_RAFT and not trace.last_writer(field)
        if is_missed or trace.is_cut_short or not trace.visits or traced >= _MAX_TRACED:
            return Hop(earlier, f"{name}’s `{key}` may have changed, but the lab cannot tell in which line")
    first = step.path()[0]
    if key.startswith("log[") and part_of(first.world.servers.get(name, step.world.servers[name]), key) is None:
        return Hop(first, f"{name} had no `{key}`, and no later step wrote it", _field=(name, key))
    return Hop(first, f"{name} already had this `{key}`, and no later step changed it", _field=(name, key))


def steps_of(step: "Step", name: str) -> "Iterator[tuple[Step, State]]":
    """Yield the steps up to this one that a server took, the latest first, each with its state before."""
    while (parent := step.parent) is not None and name in parent.world.servers:
        before = parent.world.servers[name]
        if before is not step.world.servers[name] or (step.action and step.action.actor == name):
            yield step, before
        step = parent


def _setting(step: "Step", name: str, key: str, visit: Visit) -> Hop:
    change = next(change for change in reversed(visit.changes) if change.affects(key))
    return Hop(step, f"{name} {_deed(change, key)}", shown_for(visit), _field=(name, key))


def _deed(change: Change, key: str) -> str:
    if key.startswith("log["):
        return f"wrote entry {key[4:-1]} of its log"
    if change.key == "log":
        return f"changed its `log` from `{change.old}` to `{change.new}`"
    if change.key == "role":
        return f"became a {change.new.removeprefix('a ').rpartition('.')[2].strip(chr(39)).lower()}"
    return f"set `{change.key}` to `{change.new}`" if change.new else f"dropped its `{change.key}`"


def part_of(state: State, key: str, *, with_own: bool = True) -> object:
    """Return all that a state knows about a field, `with_own` also what Raft's own server would not keep."""
    found = _KEY.match(key)
    name, part = (found["name"], found["part"]) if found else (key, None)
    own: tuple[object, ...] | None
    own = (state.extra.get(name), dict(state.extra.get(OWN_FIELDS, ())).get(name)) if with_own else None
    role: Any = state.role
    if own and part is not None and name not in _OF_RAFT:
        own = tuple(_item_of(each, part) for each in own)
    match name:
        case "log" if part is not None:
            index, log = int(part), state.log
            return log.entry(index) if log.first_index <= index <= log.last_index else None
        case "current_term" | "voted_for" | "commit_index" | "last_applied" | "log":
            return getattr(state, name)
        case "role":
            return type(role)
        case "next_index" | "match_index" | "acked_round" if isinstance(role, Leader):
            return {peer: getattr(each, name) for peer, each in role.progress.items() if part in (None, peer)}, own
        case "leader_id":
            return isinstance(role, Follower), getattr(role, name, None), own
    return getattr(role, name, None), own


def _item_of(field: object, part: str) -> tuple[object, ...]:
    """Return the items of a user's field that a part such as the "1" of "rows[1]" names: one, or none."""
    if isinstance(field, Mapping):
        return tuple(item for key, item in field.items() if str(key) == part)
    if isinstance(field, Sequence) and re.fullmatch(r"-?\d+", part):
        return (field[int(part)],) if -len(field) <= int(part) < len(field) else ()
    return () if field is None else (field,)  # its parts are unknown, so the whole stands for them


def has_field(state: State, key: str) -> bool:
    """Return whether a server has a field, or a part of one, in this state. Some belong to a role."""
    found = _KEY.match(key)
    name, part = (found["name"], found["part"]) if found else (key, None)
    own = {**state.extra, **dict(state.extra.get(OWN_FIELDS, ()))}
    if name in own and name != "log":
        return part is None or bool(_item_of(own[name], part))
    if name in ("next_index", "match_index"):
        return isinstance(state.role, Leader) and part in (None, *state.role.progress)
    return name != "votes" or hasattr(state.role, name)


def why_sent(step: "Step", message: Message, field: str, delivery: "Step | None" = None) -> Hop:
    """Return the sender's line that computed a field of a message. For a constant, return the condition that chose it.

    Args:
        step: the step that sent the message, or a later one.
        message: the message.
        field: its field, or "src" for the line that sent it.
        delivery: the step in which it arrives. That tells equal messages apart.
    """
    sender = _sending_step(step, message, delivery)
    kind, value = type(message).__name__, shown(getattr(message, field, ...))
    what = f"`{field}={value}`" if value and field not in ("src", "dst") else f"its {kind}"
    if sender is None:
        return Hop(step.path()[0], f"{message.src} had already sent {what}")
    words = f"{message.src} sent {what}"
    for earlier, _ in steps_of(sender, message.src):  # with a slow disk, it has waited since an earlier step
        if visit := _line_behind(message, field, trace_of(earlier)):
            return Hop(earlier, words, shown_for(visit))
        if message not in getattr(earlier.parent and earlier.parent.world.servers[message.src], "waiting", ()):
            break
    return Hop(sender, words)


def _line_behind(message: Message, field: str, trace: Trace) -> Visit | None:
    """Return the line that gave a message's field its value: that of the sender, or of a layer that changed it."""
    for sending in reversed(trace.sendings):
        if sending.message == message:
            return _computing(sending.visit, sending.parts.get(field))
    names = [each.name for each in fields(message)]
    for sending in reversed(trace.sendings):
        if type(sending.message) is type(message) and sending.message.dst == message.dst:
            later = (visit for visit in trace.visits[sending.visit.index :] if visit.call.is_layer)
            setters = {name: visit for visit in reversed(list(later)) for name in _keywords_in(visit)}
            changed = {name for name in names if getattr(sending.message, name) != getattr(message, name)}
            if changed <= setters.keys():
                return setters[field] if field in changed else _computing(sending.visit, sending.parts.get(field))
    return None


def _keywords_in(visit: Visit) -> list[str | None]:
    """Return the fields that a simple statement names, as in `replace(message, entries=…)`."""
    is_simple = isinstance(visit.node, ast.Assign | ast.Expr | ast.Return)
    nodes = ast.walk(visit.node) if visit.node and is_simple else ()
    return [node.arg for node in nodes if isinstance(node, ast.keyword)]


def _computing(sending: Visit, given: Seen | None) -> Visit:
    if given is None:
        return sending
    if given.origin and given.origin.kind in ("variable", "result") and given.origin.visit:
        return given.origin.visit
    if given.path == "constant":  # it has no history, but the choice to send it has
        return next((guard for guard in sending.guards() if guard.truth is not None), sending)
    return given.read_in or sending


def _sending_step(step: "Step", message: Message, delivery: "Step | None") -> "Step | None":
    remaining = {flight.serial for flight in delivery.schedule.flights} if delivery else set()
    serials = [
        each.serial for each in step.schedule.flights if each.message == message and each.serial not in remaining
    ]
    while (parent := step.parent) is not None:
        if serials and all(flight.serial != serials[0] for flight in parent.schedule.flights):
            serials = []  # this step has made the copy, perhaps by duplicating an earlier one
        if not serials and message in step.transition.sent:
            return step
        step = parent
    return None
