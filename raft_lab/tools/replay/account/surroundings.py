"""Tell the lines that were read what the other lines of their file suggest.

A report may conclude something from a missing line only if no line that we do not understand says otherwise.
"""

import math
import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from raft_lab.tools.replay.account.ledger import FileTally, Ledger
from raft_lab.tools.replay.observation import LoggedRole, Observation, Source
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, SymptomKind

_MAX_SHUTDOWN_US = 30_000_000
_LAST_WORDS_US = 10_000_000  # etcd's leader goes on writing for 7 s after the signal to stop
_SEARCHED_LENGTH = 300  # characters; later parts of a line list settings

_STOP = re.compile(
    r"(?i)(?<![\w/-])(?:stop(?:ping|ped|s)?|shut(?:ting)? ?down|clos(?:ing|ed)|signal|sig(?:term|int)|interrupt(?:ed)?"
    r"|exiting|terminat(?:ing|ed))(?![\w/=-])"
)
_ONLY_A_PART = re.compile(
    r"(?i)\b(?:peer|conn|stream|pipelin|routine|replication|watch|autopilot|timer|session"
    r"|client\.(?:alloc_runner|driver_mgr))"  # these parts of Nomad start and stop the users' tasks
)
_KNOWN_PROGRAM = re.compile(r"etcd ?(?:main|server|Version)|rafthttp|k3s| (?:agent|consul|nomad|core|storage)[.:]")


def speaks_of_stop(text: str) -> bool:
    """Return whether a line may be about the end of its process, and not only of a connection or a task."""
    beginning = text[:_SEARCHED_LENGTH]
    return _STOP.search(beginning) is not None and _ONLY_A_PART.search(beginning) is None


def names_known_program(text: str) -> bool:
    """Return whether a line is from a program whose shutdown we recognize. A Raft library alone logs none."""
    return _KNOWN_PROGRAM.search(text[:_SEARCHED_LENGTH].replace('"', " ")) is not None


def add_surroundings(lines: Iterable[Observation], ledger: Ledger) -> None:
    """Set `unread_stop`, `ends_with_unread_stop`, `log_goes_on` and `is_from_unknown_program` of each line."""
    by_file: dict[str, list[Observation]] = defaultdict(list)
    for line in lines:
        by_file[line.source.file].append(line)
    for name, in_file in by_file.items():
        tally = ledger.files[name]
        in_file.sort(key=lambda line: line.source.line)
        _mark_unread_stops(_without_first_roles(in_file), _possible_stops(name, tally))
        _mark_lines_before_end(in_file, tally)
        for line in in_file:
            line.is_from_unknown_program = not tally.has_known_program


def _without_first_roles(lines: list[Observation]) -> list[Observation]:
    """Leave out the role that etcd logs just before its start. That line is not the last one of the old process."""
    first_roles = {
        id(line)
        for line, following in pairwise(lines)
        if SymptomKind.STARTS in following.symptoms
        and line.reported.role is LoggedRole.FOLLOWER
        and (line.writer, line.reported.term) == (following.writer, following.reported.term)
    }
    return [line for line in lines if id(line) not in first_roles]


def _mark_lines_before_end(lines: list[Observation], tally: FileTally) -> None:
    """Mark the lines after which the file goes on for a while. A panic has the time of the line before it."""
    ends_us = max(tally.ends_us or 0, *(line.source.time_us or 0 for line in lines))
    time_us = 0
    for line in lines:
        time_us = line.source.time_us or time_us
        line.log_goes_on = ends_us - time_us > _LAST_WORDS_US


class _Stop(NamedTuple):
    """A line that may be about the end of a process. It is final if its file ends before a shutdown would be over."""

    source: Source
    is_final: bool


def _possible_stops(file: str, tally: FileTally) -> list[_Stop]:
    stops = []
    for number, time_us in tally.possible_stops.items():
        goes_on_us = tally.ends_us - time_us if tally.ends_us and time_us else 0
        stops.append(_Stop(Source(file, number), is_final=goes_on_us <= _MAX_SHUTDOWN_US))
    return stops


@dataclass(slots=True)
class _Process:
    """What a file shows about one writer since it last started.

    Attributes:
        last_line: its latest line.
        stop: the first unread line that may be about its end, or the first final one.
        over_by_us: if it writes after this time, that line was about something else.
    """

    last_line: Observation
    stop: _Stop | None = None
    over_by_us: float = math.inf

    def add(self, line: Observation) -> None:
        """Take the writer's next line."""
        self.last_line = line
        if line.sort_time_us > self.over_by_us:
            self.stop, self.over_by_us = None, math.inf
        elif self.stop:
            self.over_by_us = min(self.over_by_us, line.sort_time_us + _MAX_SHUTDOWN_US)

    def add_stop(self, stop: _Stop) -> None:
        """Take the next unread line that may be about its end."""
        if self.stop is None or (stop.is_final and not self.stop.is_final):
            self.stop, self.over_by_us = stop, math.inf

    def end(self) -> None:
        """Mark its last line."""
        if self.stop:
            self.last_line.unread_stop = self.stop.source
            self.last_line.ends_with_unread_stop = self.stop.is_final


def _mark_unread_stops(lines: list[Observation], stops: list[_Stop]) -> None:
    """Mark the last line of each process that may have stopped. In a joined file, a stop may be about any writer."""
    used = {line.source.line for line in lines}
    items: list[Observation | _Stop] = [*lines, *(stop for stop in stops if stop.source.line not in used)]
    processes: dict[str, _Process] = {}
    known_end: Observation | None = None  # the lines that follow a known shutdown belong to it
    for item in sorted(items, key=lambda item: item.source.line):
        if isinstance(item, _Stop):
            for process in processes.values() if known_end is None else ():
                process.add_stop(item)
            continue
        if SymptomKind.STARTS in item.symptoms and item.writer in processes:
            processes.pop(item.writer).end()
        processes.setdefault(item.writer, _Process(item)).add(item)
        if not FINAL_SYMPTOMS.isdisjoint(item.symptoms):
            known_end = item
        elif known_end and _is_after_shutdown(item, known_end):
            known_end = None
    for process in processes.values():
        process.end()


def _is_after_shutdown(line: Observation, end: Observation) -> bool:
    return SymptomKind.STARTS in line.symptoms or line.sort_time_us - end.sort_time_us > _MAX_SHUTDOWN_US
