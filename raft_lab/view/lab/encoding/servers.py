"""Servers and their logs, as JSON for the browser."""

from dataclasses import fields
from functools import lru_cache
from itertools import islice
from typing import Any

from raft_lab.base.errors import without_python
from raft_lab.one_page.freezing import in_words
from raft_lab.raft import Command, Entry, Log, State, state as raft
from raft_lab.sim import Step, World, actions
from raft_lab.sim.copies import Copy
from raft_lab.sim.schedule import TIMERS, Schedule
from raft_lab.sim.shop.backup import has_backup, latest_sale, was_backup
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.encoding.answers import content_by_key, content_in_one_line
from raft_lab.view.lab.encoding.slips import SOLD, encode_entry, encode_snapshot, is_retry
from raft_lab.view.lab.encoding.stores import MAX_KEYS, holds_store
from raft_lab.view.lab.typed_commands import ONLY_EXAMPLES, takes_no_text
from raft_lab.view.payload import Json, cut

_ON_SERVER = [kind for kind in actions.ACTIONS if issubclass(kind, actions.OnServer) and len(fields(kind)) == 1]
"""The actions that need only the name of a server."""


def encode_server(state: raft.State, step: Step) -> Json:
    """Return everything about a server except its log entries."""
    world, schedule = step.world, step.schedule
    return {
        "role": role_of(state, world),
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
        "snapshot": encode_snapshot(state.log.snapshot, world.behaviour),
        **_encode_leader_fields(state),
        "configuration": str(state.configuration),
        "sessions": {
            client: f"command {session.seq}, reply {session.reply!r}"
            for client, session in state.machine.sessions.items()
        },
        "extra": _encode_extra(state),
        "timer": _encode_main_timer(state, schedule),
        "due": due_times(state.id, schedule),
        "can": _refusals(state.id, world),
        **_encode_optional_fields(state, step),
    }


def _encode_extra(state: raft.State) -> dict[str, str]:
    """Return the fields that the server's class has added, as texts."""
    if raft.OWN_FIELDS not in state.extra:
        return {name: repr(value) for name, value in state.extra.items()}
    return {name: in_words(value) for name, value in state.extra[raft.OWN_FIELDS] if name != "log"}


def role_of(state: raft.State, world: World) -> str:
    """Return the name of a server's role."""
    behaviour = world.behaviour
    if isinstance(behaviour, type) and issubclass(behaviour, Copy):
        return "copy"
    if has_backup(behaviour):
        return "primary" if state.is_leader else "backup"
    return type(state.role).__name__.lower()


def _encode_optional_fields(state: raft.State, step: Step) -> Json:
    encoded: Json = {}
    if region := step.schedule.timing.regions.get(state.id):
        encoded["region"] = region
    if has_backup(step.world.behaviour):
        return encoded | encode_backup_fields(state, step.world)
    if shows_own_data(step.world) and state.machine.data:
        encoded["data"] = content_in_one_line(state.machine.data)
    record = record_of(step)
    work = record.work_of(state.id)
    if state.id in record.unknown:
        encoded["unknown"] = list(record.unknown[state.id])
    if work.commit_before_crash is not None:
        encoded["commit_index_before_crash"] = work.commit_before_crash
    latest = work.latest
    has_forgotten_all_sales = step.world.is_shop and not state.machine.data
    if latest is not None and not _has_applied_command_in_log(state) and not has_forgotten_all_sales:
        encoded["latest"] = encode_entry(latest, step.world.behaviour)
    return encoded


def shows_own_data(world: World) -> bool:
    """Return whether the servers run a user's program, for which the lab has no picture but its data."""
    return ServerTraits(world.behaviour).has_own_program and not world.is_shop and not holds_store(world)


def _has_applied_command_in_log(state: raft.State) -> bool:
    applied = range(state.log.first_index, min(state.last_applied, state.log.last_index) + 1)
    return any(isinstance(state.log.entry(index).value, Command) for index in applied)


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
    content = content_by_key(data, MAX_KEYS + 1)  # one more, to find out whether there are more
    shown = {cut(key): cut(value) for key, value in islice(content.items(), MAX_KEYS)}
    if len(content) > MAX_KEYS:
        shown["…"] = "and more keys"
    return shown


def _encode_main_timer(state: raft.State, schedule: Schedule) -> Json:
    """Return the timer that the picture shows for a server."""
    kind = "heartbeat" if state.is_leader else "election"
    timer = schedule.timers.get((state.id, kind))
    if timer is None:
        return {"kind": "", "from_us": 0, "due_us": 0}
    return {"kind": kind, "from_us": timer.from_us, "due_us": timer.due_us}


