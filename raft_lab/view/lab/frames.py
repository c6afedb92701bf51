"""Encode the steps of a tape as JSON for the browser.

A frame is the whole state after a step; a patch is what a step changed in the frame before it. Patches are JSON merge
patches (RFC 7396): objects merge, null deletes, and everything else replaces. Frames contain no null. Only the first
step has a frame, so the others are only as large as their changes. Long texts are cut; the browser asks for the rest.
"""

import base64
import itertools
import json
import zlib
from collections.abc import Sequence
from typing import Any

from raft_lab.base.values import NEVER
from raft_lab.raft import Configuration, Entry, Log, Noop, messages as rpc, state as raft
from raft_lab.raft.rules import RULES
from raft_lab.sim import World, actions
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.cluster.history import step_code
from raft_lab.sim.copies import Copy
from raft_lab.sim.invariants import INVARIANTS
from raft_lab.sim.saved import share
from raft_lab.sim.schedule import TIMERS, Flight, Schedule
from raft_lab.sim.tape import Step, Tape
from raft_lab.view.lab import labels, stores
from raft_lab.view.lab.answers import Json, content_by_key, cut, told
from raft_lab.view.lab.marks import marks
from raft_lab.view.lab.requests import ON_SERVER
from raft_lab.view.lab.stores import MOST_KEYS

CHUNK = 256  # how many steps are compressed together
MOST_AT_ONCE = 512  # if the browser has missed more steps than this, it gets only the latest ones
MOST_ENTRIES = 500  # how many of the latest entries of each log the first frame shows


