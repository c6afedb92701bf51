"""A value as a card of HTML. Fields have their real names, so that readers learn what to type."""

import sys
from collections.abc import Mapping, Sequence
from dataclasses import fields
from typing import Any

from raft_lab.base.showing import Unquoted, shortened, shown_fields, text_of
from raft_lab.base.values import ShownValue
from raft_lab.base.words import inflected
from raft_lab.raft import Accepted, Configuration, Entry, Log, Machine, Rejected, State
from raft_lab.raft.messages import Envelope
from raft_lab.raft.state import Progress
from raft_lab.sim.cluster.handles import Handle, Proposal
from raft_lab.sim.world import World
from raft_lab.view.lab.encoding.answers import content_by_key
from raft_lab.view.values.pieces import bold, card, code, in_a_column, in_a_row, name, quiet, slip, table, term_chip

_MAX_ROWS = 16
_MAX_SLIPS = 7
_MAX_SLIPS_IN_A_TABLE = 5
_TERMS = ("term", "current_term", "last_term", "last_log_term", "prev_log_term", "last_included_term")
_ADDRESS = ("src", "dst", "term")


def card_of(value: object) -> str:
    """Return a value as HTML, or '' if its text says it as well."""
    title = bold(type(value).__name__)
    match value:
        case State():
            return _state_card(value)
        case World():
            return _world_card(value)
        case Log():
            ends = _fields({"last_index": value.last_index, "last_term": value.last_term})
            return card(f"{title} &ensp;{in_a_row(ends)}", _log(value, max_slips=2 * _MAX_SLIPS))
        case Handle():
            if isinstance(value, Proposal) and value._is_joint():
                title = f"{title} (still joint)"
            return card(f"{title} &ensp;{in_a_row(_fields(_known_about(value)))}")
        case ShownValue():
            return card(title, in_a_column(_fields(shown_fields(value))), _other_fields(value))
        case list() if _are_all(value, Envelope):
            return card(bold(f"{len(value)} {inflected(len(value), 'message')}"), _messages(value))
        case Mapping() if _are_all(list(value.values()), Progress):
            return card(bold("Progress"), _progress(value))
    return ""


def _are_all(items: Sequence[object], kind: type) -> bool:
    return bool(items) and all(isinstance(item, kind) for item in items)


def _state_card(state: State) -> str:
    rows = _fields({"role": state.role, **shown_fields(state)})
    del rows["id"]
    rows["log"] = _log(state.log, state.commit_index)
    if state.commit_index >= state.log.first_index:
        rows["commit_index"] += " " + quiet(f"(✓ marks the entries that {state.id} knows to be committed)")
    return card(bold(f"State of {state.id}"), in_a_column(rows))


def _world_card(world: World) -> str:
    numbers = ("current_term", "voted_for", "commit_index")
    rows = []
    for server, state in world.servers.items():
        role = f"paused {world.role(server)}" if server in world.paused else world.role(server)
        cells = [_field(key, getattr(state, key)) for key in numbers]
        rows.append([code(repr(server)), bold(role), *cells, _log(state.log, max_slips=_MAX_SLIPS_IN_A_TABLE)])
    servers = table([name(key) for key in ("servers", "role", *numbers, "log")], rows)

    faults = {key: getattr(world, key) for key in ("crashed", "paused", "cuts") if getattr(world, key)}
    others = {"network": quiet(f"{sum(world.network.values())} in flight; see cluster.messages"), **_fields(faults)}
    if visits := list(world.customers.all_visits()):
        others["customers"] = "<br>".join(map(code, shortened(visits, _MAX_SLIPS_IN_A_TABLE)))
    return card(bold("World"), servers, in_a_column(others))


def _known_about(handle: Handle) -> dict[str, object]:
    """Return what was asked, and what has become of it, by the names of the handle's attributes."""
    known = {key: getattr(handle, key, None) for key in ("op", "to", "server", "status", "data")}
    if isinstance(handle.reply, Rejected):
        known["reply.reason"] = handle.reply.reason
    elif isinstance(handle.reply, Accepted) and known["op"] is not None:
        known["reply.index"] = handle.reply.index
    return {key: item for key, item in known.items() if item is not None}


def _other_fields(value: Any) -> str:
    shown = shown_fields(value)
    others = [field.name for field in fields(value) if field.name not in shown]
    return quiet(f"At their defaults: {', '.join(others)}") if others else ""


