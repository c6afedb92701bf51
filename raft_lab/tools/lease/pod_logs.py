"""Split a log by pod, and find the other lines that each pod wrote near the loss of a lease.

The log is read a second time for those lines, so that only a few of them have to be kept.
"""

import re
from collections import defaultdict
from dataclasses import dataclass
from typing import NamedTuple

from raft_lab.base.words import printable
from raft_lab.kube.election.elector import SECOND
from raft_lab.tools.lease.notes import notes_for
from raft_lab.tools.lease.quoting import Message, message_of
from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.files.logs import Log
from raft_lab.tools.replay.readers.lease_lines import LeaseLine, LeaseLineKind, lease_line, time_in, writer_of

MAX_DISTANCE_S = 120
MAX_DISTANCE_LINES = 20
"""A line is near a loss if it is within either distance. Lines may have no time, or a time in another zone."""
_MAX_WORDINGS = 200  # of one pod's nearby lines, for each rank
_MAX_LOSSES = 20  # of one pod, near which lines are collected
_HALF_A_YEAR_US = 183 * 86_400 * SECOND

_THROTTLING = re.compile(r"throttl|rate.?limit|too many requests|\bWaited (?:for \d|before sending)", re.IGNORECASE)
_TELLING = re.compile(
    r"\blead(?:er|ing)|\bleases?\b|signal|SIGTERM|shut(?:ting )?down|terminat"
    r"|timed out|deadline exceeded|took too long|\b(?:slow|failed|unable|err|error)\b"
    r"|connection (?:lost|refused|reset)",
    re.IGNORECASE,
)
"""Words that make a line worth quoting even at the level info."""
_STACK_TRACE = re.compile(r"goroutine \d+ \[|(?:created by )?[\w.-]*/\S+(?:\(.*\)| \+0x\w+| in goroutine \d+)?$")


class Numbered(NamedTuple):
    """A line about a lease, with its number in the file."""

    number: int
    line: LeaseLine


@dataclass
class Similar:
    """Lines of one pod with the same wording.

    Attributes:
        number: the number of the first one.
        time: its time, or "".
        message: its words.
        count: how many lines were added.
        last: the number and the time of the last one.
        longest: the longest duration that one of them reports, in seconds and as written, and that line's number.
    """

    number: int
    time: str
    message: Message
    count: int = 0
    last: tuple[int, str] = (0, "")
    longest: tuple[float, str, int] = (0, "", 0)

    def add(self, number: int, time: str, message: Message) -> None:
        """Count a line, which may be the first one."""
        self.count += 1
        self.last = (number, time)
        if message.duration:
            self.longest = max(self.longest, (*message.duration, number))


class ElectorLog(NamedTuple):
    """What a log, or one pod in it, says about leases.

    Attributes:
        name: the name of the log.
        lines: the elector's lines. `split_by_pod` puts the oldest first.
        has_lines_of_etcd: whether some lines of the log are from etcd.
        leases: all leases that the elector's lines name, even those that the user has not chosen.
        pod: whose lines these are, if the log names several pods.
        nearby: the pod's other lines that are worth quoting, the most telling ones first.
    """

    name: str
    lines: list[Numbered]
    has_lines_of_etcd: bool
    leases: frozenset[str]
    pod: str = ""
    nearby: tuple[Similar, ...] = ()


def split_by_pod(whole: ElectorLog, file: Log) -> list[ElectorLog]:
    """Return a log for each pod that the lines name. What one pod sees says nothing about another pod's requests."""
    lines_of: dict[str, list[Numbered]] = defaultdict(list)
    for numbered in whole.lines:
        lines_of[numbered.line.writer].append(numbered)
    for lines in filter(_is_newest_first, lines_of.values()):
        lines.reverse()

    surroundings = {pod: _Surroundings(lines) for pod, lines in lines_of.items()}
    has_several_pods = len(lines_of) > 1
    for number, text in file.lines():
        pod = writer_of(text)
        if pod in surroundings:
            surroundings[pod].add(number, text)
        elif pod:
            has_several_pods = True

    logs = []
    for pod, lines in lines_of.items():
        called = (pod or "an unnamed pod") if has_several_pods else ""
        logs.append(whole._replace(lines=lines, pod=called, nearby=surroundings[pod].ranked()))
    return logs


