"""Servers and their logs, as JSON for the browser."""

from dataclasses import fields
from itertools import islice
from typing import Any

from raft_lab.raft import Configuration, Entry, Log, Noop, state as raft
from raft_lab.sim import World, actions
from raft_lab.sim.copies import Copy
from raft_lab.sim.schedule import TIMERS, Schedule
from raft_lab.view.lab.answers import content_by_key
from raft_lab.view.lab.stores import MOST_KEYS
from raft_lab.view.payload import Json, cut

_ENTRY_KINDS: dict[type, str] = {Noop: "no-op", Configuration: "configuration"}  # all other entries are commands
_ON_SERVER = [kind for kind in actions.ACTIONS if issubclass(kind, actions.OnServer) and len(fields(kind)) == 1]
"""The actions that need only the name of a server."""


def encode_server(state: raft.State, world: World, schedule: Schedule) -> Json:
    """Return everything about a server except its log entries."""
    snapshot = state.log.snapshot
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
        "machine": _encode_machine(state.machine.data),
        "durable_index": state.durable_index,
        "waiting": len(state.waiting),
        "snapshot": {
            "index": snapshot.last_included_index,
            "term": snapshot.last_included_term,
            "configuration": str(snapshot.configuration),
        },
        **_encode_leader_fields(state),
        "configuration": str(state.configuration),
        "sessions": {
            client: f"command {session.seq}, reply {session.reply!r}"
            for client, session in state.machine.sessions.items()
        },
        "extra": {name: repr(value) for name, value in state.extra.items()},
        "timer": _encode_main_timer(state, schedule),
        "due": due_times(state.id, schedule),
        "can": _refusals(state.id, world),
    }


def _encode_leader_fields(state: raft.State) -> Json:
    """Return the fields that only a leader has. For other roles, they are empty."""
    leader = state.role
    if not isinstance(leader, raft.Leader):
        return {"reads": {}, "round": 0, "progress": {}}
    return {
        "reads": {read.id: read.round for read in leader.reads},
        "round": leader.round,
        "progress": {
            peer: {"next_index": known.next_index, "match_index": known.match_index, "acked_round": known.acked_round}
            for peer, known in leader.progress.items()
        },
    }


def _encode_machine(data: Any) -> Json:
    """Return the first keys of a state machine with their values."""
    content = content_by_key(data, MOST_KEYS + 1)  # one more, to find out whether there are more
    shown = {cut(key): cut(value) for key, value in islice(content.items(), MOST_KEYS)}
    if len(content) > MOST_KEYS:
        shown["…"] = "and more keys"
    return shown


def _encode_main_timer(state: raft.State, schedule: Schedule) -> Json:
    """Return the timer that the ring draws around a server."""
    kind = "heartbeat" if state.is_leader else "election"
    timer = schedule.timers.get((state.id, kind))
    if timer is None:
        return {"kind": "", "from_us": 0, "due_us": 0}
    return {"kind": kind, "from_us": timer.from_us, "due_us": timer.due_us}


def due_times(server: str, schedule: Schedule) -> dict[str, int]:
    """Return when each running timer of a server is due, by the action that it causes."""
    timers = schedule.timers
    return {verb: timers[server, kind].due_us for verb, kind in TIMERS.items() if (server, kind) in timers}


def _refusals(server: str, world: World) -> dict[str, str]:
    """Return why each action that the lab offers for a server is impossible now, or "" if it is possible."""
    # The command and the id of the read are placeholders. These actions are only examined, never performed.
    offered = [actions.Propose(server, "set x 1"), actions.Read(server, "r"), *(kind(server) for kind in _ON_SERVER)]
    return {action.verb: action.refusal(world) or "" for action in offered if action.verb not in world.lacks}


def encode_log(log: Log, first_index: int) -> Json:
    """Return the entries from `first_index` on, by index."""
    entries = enumerate(log.after(first_index - 1), first_index)
    return {str(index): _encode_entry(entry) for index, entry in entries}


def log_patch(old: Log, new: Log) -> Json:
    """Return the merge patch between two logs, without encoding the entries that they have in common."""
    if old is new:
        return {}
    last_common_index = new.common_with(old)
    truncated = range(last_common_index + 1, old.last_index + 1)
    compacted = range(old.first_index, new.first_index)
    deleted: Json = {str(index): None for index in (*truncated, *compacted)}
    return deleted | encode_log(new, max(last_common_index + 1, new.first_index))


def _encode_entry(entry: Entry) -> Json:
    return {"term": entry.term, "text": cut(str(entry.value)), "kind": _ENTRY_KINDS.get(type(entry.value), "command")}
