"""Rewrite the logs of a cluster as people and log stores do.

A seed chooses what happens to the logs: `rewritten(logs, seed)` always gives the same files for the same seed.
"""

from __future__ import annotations

import csv
import gzip
import io
import json
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from itertools import groupby
from pathlib import Path
from random import Random

_TIME = re.compile(r"(\d{4})[-/](\d\d)[-/](\d\d)([T ])(\d\d:\d\d:\d\d)(?:\.(\d+))?")
_ELECTION = re.compile(r"(became|entering) (candidate|leader)")


@dataclass(frozen=True)
class Line:
    """A line of a member's log, and when the member wrote it."""

    member: str
    time: datetime
    text: str


Logs = dict[str, list[Line]]
"""Lines by the name of their file."""


def recorded(path: Path) -> Logs:
    """Return the complete logs of a recorded cluster: one file for each member."""
    logs: Logs = {}
    for line in gzip.decompress(path.read_bytes()).decode().splitlines():
        member, text = line.split("  | ", 1)
        log = logs.setdefault(f"{member}.log", [])
        found = _TIME.search(text)
        before = log[-1].time if log else datetime.min.replace(tzinfo=UTC)
        # Stack traces have no time. In etcd's text format, lines about raft have whole seconds, and others do not.
        time = max(before, datetime.fromisoformat(_iso(found)).replace(tzinfo=UTC)) if found else before
        log.append(Line(member, time, text))
    return dict(sorted(logs.items()))


def _iso(found: re.Match[str]) -> str:
    year, month, day, _, clock, fraction = found.groups()
    return f"{year}-{month}-{day}T{clock}.{fraction or '0':0<6.6}"


# What can happen to the lines, in the order in which it happens.


def one_or_two_members(logs: Logs, random: Random) -> Logs:
    some = random.sample(sorted(logs), min(len(logs), random.randint(1, 2)))
    return {name: logs[name] for name in sorted(some)}


def excerpt(logs: Logs, random: Random) -> Logs:
    """Keep some lines around an election, as people paste them."""
    elections = [(name, at) for name, log in logs.items() for at, line in enumerate(log) if _ELECTION.search(line.text)]
    if not elections:
        return logs
    name, at = random.choice(elections)
    log = logs[name]
    begin = log[max(0, at - random.randint(0, 20))].time
    end = log[min(len(log) - 1, at + random.randint(0, 20))].time
    cut = {name: [line for line in log if begin <= line.time <= end] for name, log in logs.items()}
    return {name: log for name, log in cut.items() if log}


def lines_missing(logs: Logs, random: Random) -> Logs:
    share = random.uniform(0.05, 0.4)
    return {name: [line for line in log if random.random() > share] for name, log in logs.items()}


def block_missing(logs: Logs, random: Random) -> Logs:
    name = random.choice(sorted(logs))
    begin, end = sorted(random.choices(range(len(logs[name]) + 1), k=2))
    return logs | {name: logs[name][:begin] + logs[name][end:]}


def whole_milliseconds(logs: Logs, random: Random) -> Logs:
    return equal_times_shuffled(_with_digits(logs, 3), random)


def whole_seconds(logs: Logs, random: Random) -> Logs:
    return equal_times_shuffled(_with_digits(logs, 0), random)