class Recording:
    """The tape of a cluster as the browser gets it. Each step is encoded once; `first` is the oldest step's number."""

    def __init__(self, cluster: Cluster) -> None:
        self._tape = cluster.tape
        self._cluster = cluster
        self._stores: dict[int, Json] = {}  # by step
        self._origin = cluster.origin
        self._steps: list[Json] = []
        self.first = self._tape.first

    def steps(self) -> list[Json]:
        """Return all steps still on the tape. If a live cluster is far ahead, skip those that the browser missed."""
        there = len(self._tape)
        is_late = self._cluster.driver is not None and there - self.first - len(self._steps) > MOST_AT_ONCE
        self._begin_at(max(self._tape.first, (there - MOST_AT_ONCE) // CHUNK * CHUNK if is_late else 0))
        while (number := self.first + len(self._steps)) < there:
            step = self.encoded(self._tape[number])
            self._steps.append(step if self._steps else self._as_beginning(step))
        return self._steps

    def _begin_at(self, first: int) -> None:
        """Drop the steps before `first`, in whole chunks."""
        if first <= self.first:
            return
        self._steps = self._steps[first - self.first :]
        self._stores = {number: store for number, store in self._stores.items() if number >= first}
        self._origin = self._cluster.origin
        self.first = first
        if self._steps:
            self._steps[0] = self._as_beginning(self._steps[0])

    def _as_beginning(self, step: Json) -> Json:
        """Return a step with its whole frame and without its parent, as the first step that the browser gets."""
        whole = step.get("frame") or frame(self._tape[step["id"]])
        if store := self._stores.get(step["id"]):
            whole["store"] = store
        beginning = {"parent": -1, "code": self._origin, "share": step["share"] if step["id"] == 0 else ""}
        return {name: part for name, part in step.items() if name != "patch"} | beginning | {"frame": whole}

    def encoded(self, step: Step) -> Json:
        """Encode a step, which need not be on the tape yet, together with the cluster's key-value store if it has one.

        Watches are not part of the world, so the store's changes are found by comparing with what the browser has.
        """
        encoded = encode_step(step)
        if stores.holds_store(step.world):
            before = self._stores.get(step.parent.id) if step.parent and "patch" in encoded else None
            now = stores.picture(self._cluster, step.world)
            self._stores[step.id] = before if before == now else now
            if "frame" in encoded:
                encoded["frame"]["store"] = now
            elif change := merge_patch(before or {}, now):
                encoded["patch"]["store"] = change
        return encoded

    def whole(self, title: str, ahead: int = 0) -> Json:
        """Return the whole tape with all branches and `ahead` more steps, for a view that opens at the current step."""
        packed = self.packed(self._cluster.foresee(ahead))
        return {"packed": packed, "cursor": self._cluster.now.id, "title": title, "names": names(self._tape)}

    def packed(self, foreseen: Sequence[Step] = ()) -> list[str]:
        """Return all steps as compressed chunks of equal length."""
        steps = [*self.steps(), *map(self.encoded, foreseen)]
        chunks = (steps[at : at + CHUNK] for at in range(0, len(steps), CHUNK))
        texts = (json.dumps(chunk, ensure_ascii=False, separators=(",", ":")) for chunk in chunks)
        return [base64.b64encode(zlib.compress(text.encode())).decode() for text in texts]


def names(tape: Tape) -> Json:
    """Return the names that users gave to steps, by step number."""
    return {str(step): tape.names[step] for step in sorted(tape.names)}


def encode_step(step: Step) -> Json:
    """Encode a step without its key-value store."""
    sentence = step.sentence
    action, code = step.action, step_code(step)
    state = {"frame": frame(step)} if step.parent is None else {"patch": patch(step)}
    return {
        "id": step.id,
        "parent": step.parent.id if step.parent else -1,
        "verb": action.verb if action else "start",
        "actor": action.actor if action else "",
        "message": _message_id(step),
        "timed": step.is_by_servers,
        "chosen": cut(_due_text(action)) if action and code and not step.is_by_servers else "",
        "sentence": sentence.text,
        "rule": sentence.rule,
        "section": sentence.section,
        "code": code,
        "share": share.part(step),
        "shareEnd": share.ending(step),
        "marks": marks(step),
        **told(step),
        **state,
    }


def frame(step: Step) -> Json:
    """Return the whole state after a step."""
    world, schedule = step.world, step.schedule
    broken = {v.invariant: v.reason for node in reversed(step.path()) for v in node.violations}
    servers = {}
    for name, state in world.servers.items():
        start = max(state.log.first_index, state.log.last_index - MOST_ENTRIES + 1)
        servers[name] = {**_server(state, world, schedule), "log": _log(state.log, start)}
    return {
        **_rest(step),
        "modified": step.modified if len(_promises(world)) == len(INVARIANTS) else "",
        "servers": servers,
        "messages": {f"m{flight.serial}": _message(flight, world) for flight in schedule.flights},
        "invariants": {name: broken.get(name, "") for name in _promises(world)},
    } | ({"lacks": sorted(world.lacks)} if world.lacks else {})


def patch(step: Step) -> Json:
    """Return what a step changed in the frame of its parent."""
    assert step.parent is not None
    old_world, world = step.parent.world, step.world
    old_schedule, schedule = step.parent.schedule, step.schedule
    changes: Json = merge_patch(_rest(step.parent), _rest(step))
    if isinstance(step.action, actions.Swap):
        changes["modified"] = step.modified
    servers = {}
    still = (world.crashed, world.paused) == (old_world.crashed, old_world.paused)
    alike = still and world.behaviour is old_world.behaviour
    for name, state in world.servers.items():
        old = old_world.servers.get(name)
        if alike and state is old and _timers(name, schedule) == _timers(name, old_schedule):
            continue
        if old is None:
            servers[name] = {**_server(state, world, schedule), "log": _log(state.log, state.log.first_index)}
            continue
        change = merge_patch(_server(old, old_world, old_schedule), _server(state, world, schedule))
        if log := _log_patch(old.log, state.log):
            change["log"] = log
        if change:
            servers[name] = change
    links_changed = world.cuts != old_world.cuts or not still
    old_flights = {flight.serial: flight for flight in old_schedule.flights}
    flights = {flight.serial: flight for flight in schedule.flights}
    messages: Json = {f"m{serial}": None for serial in old_flights if serial not in flights}
    for serial, flight in flights.items():
        if serial not in old_flights:
            messages[f"m{serial}"] = _message(flight, world)
        elif links_changed or flight != old_flights[serial]:
            messages[f"m{serial}"] = merge_patch(_message(old_flights[serial], old_world), _message(flight, world))
    invariants = {violation.invariant: violation.reason for violation in step.violations}
    parts = {"servers": servers, "messages": messages, "invariants": invariants}
    return changes | {name: part for name, part in parts.items() if part}


def _promises(world: World) -> list[str]:
    """Return the invariants that apply to these servers: not all do if they are not Raft or were only recorded."""
    promises = getattr(world.behaviour, "promises", None)
    return [i.name for i in INVARIANTS if promises is None or i.name in promises]


def merge_patch(old: Json, new: Json) -> Json:
    """Return the merge patch that turns `old` into `new`."""
    changes: Json = {key: None for key in old if key not in new}
    for key, value in new.items():
        if key not in old:
            changes[key] = value
        elif isinstance(value, dict) and isinstance(old[key], dict):
            if change := merge_patch(old[key], value):
                changes[key] = change
        elif old[key] != value:
            changes[key] = value
    return changes


def _rest(step: Step) -> Json:
    """Return the parts of a frame that are quick to compute."""
    world = step.world
    configuration = max(world.servers.values(), key=lambda s: (s.is_leader, s.current_term)).configuration
    due = step.schedule.next(world)
    return {
        "time_us": step.schedule.now_us,
        "quorum": {group: sorted(getattr(configuration, group)) for group in ("voters", "old", "learners")},
        "next": f"{_due_text(due[1])}, at {due[0] / 1000:.1f} ms" if due else "",
        "rules": {rule.name: rule.holds(world.behaviour) for rule in RULES},
        "cuts": {f"{src}>{dst}": True for src, dst in sorted(world.cuts)},
        "latencies": _latencies(step),
    }


def _latencies(step: Step) -> Json:
    """Return the latencies, in milliseconds, of links that are slow because of a distance or whose latency was set."""
    schedule, servers = step.schedule, step.world.servers
    latencies = dict(schedule.latencies)
    if schedule.timing.regions:
        for link in itertools.permutations(servers, 2):
            if (us := schedule.latency_us(*link)) and us > schedule.timing.latency_us[1]:
                latencies.setdefault(link, us)
    return {f"{src}>{dst}": us / 1000 for (src, dst), us in sorted(latencies.items())}


def rule_book(world: World | None = None) -> list[Json]:
    """Return the texts of all rules, unless the servers of this world cannot switch them."""
    shown = ("name", "section", "statement", "protects", "optional")
    return [{part: getattr(rule, part) for part in shown} for rule in RULES if not (world and "swap" in world.lacks)]


def _timers(name: str, schedule: Schedule) -> Json:
    """Return when each running timer of a server is due, by the action that it causes."""
    timers = schedule.timers
    return {verb: timers[name, kind].due_us for verb, kind in TIMERS.items() if (name, kind) in timers}


def _due_text(action: actions.Action) -> str:
    match action:
        case actions.Timeout(server):
            return f"{server}'s election timer runs out"
        case actions.Heartbeat(server):
            return f"{server} sends heartbeats"
        case actions.Deliver(m) | actions.Drop(m) | actions.Duplicate(m):
            happens = {"deliver": "arrives", "drop": "is lost", "duplicate": "is duplicated"}[action.verb]
            return f"{type(m).__name__} from {m.src} to {m.dst} {happens}"
    return str(action)


def _server(state: raft.State, world: World, schedule: Schedule) -> Json:
    """Return everything about a server except its log entries."""
    timer = schedule.timers.get((state.id, "heartbeat" if state.is_leader else "election"))
    progress = state.role.progress if isinstance(state.role, raft.Leader) else {}
    return {
        "role": "copy" if world.behaviour is Copy else type(state.role).__name__.lower(),
        "crashed": state.id in world.crashed,
        "term": state.current_term,
        "voted_for": state.voted_for or "",
        "leader_id": state.leader_id or "",
        "votes": dict.fromkeys(sorted(getattr(state.role, "votes", ())), True),
        "first_index": state.log.first_index,
        "last_index": state.log.last_index,
        "commit_index": state.commit_index,
        "last_applied": state.last_applied,
        "machine": _machine(state.machine.data),
        "durable_index": state.durable_index,
        "waiting": len(state.waiting),
        "snapshot": {
            "index": state.log.snapshot.last_included_index,
            "term": state.log.snapshot.last_included_term,
            "configuration": str(state.log.snapshot.configuration),
        },
        "reads": {read.id: read.round for read in state.role.reads} if isinstance(state.role, raft.Leader) else {},
        "round": state.role.round if isinstance(state.role, raft.Leader) else 0,
        "progress": {
            peer: {part: getattr(known, part) for part in ("next_index", "match_index", "acked_round")}
            for peer, known in progress.items()
        },
        "configuration": str(state.configuration),
        "sessions": {
            client: f"command {session.seq}, reply {session.reply!r}"
            for client, session in state.machine.sessions.items()
        },
        "extra": {name: repr(value) for name, value in state.extra.items()},
        "timer": {
            "kind": ("heartbeat" if state.is_leader else "election") if timer else "",
            "from_us": timer.from_us if timer else 0,
            "due_us": timer.due_us if timer else 0,
        },
        "due": _timers(state.id, schedule),
        "can": _refusals(state.id, world),
    }


def _refusals(name: str, world: World) -> dict[str, str]:
    """Return why each action that the lab offers for a server is impossible now, or "" if it is possible."""
    offered = [actions.Propose(name, "set x 1"), actions.Read(name, "r"), *(kind(name) for kind in ON_SERVER)]
    return {action.verb: action.refusal(world) or "" for action in offered if action.verb not in world.lacks}


def _log(log: Log, start: int) -> Json:
    return {str(start + offset): _entry(entry) for offset, entry in enumerate(log.after(start - 1))}


def _log_patch(old: Log, new: Log) -> Json:
    if old is new:
        return {}
    common = new.common_with(old)
    changes: Json = {str(index): None for index in range(common + 1, old.last_index + 1)}
    changes |= {str(index): None for index in range(old.first_index, new.first_index)}
    return {**changes, **_log(new, max(common + 1, new.first_index))}


def _entry(entry: Entry) -> Json:
    kind = {Noop: "no-op", Configuration: "configuration"}.get(type(entry.value), "command")
    return {"term": entry.term, "text": cut(str(entry.value)), "kind": kind}


def _machine(data: Any) -> Json:
    """Return the first keys of a state machine with their values."""
    content = content_by_key(data, MOST_KEYS + 1)
    shown = {cut(key): cut(value) for key, value in itertools.islice(content.items(), MOST_KEYS)}
    return shown | {"…": "and more keys"} if len(content) > MOST_KEYS else shown


def _message(flight: Flight, world: World) -> Json:
    m = flight.message
    line = getattr(m, "line", "")  # a program's message is shown as it was written
    shown = json.loads(line)["body"] if line else {name: getattr(m, name) for name in m.__dataclass_fields__}
    label, text = labels.described(m)
    return {
        "kind": type(m).__name__,
        "src": m.src,
        "dst": m.dst,
        "term": m.term,
        "reply": type(m).__name__.endswith("Reply"),
        "ok": getattr(m, "vote_granted", getattr(m, "success", True)),
        "heartbeat": isinstance(m, rpc.AppendEntries) and not m.entries,
        "label": label,
        "text": text,
        "fields": {name: _printed(value) for name, value in shown.items() if name not in ("src", "dst", "term")},
        "sent_us": flight.sent_us,
        "due_us": flight.due_us,
        "held": flight.held,
        "can": {  # what may be impossible, and why
            "deliver": world.blocked(m) or "",
            "delay": "this message is held; release it first" if flight.held else "",
        },
    }


def _printed(value: Any) -> str:
    if value == NEVER:
        return "never"
    if isinstance(value, tuple):
        more = f" and {len(value) - 5} more" if len(value) > 5 else ""
        return ", ".join(cut(str(item)) for item in value[:5]) + more or "none"
    return "yes" if value is True else "no" if value is False else cut(str(value))


def _message_id(step: Step) -> str:
    """Return the id of the copy of a message that this step delivered, dropped or held."""
    if step.parent is None or not isinstance(step.action, actions.OnMessage):
        return ""
    before, after = step.parent.schedule, {flight.serial: flight for flight in step.schedule.flights}
    changed = (f for f in before.flights if f.message == step.action.message and after.get(f.serial) != f)
    flight = next(changed, None) or before.first_flight(step.action.message)
    return f"m{flight.serial}"
