"""A short form for the steps of a server: the changes in its state, the messages that it sent, and its answers.

Run files keep every step in this form, and a student's process reports its steps to the grader in it. A step can
only be read by code that knows the state before it.

    a step     [changes or null, messages, whether the timer was reset, answers]
    changes    {"current_term": 2, "log": …}, with only the fields that have changed
    a log      [{"kept": 4}, new entries…], or [snapshot, all entries…] if the snapshot has changed
    a disk     [term, vote, log], or null if everything is written
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, get_type_hints

from raft_lab.base.values import is_same
from raft_lab.raft import Entry, Log, Message, Snapshot
from raft_lab.raft.state import Answer, Disk, Outcome, State

Write = Callable[[Any], Any]  # turns a value into JSON
Read = Callable[[Any, Any], Any]  # gets what `Write` returned and a type, and returns the value

_SPECIAL_FIELDS = {"log", "disk", "waiting"}  # the fields of `State` that have a form of their own
_PLAIN_FIELDS = {name: kind for name, kind in get_type_hints(State).items() if name not in {"id", *_SPECIAL_FIELDS}}


def pack_outcome(before: State, outcome: Outcome, write: Write) -> list[Any]:
    """Return a step as JSON."""
    changes = None if outcome.state is before else pack_changes(before, outcome.state, write)
    messages = [write(message) for message in outcome.messages]
    answers = [write(answer) for answer in outcome.answers]
    return [changes, messages, bool(outcome.timer_reset), answers]


def unpack_outcome(before: State, data: Any, read: Read) -> Outcome:
    """Return the step that `pack_outcome` turned into `data`."""
    changes, packed_messages, timer_reset, packed_answers = data
    after = before if changes is None else unpack_changes(before, changes, read)
    messages = tuple(read(message, Message) for message in packed_messages)
    is_misaddressed = any(message.src != before.id or message.dst == before.id for message in messages)
    if type(timer_reset) is not bool or is_misaddressed:
        raise ValueError("a server sends messages from itself to others")
    return Outcome(after, messages, timer_reset, tuple(read(answer, Answer) for answer in packed_answers))


def pack_changes(before: State, after: State, write: Write) -> dict[str, Any]:
    """Return the fields that are different in `after`."""
    changes: dict[str, Any] = {}
    for name in _PLAIN_FIELDS:
        old, new = getattr(before, name), getattr(after, name)
        if not is_same(old, new):
            changes[name] = write(new)
    if after.log != before.log:
        changes["log"] = _pack_log(before.log, after.log, write)
    if after.waiting != before.waiting:
        changes["waiting"] = [write(message) for message in after.waiting]
    if after.disk != before.disk:
        changes["disk"] = _pack_disk(after.disk, after.log, write)
    return changes


def unpack_changes(before: State, data: Any, read: Read) -> State:
    """Return the state after the changes that `pack_changes` turned into `data`."""
    if unknown := data.keys() - _PLAIN_FIELDS.keys() - _SPECIAL_FIELDS:
        raise ValueError(f"{min(unknown)!r} is not something that a step can change"[:200])
    fields = {name: read(value, _PLAIN_FIELDS[name]) for name, value in data.items() if name in _PLAIN_FIELDS}
    log = _unpack_log(before.log, data["log"], read) if "log" in data else before.log
    if "waiting" in data:
        fields["waiting"] = tuple(read(message, Message) for message in data["waiting"])
    if "disk" in data:
        fields["disk"] = _unpack_disk(data["disk"], log, read)
    return replace(before, log=log, **fields)


def _pack_disk(disk: Disk | None, log_in_memory: Log, write: Write) -> list[Any] | None:
    if disk is None:
        return None
    return [write(disk.current_term), write(disk.voted_for), _pack_log(log_in_memory, disk.log, write)]


def _unpack_disk(data: Any, log_in_memory: Log, read: Read) -> Disk | None:
    if data is None:
        return None
    term, vote, log = data
    return Disk(read(term, int), read(vote, str | None), _unpack_log(log_in_memory, log, read))


def _pack_log(known: Log, log: Log, write: Write) -> list[Any]:
    """Return a log as its difference from one that the reader knows."""
    if log.snapshot != known.snapshot:
        return [write(log.snapshot), *(write(entry) for _, entry in log)]
    kept = log.common_with(known)
    return [{"kept": kept}, *(write(entry) for entry in log.after(kept))]


def _unpack_log(known: Log, data: Any, read: Read) -> Log:
    start, *packed_entries = data
    entries = [read(entry, Entry) for entry in packed_entries]
    if not isinstance(start, dict) or "kept" not in start:
        return Log(read(start, Snapshot), entries)
    kept = start["kept"]
    if type(kept) is not int or not known.snapshot.last_included_index <= kept <= known.last_index:
        raise ValueError(f"{kept!r} is not a position in the log"[:200])
    if kept < known.last_index:
        known = known.truncate(kept + 1)
    return known.append(*entries)
