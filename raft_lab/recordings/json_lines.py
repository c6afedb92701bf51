"""Read lines of JSON that any Raft program can write. `lessons/your-own-raft.md` describes them."""

import re
import tomllib
from pathlib import Path
from typing import Any

from raft_lab.base.words import printable
from raft_lab.raft import Command, Entry, Noop
from raft_lab.recordings.seen import Seen

NAMES: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))  # how fields are spelled
_SAYS_SOMETHING = {"term", "role", "vote", "log", "entries", "commit", "sent", "received"}
_NOBODY = {"", "-1", "-", "none", "null", "nil", "<nil>", "undefined", "n/a", "nobody", "optional.empty"}
_NOBODY |= {str(2**32 - 1), str(2**64 - 1)}  # -1 as an unsigned number
ROLE = re.compile(r"(?i)(?<!not)(?<!non[- ])(?<!for )(?<!team )(lead|cand|foll)")
_IS_NUMBER = re.compile(r"(?i)id$|seq|serial")
_RESTARTS = ("restart", "restarts", "restarted")
_STOPS = ("crash", "crashes", "crashed", "kill", "killed", "stop", "stopped")


def fields_of(data: dict[str, Any]) -> dict[str, Any]:
    """Return the fields that we know, by our names for them. Rust's `tracing` and others put them one level deeper."""
    known = _known_fields(data)
    inner = (_known_fields(value) for value in data.values() if isinstance(value, dict))
    if "server" not in known and (deeper := next((fields for fields in inner if "server" in fields), None)):
        return known | deeper
    return known


def _known_fields(data: dict[str, Any]) -> dict[str, Any]:
    spelled = {re.sub(r"[^a-z]", "", key.lower()): value for key, value in reversed(data.items())}
    return {
        name: next(spelled[word] for word in words.split() if word in spelled)
        for name, words in NAMES.items()
        if not spelled.keys().isdisjoint(words.split())
    }


def read_fields(given: dict[str, Any], source: str, time_us: int | None) -> Seen | None:
    """Return what a line says, or None if it says nothing about a Raft server."""
    server = server_name(given.get("server"))
    event = str(given.get("event", "")).strip().lower()
    if server is None or (given.get("killed") is True and event not in _STOPS):  # its successor may be running
        return None
    says: dict[str, Any] = {
        name: number
        for name in ("term", "commit", "applied", "servers")
        if (number := _number(given, name)) is not None
    }
    role = given.get("role")
    if isinstance(role, str) and (known := ROLE.search(role)):
        says["role"] = known[0].lower()
    elif isinstance(role, str | int) and role != "":
        says["unclear role"] = str(role)
    if "vote" in given:
        says["vote"] = server_name(given["vote"])
    if isinstance(given.get("log", given.get("entries")), list):
        says["log"] = _log(server, given)
        says["keeps_earlier"] = "log" not in given and "first" in given
    if isinstance(given.get("members"), list):
        says["members"] = frozenset(filter(None, map(server_name, given["members"])))
    says["is_alive"] = given.get("killed") is False
    says["restarts"], says["is_down"] = event in _RESTARTS, event in _STOPS
    if not (says["restarts"] or says["is_down"] or given.keys() & _SAYS_SOMETHING):
        return None
    run = _number(given, "group") or 0
    return Seen(server, source, time_us, says, _ids(given.get("sent")), _ids(given.get("received")), run=run)


def read_trace(event: dict[str, Any], source: str, time_us: int | None) -> Seen:
    """Read a line of etcd-io/raft's state trace. Other lines raise a KeyError, TypeError or ValueError."""
    state, voters = event["state"], event.get("conf") or [[]]
    says: dict[str, Any] = {
        "term": int(state["term"]),
        "vote": None if str(state["vote"]) == "0" else server_name(state["vote"]),
        "role": event["role"].removeprefix("State")[:4].lower(),
        "last": int(event["log"]),
        "commit": int(state["commit"]),
    }
    says["members"] = frozenset(filter(None, (server_name(member) for group in voters[:1] for member in group or ())))
    return Seen(server_name(event["nid"]) or "", source, time_us, says)


def _number(given: dict[str, Any], name: str) -> int | None:
    text = re.sub(r"(?<=\d)[,_'](?=\d{3}\b)", "", str(given.get(name, "")).strip())  # such as 1,000
    found = re.fullmatch(r"(-?[0-9]{1,19})(\.0*)?", text)
    return max(0, int(found[1])) if found else None


def server_name(value: Any) -> str | None:
    """Return the name of a server; numbers 1, 2 and 3 are S1, S2 and S3."""
    if value is None or isinstance(value, bool | dict | list) or str(value).strip().lower() in _NOBODY:
        return None
    return f"S{value}" if isinstance(value, int) else printable(str(value).strip())


_LATEST: dict[str, tuple[list[Any], list[Entry]]] = {}
"""The last log that each server wrote, and its entries; only to be faster. Most lines repeat it or append to it."""
_MOST_LATEST = 100


def _log(server: str, given: dict[str, Any]) -> tuple[int, list[Entry]] | None:
    """Return the entries that a line shows, and the index of the first one; None if they have no terms."""
    written: list[Any] = given["log"] if "log" in given else given["entries"]
    before, entries = _LATEST.get(server, ([], []))
    if written != before:
        same = len(before) if written[: len(before)] == before else 0
        new = [_entry(entry) for entry in written[same:]]
        if any(entry.term == 0 for entry in new[same == 0 :]):
            return None
        entries = entries[:same] + new
        if len(_LATEST) >= _MOST_LATEST:
            _LATEST.clear()
        _LATEST[server] = written, entries
    first = _number(given, "first")
    if entries and entries[0].term == 0:  # a dummy entry, at index 0 or at the end of a snapshot
        return (first or 0) + 1, entries[1:]
    return first or 1, entries


def _ids(given: Any) -> tuple[str, ...]:
    return tuple(map(str, given if isinstance(given, list) else [] if given is None else [given]))


def _entry(given: Any) -> Entry:
    """Return a log entry that is written as a term, as [term, command], or as an object."""
    if isinstance(given, dict):
        by_name = {key.lower(): value for key, value in given.items()}
        command = next((by_name[key] for key in ("command", "cmd", "value", "data", "op") if key in by_name), None)
        given = [by_name.get("term", 0), command]
    term, *rest = given if isinstance(given, list) and given else [given]
    command = rest[0] if rest else None
    if isinstance(command, dict):  # put what it does before the numbers that identify the request
        command = " ".join(str(command[key]) for key in sorted(command, key=lambda key: bool(_IS_NUMBER.search(key))))
    value = Noop() if command is None else Command(printable(str(command)[:1000]))
    return Entry(_number({"term": term}, "term") or 0, value)