def _with_digits(logs: Logs, digits: int) -> Logs:
    """Cut the times. The lines about Raft in etcd's text format have whole seconds already, and stay as they are."""
    unit = 10 ** (6 - digits)

    def shorter(clock: re.Match[str]) -> str:
        return clock[1] + (clock[2][: digits + 1] if digits else "")

    def cut(line: Line) -> Line:
        text = re.sub(r"(\d\d:\d\d:\d\d)(\.\d+)", shorter, line.text, count=1)
        return replace(line, time=line.time.replace(microsecond=line.time.microsecond // unit * unit), text=text)

    return {name: [cut(line) for line in log] for name, log in logs.items()}


def one_file(logs: Logs, random: Random) -> Logs:
    """Put all members into one file, sorted by time."""
    return {"cluster.log": sorted((line for log in logs.values() for line in log), key=lambda line: line.time)}


def equal_times_shuffled(logs: Logs, random: Random) -> Logs:
    def shuffled(log: list[Line]) -> list[Line]:
        groups = ([*group] for _, group in groupby(log, key=lambda line: line.time))
        return [line for group in groups for line in random.sample(group, len(group))]

    return {name: shuffled(log) for name, log in logs.items()}


def lines_doubled(logs: Logs, random: Random) -> Logs:
    """Give some lines twice, as overlapping pages of a search do."""
    name = random.choice(sorted(logs))
    begin, end = sorted(random.choices(range(len(logs[name]) + 1), k=2))
    return logs | {name: logs[name][:end] + logs[name][begin:]}


def rotated(logs: Logs, random: Random) -> Logs:
    """Cut each file into two to four parts, and join them in the wrong order."""

    def joined(log: list[Line]) -> list[Line]:
        cuts = sorted(random.choices(range(len(log) + 1), k=random.randint(1, 3)))
        parts = [log[begin:end] for begin, end in zip([0, *cuts], [*cuts, len(log)], strict=True)]
        random.shuffle(parts)
        return [line for part in parts for line in part]

    return {name: joined(log) for name, log in logs.items()}


def newest_first(logs: Logs, random: Random) -> Logs:
    return {name: log[::-1] for name, log in logs.items()}


def console(logs: Logs, random: Random) -> Logs:
    """Write lines of JSON as etcd 3.6 does with `--log-format console`."""

    def written(text: str) -> str:
        if not text.startswith('{"level"'):
            return text
        fields = json.loads(text)
        columns = [fields.pop(name) for name in ("ts", "level", "caller", "msg")]
        return "\t".join(columns + [json.dumps(fields)] * bool(fields))

    return {name: [replace(line, text=written(line.text)) for line in log] for name, log in logs.items()}


CHANGES: tuple[Callable[[Logs, Random], Logs], ...] = (
    console,
    one_or_two_members,
    excerpt,
    lines_missing,
    block_missing,
    whole_milliseconds,
    whole_seconds,
    one_file,
    equal_times_shuffled,
    lines_doubled,
    rotated,
    newest_first,
)

# How a line can be wrapped.


def plain(line: Line) -> str:
    return line.text


def docker(line: Line) -> str:
    return json.dumps({"log": f"{line.text}\n", "stream": "stderr", "time": f"{line.time:%Y-%m-%dT%H:%M:%S.%f}000Z"})


def journald(line: Line) -> str:
    time_us = round(line.time.timestamp() * 1e6)
    return json.dumps({"__REALTIME_TIMESTAMP": f"{time_us}", "_HOSTNAME": line.member, "MESSAGE": line.text})


def syslog(line: Line) -> str:
    """Write a line as journalctl does. Under systemd, etcd's text format leaves its own time out."""
    text = re.sub(rf"^(raft)?{_TIME.pattern} ", "", line.text)
    return f"{line.time:%b %d %H:%M:%S} {line.member} etcd[812]: {text}"


def kubectl(line: Line) -> str:
    return f"[pod/{line.member}/etcd] {line.text}"


def compose(line: Line) -> str:
    return f"{line.member}  | {line.text}"


def grafana(line: Line) -> str:
    """Write a row of the CSV file that Grafana exports from Loki: labels, time, line, time in nanoseconds."""
    row = io.StringIO()
    time = f"{line.time:%Y-%m-%dT%H:%M:%S}.{line.time.microsecond // 1000:03}Z"
    labels = json.dumps({"pod": line.member, "container": "etcd"})
    nanoseconds = round(line.time.timestamp() * 1e6) * 1000
    csv.writer(row, lineterminator="").writerow([labels, time, line.text, nanoseconds])
    return row.getvalue()


WRAPPERS: tuple[Callable[[Line], str], ...] = (docker, journald, syslog, kubectl, compose, grafana)


@dataclass(frozen=True)
class Variant:
    """Rewritten logs.

    Attributes:
        changes: what happened to them.
        files: their lines by the names of the files.
    """

    changes: tuple[str, ...]
    files: dict[str, list[str]]

    def write(self, folder: Path) -> list[Path]:
        """Write the files, and return them."""
        for name, lines in self.files.items():
            (folder / name).write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
        return [folder / name for name in self.files]


def rewritten(logs: Logs, seed: int) -> Variant:
    """Return the logs after one to three changes, in half of all cases wrapped by a log store."""
    random = Random(seed)
    numbers = sorted(random.sample(range(len(CHANGES)), random.choice((1, 1, 2, 3))))
    for number in numbers:
        logs = CHANGES[number](logs, random)
    wrap = random.choice((plain,) * len(WRAPPERS) + WRAPPERS)
    names = [CHANGES[number].__name__ for number in numbers] + [wrap.__name__] * (wrap is not plain)
    files = {name: [wrap(line) for line in log] for name, log in logs.items()}
    if random.random() < 0.2:  # copied from a terminal, which has cut off long lines
        width, end = random.randint(70, 160), random.choice(("", "", "…"))
        names.append(f"cut at {width}")
        files = {
            name: [f"{line[:width]}{end}" if len(line) > width else line for line in log] for name, log in files.items()
        }
    return Variant(tuple(names), files)
