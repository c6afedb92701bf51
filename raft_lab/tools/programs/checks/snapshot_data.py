"""Check that a snapshot has the data that the entries up to its index lead to.

A program may write its snapshots in any form. We can read the usual one, an object with the store's keys and values,
also if it is packed into a text. All other snapshots are judged only by the answers that clients get later.
"""

import base64
import contextlib
import json
from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from raft_lab.raft import Command, Log
from raft_lab.sim import Violation
from raft_lab.tools.programs.lines.requests import request_of

SNAPSHOT_DATA = "A Snapshot Has the Data of Its Index"

Request = dict[str, str]


def wrong_data(sender: str, line: str, index: int, committed: Log) -> Iterator[Violation]:
    """Yield a violation if the message in `line`, a snapshot up to `index`, has an earlier or later value of a key."""
    changes = _changes_in(committed) if index <= committed.last_index else {}
    expected = _data_after([request for at, request in changes.items() if at <= index])
    written = {(request["key"], request.get("value") or request["to"]) for request in changes.values()}
    found: dict[str, set[str]] = defaultdict(set)
    parts = list(_parts_of(json.loads(line)))
    for fields in (part for part in parts if isinstance(part, dict)):
        for key, value in fields.items():
            if isinstance(value, str) and (key, value) in written:
                found[key].add(value)
    # The right value may be anywhere: a snapshot can consist of older data and the commands that came after it.
    words = {word for part in parts if isinstance(part, str) for word in part.split()}
    for key, values in found.items():
        if expected.get(key) not in values | words:
            right = f"{key} is {expected[key]}" if key in expected else f"{key} has no value"
            reason = (
                f"{sender}'s snapshot ends with entry {index}. After it, {right}, but the snapshot has {min(values)}."
            )
            yield Violation(SNAPSHOT_DATA, reason, (sender,))
            return


def _changes_in(log: Log) -> dict[int, Request]:
    """Return the writes and swaps in a log by their indexes, or none at all if their effect is not certain."""
    changes: dict[int, Request] = {}
    for index, entry in log:
        if not isinstance(entry.value, Command):
            continue
        request = request_of(str(entry.value.op))
        if request is None or "None" in request.values():  # the program has its own form of commands
            return {}
        if request in changes.values():  # perhaps a retry, which takes no effect
            return {}
        if request["type"] != "read":
            changes[index] = request
    return changes


def _data_after(changes: list[Request]) -> dict[str, str]:
    data: dict[str, str] = {}
    for request in changes:
        if request["type"] == "write":
            data[request["key"]] = request["value"]
        elif data.get(request["key"]) == request["from"]:
            data[request["key"]] = request["to"]
    return data


def _parts_of(message: Any) -> Iterator[Any]:
    """Yield a message and all values in it, however deeply they are nested or packed."""
    unread = [message]
    while unread:
        part = unread.pop()
        yield part
        match part:
            case dict():
                unread += part.values()
            case list():
                unread += part
            case str():
                unread.append(_unpacked(part))


def _unpacked(text: str) -> Any:
    """Return the object in a text of JSON, or None. Go writes bytes in Base64, which turns `{"` into "ey"."""
    with contextlib.suppress(ValueError, RecursionError):
        if text.startswith("{"):
            return json.loads(text)
        if text.startswith("ey"):
            return json.loads(base64.b64decode(text))
    return None