def about_throttling(file: Log) -> list[str]:
    """Quote and explain the longest wait in a log without the elector's lines. Requests for a Lease come first."""
    lines = ((number, text, message_of(text)) for number, text in file.lines() if _THROTTLING.search(text))
    waits = (
        ("/leases/" in text, message.duration, number, message.quote)
        for number, text, message in lines
        if message.duration
    )
    longest = max(waits, default=None)
    if longest is None:
        return []
    _, _, number, quote = longest
    return [f"Line {number} of {printable(file.name)} says: {quote}", *notes_for(of_elector=(), nearby=[quote])]


def _is_newest_first(lines: list[Numbered]) -> bool:
    """Return whether the times only fall. The program's own lines do not count, since they may have another format."""
    times_us = [
        line.time_us for _, line in lines if line.time_us is not None and line.kind is not LeaseLineKind.REPORTED_LOSS
    ]
    if len(times_us) < 2 or times_us != sorted(times_us, reverse=True):
        return False
    return 0 < times_us[0] - times_us[-1] < _HALF_A_YEAR_US  # klog writes no year, so its times also fall at New Year


class _Surroundings:
    """Collects one pod's lines near the last loss of each lease, or else near the elector's last line."""

    def __init__(self, lines: list[Numbered]) -> None:
        last_losses = {numbered.line.lease: numbered for numbered in lines if numbered.line.kind.is_loss}
        self._losses = list(last_losses.values())[-_MAX_LOSSES:] or lines[-1:]
        self._is_newest_first = lines[0].number > lines[-1].number
        numbers = [loss.number for loss in self._losses]
        self._first_number, self._last_number = min(numbers), max(numbers)
        self._by_rank: dict[int, dict[str, Similar]] = defaultdict(dict)

    def add(self, number: int, text: str) -> None:
        time, time_us = time_in(text)
        is_between = self._first_number < number < self._last_number  # so that a count has no holes
        if not (is_between or any(_is_near(loss, number, time_us) for loss in self._losses)) or lease_line(text):
            return
        message = message_of(text)
        rank = _rank(message)
        if rank is None or _STACK_TRACE.match(message.quote):
            return
        groups = self._by_rank[rank]
        groups.setdefault(message.wording, Similar(number, time, message)).add(number, time, message)
        if len(groups) > _MAX_WORDINGS:
            del groups[max(groups, key=lambda wording: self._distance(groups[wording]))]

    def ranked(self) -> tuple[Similar, ...]:
        """Return the nearest line of each rank, and then the others. So no flood hides a line of another rank."""
        ranks = [
            sorted(groups.values(), key=self._distance) for _, groups in sorted(self._by_rank.items(), reverse=True)
        ]
        return (*(groups[0] for groups in ranks), *(group for groups in ranks for group in groups[1:]))

    def _distance(self, similar: Similar) -> tuple[bool, int]:
        """Return a key that puts the nearest lines before a loss first. The shutdown after it has errors of its own."""
        first, last = similar.number, similar.last[0]
        is_after = last < self._first_number if self._is_newest_first else first > self._last_number
        return is_after, min(abs(loss.number - number) for loss in self._losses for number in (first, last))


def _is_near(loss: Numbered, number: int, time_us: int | None) -> bool:
    if abs(loss.number - number) <= MAX_DISTANCE_LINES:
        return True
    if time_us is None or loss.line.time_us is None:
        return False
    return abs(loss.line.time_us - time_us) <= MAX_DISTANCE_S * SECOND


def _rank(message: Message) -> int | None:
    """Return how telling a line is, or None if it is routine. client-go reports throttling at the level info."""
    if "FLAG: --" in message.quote:
        return None
    if _THROTTLING.search(message.quote):
        return LogLevel.FATAL + 1
    if message.level > LogLevel.INFO or _TELLING.search(message.quote):
        return message.level
    return None
