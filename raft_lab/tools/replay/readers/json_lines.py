"""Read lines of JSON that any Raft program can write. `lessons/manual/reference/log-format.md` describes them."""

import re
import tomllib
from functools import lru_cache
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.words import printable
from raft_lab.raft import Command, Entry, Noop
from raft_lab.tools.replay.masking import NumberedMasks
from raft_lab.tools.replay.observation import (
    NOBODY,
    LogExtent,
    LoggedEntries,
    LoggedRole,
    MessageId,
    Observation,
    ReportedState,
    Source,
)

NAMES: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
"""For each field that we know, the spellings that programs use, separated by spaces."""
_SPELLINGS = {name: spellings.split() for name, spellings in NAMES.items()}
_ABOUT_RAFT = {"term", "role", "vote", "log", "entries", "commit", "applied", "sent", "received"}

ROLE = re.compile(r"(?i)(?<!not)(?<!non[- ])(?<!for )(?<!team )(lead|cand|foll)")
"""Finds the role in words such as "Leader", "STATE_FOLLOWER" or "leading", but not in "waiting for leader"."""
_ROLES = {"lead": LoggedRole.LEADER, "cand": LoggedRole.CANDIDATE, "foll": LoggedRole.FOLLOWER}
_ROLES_IN_TRACES = {
    "leader": LoggedRole.LEADER,
    "candidate": LoggedRole.CANDIDATE,
    "precandidate": LoggedRole.FOLLOWER,
    "follower": LoggedRole.FOLLOWER,
}

_NO_SERVER = {"", "-1", "-", "none", "null", "nil", "<nil>", "undefined", "n/a", "nobody", "optional.empty"}
_NO_SERVER |= {str(2**32 - 1), str(2**64 - 1)}  # -1 as an unsigned number
_RESTART_EVENTS = ("restart", "restarts", "restarted")
_STOP_EVENTS = ("crash", "crashes", "crashed", "kill", "killed", "stop", "stopped")
_COMMAND_FIELDS = ("command", "cmd", "value", "data", "op")
_IDENTIFIES_REQUEST = re.compile(r"(?i)id$|seq|serial")
_MAX_COMMAND_CHARS = 1000
_MAX_CACHED_LOGS = 100


def fields_of(data: dict[str, Any]) -> dict[str, Any]:
    """Return the fields that we know, under our names for them."""
    fields = _known_fields(data)
    if "@timestamp" in data:  # HashiCorp's programs use the field "time" for durations
        fields["time"] = data["@timestamp"]
    if "server" in fields:
        return fields
    for value in data.values():  # Rust's `tracing` and other loggers put the program's fields one level deeper
        if isinstance(value, dict):
            inner_fields = _known_fields(value)
            if "server" in inner_fields:
                return fields | inner_fields
    return fields


def _known_fields(data: dict[str, Any]) -> dict[str, Any]:
    by_letters: dict[str, Any] = {}  # "votedFor" and "voted_for" both become "votedfor"
    for key, value in data.items():
        by_letters.setdefault(letters_of(key), value)
    fields = {}
    for name, spellings in _SPELLINGS.items():
        for spelling in spellings:
            if spelling in by_letters:
                fields[name] = by_letters[spelling]
                break
    return fields


@lru_cache(maxsize=1000)  # the lines of a log repeat a few names
def letters_of(name: str) -> str:
    """Return the name of a field in lowercase, and with its letters only."""
    return re.sub(r"[^a-z]", "", name.lower())


def read_fields(
    fields: dict[str, Any], source: Source, time_us: int | None, entry_reader: "EntryReader"
) -> Observation | None:
    """Return what a line says, or None if it says nothing about a Raft server. The fields come from `fields_of`."""
    server = server_name(fields.get("server"))
    event = str(fields.get("event", "")).strip().lower()
    restarts = event in _RESTART_EVENTS
    is_down = event in _STOP_EVENTS
    if server is None:
        return None
    if fields.get("killed") is True and not is_down:
        return None  # a killed instance still writes, while its successor may already run
    members, cluster_size = _members(fields.get("members")), number_in(fields.get("servers"))
    if not (restarts or is_down or members or cluster_size) and _ABOUT_RAFT.isdisjoint(fields):
        return None

    role = _role(fields.get("role"))
    reported = ReportedState(
        term=number_in(fields.get("term")),
        role=role,
        unknown_role=None if role else _as_word(fields.get("role")),
        vote=_vote(fields),
        log=_logged_entries(server, fields, entry_reader),
        commit_index=number_in(fields.get("commit")),
        last_applied=number_in(fields.get("applied")),
        members=members,
        cluster_size=cluster_size,
        restarts=restarts,
        is_down=is_down,
        is_alive=fields.get("killed") is False,
        is_from_own_program=True,
    )
    sent = _message_ids(fields.get("sent"))
    received = _message_ids(fields.get("received"))
    return Observation(server, source, time_us, reported, sent, received, run=number_in(fields.get("group")) or 0)


def read_trace(event: dict[str, Any], source: Source, time_us: int | None) -> Observation:
    """Read an event in the state trace of etcd-io/raft.

    Raises:
        KeyError, TypeError, ValueError, AttributeError: the event does not have the form of such a trace.
    """
    state = event["state"]
    voters, *_ = event.get("conf") or [[]]  # during a change of members, a second list has the old voters
    vote = None if str(state["vote"]) == "0" else server_name(state["vote"])
    reported = ReportedState(
        term=int(state["term"]),
        role=_ROLES_IN_TRACES[event["role"].removeprefix("State").lower()],
        vote=vote or NOBODY,
        last_index=int(event["log"]),
        commit_index=int(state["commit"]),
        members=_members(list(voters or ())),
    )
    extent = LogExtent(commit_index=int(state["commit"]), last_index=int(event["log"]))
    return Observation(server_name(event["nid"]) or "", source, time_us, reported, extent=extent)