# --- Fields ---
def _fields(values: Mapping[str, object]) -> dict[str, str]:
    return {key: _field(key, value) for key, value in values.items()}


def _field(key: str, value: Any) -> str:
    """Return the value of the field `key`. Terms get their colours, and times are also given in milliseconds."""
    if key in _TERMS and type(value) is int:
        return term_chip(value)
    times_us = value if isinstance(value, tuple) else (value,)
    if key.endswith(("_us", "_at")) and all(type(time_us) is int for time_us in times_us) and value:
        times_ms = " to ".join(f"{time_us / 1000:.12g}" for time_us in times_us)
        return f"{code(value)} {quiet(f'({times_ms} ms)')}"
    if key == "data" and hasattr(value, "shown"):  # an etcd-style store, whose fields are its whole history
        return f"{bold(type(value).__name__)} {_nested(content_by_key(value))}"
    return _nested(value)


def _nested(value: Any) -> str:
    """Return a value that is a part of another one."""
    match value:
        case Log():
            return _log(value)
        case World():
            return _world_card(value)
        case tuple() if _are_all(value, Entry):
            return _slips([(None, entry) for entry in value], max_slips=_MAX_SLIPS_IN_A_TABLE)
        case tuple() if _are_all(value, Envelope):
            return _messages(value)
        case Mapping() if _are_all(list(value.values()), Progress):
            return _progress(value)
        case Machine():
            sessions = {"sessions": value.sessions} if value.sessions else {}
            return in_a_row(_fields({"data": value.data, **sessions}))
        case Configuration():
            return in_a_row(_fields({key: group for key, group in shown_fields(value).items() if group}))
        case ShownValue():
            inside = _fields(shown_fields(value))
            progress = {"progress": inside.pop("progress")} if "progress" in inside else {}
            return f"{bold(type(value).__name__)} &ensp;{in_a_row(inside)}{in_a_column(progress) if progress else ''}"
    return code(text_of(value, depth=1, width=sys.maxsize))  # the page breaks the line where it needs to


# --- Logs ---
def _log(log: Log, commit_index: int = 0, max_slips: int = _MAX_SLIPS) -> str:
    slips = _slips(list(log), max_slips, commit_index)
    end, term = log.snapshot.last_included_index, log.snapshot.last_included_term
    if end:
        return f"{slip(f'up to {end} · term {term}', 'snapshot', term)} {slips}"
    return slips or quiet("empty")


def _slips(entries: Sequence[tuple[int | None, Entry]], max_slips: int, commit_index: int = 0) -> str:
    """Return entries side by side, each with its index if that is known."""
    slips = []
    for item in shortened(entries, max_slips):
        if isinstance(item, Unquoted):
            slips.append(quiet(item))
            continue
        index, entry = item
        if index is None:
            slips.append(slip(f"term {entry.term}", entry.value, entry.term, is_flat=True))
        else:
            tick = " ✓" if index <= commit_index else ""
            slips.append(slip(f"{index} · term {entry.term}{tick}", entry.value, entry.term))
    return " ".join(slips)


# --- Tables ---
def _progress(progress: Mapping[str, Progress]) -> str:
    """Return the two indexes of Figure 2 for each server. The card of a single `Progress` has its other fields."""
    next_indexes = [name("next_index"), *(code(known.next_index) for known in progress.values())]
    match_indexes = [name("match_index"), *(code(known.match_index) for known in progress.values())]
    return table([quiet("server"), *(code(repr(server)) for server in progress)], [next_indexes, match_indexes])


def _messages(messages: Sequence[Envelope]) -> str:
    """Return a row for each message, with its position in the list."""
    rows: list[Sequence[str]] = []
    for item in shortened(list(enumerate(messages)), _MAX_ROWS):
        if isinstance(item, Unquoted):
            rows.append(item)
            continue
        position, message = item
        content = _fields(shown_fields(message))
        address = [content.pop(key) for key in _ADDRESS]
        content.pop("sent_at", None)  # only leases need it, and the message's own card has it
        if "entries" in content:  # it is the widest, so it goes last
            content["entries"] = content.pop("entries")
        rows.append([f"{name(f'[{position}]')} {bold(type(message).__name__)}", *address, in_a_row(content)])
    return table([quiet("message"), *map(name, _ADDRESS), quiet("other fields")], rows)