def due_times(server: str, schedule: Schedule) -> dict[str, int]:
    """Return when each running timer of a server is due, by the action that it causes."""
    timers = schedule.timers
    return {verb: timers[server, kind].due_us for verb, kind in TIMERS.items() if (server, kind) in timers}


@lru_cache
def _offered(server: str) -> tuple[actions.Action, ...]:
    """Return the actions that the lab offers for a server."""
    # The command and the id of the read are placeholders. These actions are only examined, never performed.
    return (actions.Propose(server, "set x 1"), actions.Read(server, "r"), *(kind(server) for kind in _ON_SERVER))


def _refusals(server: str, world: World) -> dict[str, str]:
    """Return why each action that the lab offers for a server is impossible now, or "" if it is possible."""
    lacking = world.lacks if ServerTraits(world.behaviour).has_snapshots else {*world.lacks, actions.Compact.verb}
    supported = (action for action in _offered(server) if action.verb not in lacking)
    refusals = {action.verb: without_python(action.refusal(world)) for action in supported}
    if takes_no_text(world):
        examples = ServerTraits(world.behaviour).example_commands
        why_not = actions.Propose(server, examples[0]).refusal(world) if examples else ONLY_EXAMPLES
        refusals[actions.Propose.verb] = without_python(why_not)
    return refusals


def encode_log(state: raft.State, step: Step, first_index: int) -> Json:
    """Return a server's entries from `first_index` on, by index."""
    return {str(index): _encode_entry(state, step, index) for index in range(first_index, state.log.last_index + 1)}


def log_patch(name: str, parent: Step, step: Step) -> Json:
    """Return the merge patch of a server's log, without encoding the entries that have not changed."""
    old, new = parent.world.servers[name], step.world.servers[name]
    old_outcomes, outcomes = (record_of(each).work_of(name).outcomes for each in (parent, step))
    has_other_words = step.world.behaviour is not parent.world.behaviour
    if old.log is new.log and old_outcomes is outcomes and not has_other_words:
        return {}
    last_common_index = 0 if has_other_words else new.log.common_with(old.log)
    truncated = range(max(new.log.last_index + 1, old.log.first_index), old.log.last_index + 1)
    compacted = range(old.log.first_index, min(new.log.first_index, old.log.last_index + 1))
    changes: Json = {str(index): None for index in (*truncated, *compacted)}
    changed = {index for index, _ in old_outcomes.items() ^ outcomes.items()}
    changed.update(range(max(last_common_index + 1, new.log.first_index), new.log.last_index + 1))
    # A crash can take back a snapshot that was not on disk.
    changed.update(range(new.log.first_index, min(old.log.first_index, new.log.last_index + 1)))
    if new.log.first_index != old.log.first_index:  # a snapshot may have replaced the first try of an order
        kept = range(new.log.first_index, last_common_index + 1)
        changed.update(index for index in kept if is_retry(old.log, index) != is_retry(new.log, index))
    for index in sorted(changed):
        if _has_entry(new.log, index):
            before = _encode_entry(old, parent, index) if _has_entry(old.log, index) else {}
            entry = _encode_entry(new, step, index)
            if entry != before:  # all of it, because the browser lacks the oldest entries of a long log
                changes[str(index)] = dict.fromkeys(before) | entry
    return changes


def _has_entry(log: Log, index: int) -> bool:
    return log.first_index <= index <= log.last_index


def _encode_entry(state: raft.State, step: Step, index: int) -> Json:
    outcome = record_of(step).work_of(state.id).outcomes.get(index, "")
    encoded = encode_entry(state.log.entry(index), step.world.behaviour, outcome)
    if "customer" in encoded and is_retry(state.log, index):  # or the two tries would look like copies of one entry
        encoded["lines"] = [encoded["customer"], "retry"]
    return encoded


# --- What the cards of a primary and its backup say, in place of terms and logs ---


def encode_backup_fields(state: State, world: World) -> Json:
    """Return "note", "thought" and "latest" for a server of `PrimaryAndBackup`, as far as it has them."""
    encoded: Json = {}
    if was_backup(state):
        encoded["note"] = "was backup"
    if thought := _thought(state, world):
        encoded["thought"] = thought
    if sale := latest_sale(state):
        encoded["latest"] = encode_entry(Entry(0, Command(sale)), world.behaviour, SOLD)
    return encoded


def _thought(state: State, world: World) -> list[str]:
    """Return what a running server concludes if the other cannot reach it. A cut and a crash look the same to it."""
    others = [name for name in state.configuration.members if name != state.id]
    if world.standstill(state.id) or len(others) != 1:
        return []
    (other,) = others
    if (other, state.id) not in world.cuts and not world.standstill(other):
        return []
    if not state.is_leader:
        return [f"{other} is silent.", "Has it crashed?"]
    return [f"{other} is silent.", "I take over." if was_backup(state) else "I keep selling."]
