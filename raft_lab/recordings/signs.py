"""Find signs of trouble in etcd's log. `incidents.toml` has their wording, and says what they mean."""

import json
import re
import tomllib
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value
from raft_lab.recordings.json_lines import fields_of, read_fields
from raft_lab.recordings.progress import ERROR
from raft_lab.recordings.seen import LogLine, Seen

TABLE: dict[str, dict[str, Any]] = tomllib.loads(Path(__file__).with_name("incidents.toml").read_text(encoding="utf-8"))
IS_ID = re.compile("[0-9a-f]{6,16}")
_SHORT = {"MEMBER": rf"\b(?P<who>{IS_ID.pattern})\b", "SPAN": r"(?P<said>[\dhm.]+[mµn]?s)"}
_COMMON = ("level", "ts", "logger", "caller", "msg")  # fields of all lines; the text is the last one
_PATTERNS = [
    (
        next(part for part in re.split(r"[(\\.*]|MEMBER|SPAN", line) if len(part) > 1),
        kind,
        re.compile(re.sub("MEMBER|SPAN", lambda word: _SHORT[word[0]], line)),
    )
    for kind, row in TABLE.items()
    for line in row.get("lines", ())
]
"""The first words of a pattern, its kind, and the pattern. Most lines lack the words, and need no search."""
_LAST = {"stops", "removed", "wiped", "bootstrapped", "uninvited", "fatal"}  # what follows is no trouble
_PAUSE_US = 2_000_000
_SHUTDOWN_US = 30_000_000  # no shutdown takes longer; the lines about the next start may be missing
_SPAN = re.compile(r"([\d.]+)(ms|µs|ns|s|m|h)")
_SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3, "µs": 1e-6, "ns": 1e-9}


def signs_in(line: LogLine) -> dict[str, str]:
    """Return the signs in a line. A value names the member that it is about, and a detail: "8e9e05c52164694d 7.8s"."""
    text = line.text
    if details := {name: value for name, value in line.fields.items() if name not in _COMMON}:
        text += " " + json.dumps(details, ensure_ascii=False, separators=(",", ":"))
    if line.fields.get("level") in ("fatal", "panic"):
        text = f"FATAL {line.fields.get('caller')} {text}"
    text = text.replace(" C | ", " FATAL ", 1)  # as etcd 3.4 writes it
    signs = {"error": error[1]} if (error := ERROR.search(line.text)) else {}
    for words, kind, pattern in _PATTERNS:
        if words in text and kind not in signs and (found := pattern.search(text)):
            said = found.groupdict()
            signs[kind] = f"{said.get('who') or ''} {said.get('said') or ''}".rstrip()
    if len(signs.keys() & _LAST) > 1:
        signs.pop("fatal", None)  # another sign says more
    is_of_another_program = signs and line.fields and read_fields(fields_of(line.fields), line.source, None)
    return {} if is_of_another_program else signs


class Sign(Value):
    """Something that a line of etcd's log says about a member.

    The kind is a name in `incidents.toml`, or one of these: `who` learns that `said` became leader ("leads"), that it
    is or was the leader ("led"), or that it is not the leader any longer ("leaderless").
    """

    kind: str
    who: str  # the member's id
    said: str  # a detail, such as a duration or another member's id
    at: Seen  # the line

    @property
    def time_us(self) -> int:
        return self.at.time_us or 0

    @property
    def seconds(self) -> float:
        """The detail as a duration. Go writes them like 1m2.5s."""
        is_span = not _SPAN.sub("", self.said)
        return sum(float(number) * _SECONDS[unit] for number, unit in _SPAN.findall(self.said)) if is_span else 0.0


def while_running(seen: Iterable[Seen]) -> Iterator[Seen]:
    """Leave out what members write while they shut down: they lose their leader and all connections."""
    ended_us: dict[str, int] = {}
    for one in seen:
        if one.signs.keys() & {"begins", "starts"}:
            ended_us.pop(one.writer, None)
        is_last = not one.signs.keys().isdisjoint(_LAST)
        now_us, since_us = one.time_us or 0, ended_us.get(one.writer)
        if is_last or since_us is None or now_us - since_us > _SHUTDOWN_US:
            yield one
        if is_last:
            ended_us[one.writer] = now_us


def signs_of(seen: Iterable[Seen]) -> Iterator[Sign]:
    """Yield what these lines say."""
    started: set[str] = set()
    stopped: set[str] = set()  # members that have said why they stop, and files in which one of several members has
    leaders: list[Sign] = []
    found: dict[str, Sign] = {}  # the last leader that each running member has found
    for one in while_running(seen):
        writer = one.writer
        if "blank" in one.signs and writer in found:
            yield Sign("anew", found.pop(writer).who, "", one)
        if "starts" in one.signs:
            before = found.pop(writer, None)
            # Lines of the same time may be in the wrong order. So only another start, or a pause, shows a restart.
            if before and (writer in started or (one.time_us or 0) - before.time_us > _PAUSE_US):
                yield from _restart(one, before, bool(stopped & {writer, one.file}))
            started.add(writer)
            stopped.discard(writer)
        if one.signs.keys() & _LAST:
            stopped.add(writer if IS_ID.fullmatch(writer) else one.file)
        for sign in _in_line(one):
            if sign.kind == "leads":
                leaders.append(sign)
                found[writer] = sign
            if sign.kind == "late" and not IS_ID.fullmatch(writer):  # this log has the lines of several members
                since_us = sign.time_us - sign.seconds * 1e6
                led = (other.said for other in reversed(leaders) if other.time_us <= since_us)
                sign = replace(sign, who=next(led, ""))
            yield sign


def _restart(one: Seen, before: Sign, has_reason: bool) -> Iterator[Sign]:
    """Yield what a restart shows. Before it, the member had found a leader, and certainly saved that leader's term."""
    if not has_reason:
        yield Sign("killed", one.writer, "", one)
    if one.run > before.at.run or one.says["term"] == 0:
        yield Sign("anew", one.writer, "", one)
    elif "backwards" in one.signs and one.says["term"] < before.at.says["term"]:
        yield Sign("backwards", one.writer, "", one)


def _in_line(one: Seen) -> Iterator[Sign]:
    """Yield what a single line says."""
    writer = one.writer
    for kind, value in one.signs.items():
        who, _, said = value.partition(" ")
        if kind == "leaderless":
            yield Sign(kind, writer, who, one)
        elif kind != "backwards" and (kind != "hears" or said != writer):
            yield Sign(kind, who or writer, said, one)
    for message in one.sent:
        match message.split("\t"):
            case "vote request", sender, receiver, *_:
                yield Sign("unanswered", sender, receiver, one)
    senders = {message.split("\t")[1] for message in one.received if "\t" in message}
    if one.is_hearsay and "leaderless" not in one.signs:
        senders.add(one.server)
    for sender in senders - {writer}:
        yield Sign("hears", writer, sender, one)
    if one.says.get("role") == "lead" and "leaderless" not in one.signs:
        yield Sign("leads" if one.sent or one.received else "led", writer, one.server, one)