def server_name(value: object) -> str | None:
    """Return the name of a server, or None if the value names no server. The numbers 1, 2 and 3 are S1, S2 and S3."""
    if value is None or isinstance(value, bool | dict | list):
        return None
    name = str(value).strip()
    if name.lower() in _NO_SERVER:
        return None
    return f"S{name}" if isinstance(value, int) else printable(name)


def number_in(value: object) -> int | None:
    """Return a value such as 7, "7", 7.0 or "1,000" as a number, or None if it is none. Negative numbers count as 0."""
    if value is None:
        return None
    without_separators = re.sub(r"(?<=\d)[,_'](?=\d{3}\b)", "", str(value).strip())
    match = re.fullmatch(r"(-?[0-9]{1,19})(\.0*)?", without_separators)
    return max(0, int(match[1])) if match else None


def _role(value: object) -> LoggedRole | None:
    match = ROLE.search(value) if isinstance(value, str) else None
    return _ROLES.get(match[0].lower()) if match else None


def _as_word(value: object) -> str | None:
    """Return a text or a number as text, and None for every other value."""
    return str(value) if isinstance(value, str | int) and value != "" else None


def _vote(fields: dict[str, Any]) -> str | None:
    if "vote" not in fields:
        return None
    return server_name(fields["vote"]) or NOBODY


def _members(value: object) -> frozenset[str] | None:
    if not isinstance(value, list):
        return None
    return frozenset(name for name in map(server_name, value) if name)


def _message_ids(value: object) -> tuple[MessageId, ...]:
    """Return the messages in a field that has one name, or a list of names."""
    if value is None:
        return ()
    if isinstance(value, list):
        return tuple(map(_message_id, value))
    return (_message_id(value),)


def _message_id(written: object) -> MessageId:
    name, _, suffix = str(written).partition("\t")  # what follows a tab is not shown in the lab
    return MessageId(name, suffix=suffix)


# --- Log entries ---


def _logged_entries(server: str, fields: dict[str, Any], entry_reader: "EntryReader") -> LoggedEntries | None:
    """Return the entries that a line shows: the whole log in "log", or its changed end in "entries"."""
    written = fields.get("log", fields.get("entries"))
    if not isinstance(written, list):
        return None
    stated_index = number_in(fields.get("first"))  # of the first entry that is written; None if the line does not say
    keeps_earlier = "log" not in fields and "first" in fields
    entries, has_terms = entry_reader.read(server, written)
    begins_with_dummy = has_terms and bool(entries) and entries[0].term == 0
    if begins_with_dummy:  # it is at index 0, or at the end of a snapshot
        dummy_index = stated_index or 0
        return LoggedEntries(dummy_index + 1, entries[1:], keeps_earlier)
    first_index = stated_index or 1  # real entries begin at index 1, even if the program counts from 0
    return LoggedEntries(first_index, entries, keeps_earlier, has_terms)


class _CachedLog(NamedTuple):
    written: list[Any]  # as it was in the line
    entries: list[Entry]


class EntryReader:
    """Reads the log entries in files that are replayed together, so that equal secrets in them get equal masks."""

    def __init__(self) -> None:
        self._masks = NumberedMasks()
        # Most lines repeat their server's last log or append to it, so remembering that saves a lot of time.
        self._last_logs: dict[str, _CachedLog] = {}

    def read(self, server: str, written: list[Any]) -> tuple[list[Entry], bool]:
        """Return the entries, and whether they have terms. The first one needs no term, because it may be a dummy."""
        last = self._last_logs.get(server, _CachedLog([], []))
        if written == last.written:
            return last.entries, True  # only logs with terms are cached
        extends_last = written[: len(last.written)] == last.written
        known = last.entries if extends_last else []
        entries = known + [self._entry(entry) for entry in written[len(known) :]]

        first_to_check = max(1, len(known))  # skip the first entry, and those that were checked before
        has_terms = all(entry.term != 0 for entry in entries[first_to_check:])
        if has_terms:
            if len(self._last_logs) >= _MAX_CACHED_LOGS:
                self._last_logs.clear()
            self._last_logs[server] = _CachedLog(written, entries)
        return entries, has_terms

    def _entry(self, written: object) -> Entry:
        """Return a log entry that is written as an object, as [term, command], or as its term alone.

        If it has no term, it gets term 0.
        """
        term, command = _term_and_command(written)
        return Entry(number_in(term) or 0, self._command(command))

    def _command(self, written: object) -> Command | Noop:
        if written is None:
            return Noop()
        if isinstance(written, dict):  # show what the command does first, and then the numbers that identify it
            keys = sorted(written, key=lambda key: _IDENTIFIES_REQUEST.search(key) is not None)
            written = " ".join(self._masks.in_value(key, str(written[key])[:_MAX_COMMAND_CHARS]) for key in keys)
        return Command(printable(self._masks.in_text(str(written)[:_MAX_COMMAND_CHARS])))


def _term_and_command(written: object) -> tuple[object, object]:
    match written:
        case dict():
            by_name = {key.lower(): value for key, value in written.items()}
            commands = (by_name[name] for name in _COMMAND_FIELDS if name in by_name)
            return by_name.get("term"), next(commands, None)
        case [term, command, *_]:
            return term, command
        case [term]:
            return term, None
    return written, None
