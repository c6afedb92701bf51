"""Turn the lines of a run into symptoms about its members. Some, such as a crash, take several lines to show."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.tools.replay.members import is_hashicorp_server, is_member_id
from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.symptoms import DEATHS, FINAL_SYMPTOMS, START_SYMPTOMS, SymptomKind

VOTE_REQUEST = "vote request"  # the name of this message in a `MessageId`

_GO_PANIC = ("panic: ", "fatal error: ")
_SHORTEST_RESTART_US = 2_000_000
_MAX_SHUTDOWN_US = 30_000_000
_DURATION_PART = re.compile(r"([\d.]+)(ms|µs|ns|s|m|h)")
_SECONDS_PER_UNIT = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3, "µs": 1e-6, "ns": 1e-9}


class Symptom(Value):
    """Something that the logs show about a member.

    Attributes:
        kind: what they show.
        member: the member's id. If that is unknown, the stream of the line.
        detail: for example a duration, an error message or the id of a second member.
        line: the line that shows it.
    """

    kind: SymptomKind
    member: str
    detail: str
    line: Observation

    @property
    def time_us(self) -> int:
        """When the line was written."""
        return self.line.sort_time_us

    @property
    def writer(self) -> str:
        """The member whose log has the line."""
        return self.line.writer

    @property
    def seconds(self) -> float:
        """The detail as a duration, which Go writes like 1m2.5s. It is 0 if the detail is something else."""
        other_text = _DURATION_PART.sub("", self.detail)
        if other_text:
            return 0.0
        return sum(float(number) * _SECONDS_PER_UNIT[unit] for number, unit in _DURATION_PART.findall(self.detail))


def while_running(lines: Iterable[Observation]) -> Iterator[Observation]:
    """Leave out what members write while they shut down: it is normal that they lose their leader and connections."""
    last_words: dict[str, Observation] = {}
    for line in lines:
        if not START_SYMPTOMS.isdisjoint(line.symptoms):
            last_words.pop(line.writer, None)
        end = last_words.get(line.writer)
        is_shutting_down = end is not None and line.sort_time_us - end.sort_time_us <= _MAX_SHUTDOWN_US
        repeats_fatal_line = is_shutting_down and end is not None and not DEATHS.isdisjoint(end.symptoms)
        if not FINAL_SYMPTOMS.isdisjoint(line.symptoms) or (_is_panic(line) and not repeats_fatal_line):
            last_words[line.writer] = line
            yield line
        elif not is_shutting_down:
            yield line


def _is_panic(line: Observation) -> bool:
    return line.error.startswith(_GO_PANIC)


def symptoms_of(lines: Iterable[Observation]) -> Iterator[Symptom]:
    """Yield the symptoms in these lines, which are in the order of their times."""
    restarts = _Restarts()
    elections: list[Symptom] = []
    for line in while_running(lines):
        yield from restarts.symptoms_in(line)
        for symptom in _symptoms_in_one_line(line):
            if symptom.kind is SymptomKind.LEADS:
                elections.append(symptom)
                restarts.note_leader(symptom.writer, symptom)
            if symptom.kind is SymptomKind.FOLLOWED:
                restarts.note_leader(symptom.member, symptom)
            if symptom.kind is SymptomKind.LATE and not is_member_id(line.writer):
                # Several members write to this log. Only a leader sends heartbeats, so the line is the leader's.
                delay_began_us = symptom.time_us - symptom.seconds * 1e6
                symptom = replace(symptom, member=_leader_at(delay_began_us, elections))
            yield symptom


def _leader_at(time_us: float, elections: list[Symptom]) -> str:
    """Return who was elected last before this time, or '' if nobody was."""
    for election in reversed(elections):
        if election.time_us <= time_us:
            return election.detail
    return ""


class _Restarts:
    """Finds out whether a member that starts again was killed, and whether it has lost data.

    Only members that had found a leader are judged, because they have certainly saved that leader's term.
    """

    def __init__(self) -> None:
        self._has_started: set[str] = set()
        self._has_announced_stop: set[str] = set()  # members, or files if several members write to them
        self._may_have_announced_stop: set[str] = set()  # in words that we do not know
        self._last_election: dict[str, Symptom] = {}  # for each running member, the last leader that it has found

    def note_leader(self, member: str, election: Symptom) -> None:
        """Record that a member has found a leader."""
        self._last_election[member] = election

    def symptoms_in(self, line: Observation) -> list[Symptom]:
        """Return what the next line shows about a restart."""
        symptoms: list[Symptom] = []
        if SymptomKind.BLANK in line.symptoms:
            symptoms += self._after_empty_data_directory(line)
        if SymptomKind.STARTS in line.symptoms:
            symptoms += self._after_start(line)
        if line.unread_stop:
            self._may_have_announced_stop.add(line.writer)
        if not FINAL_SYMPTOMS.isdisjoint(line.symptoms) or _is_panic(line):
            knows_writer = is_member_id(line.writer) or is_hashicorp_server(line.writer)
            self._has_announced_stop.add(line.writer if knows_writer else line.source.file)
        return symptoms

    def _after_empty_data_directory(self, line: Observation) -> list[Symptom]:
        """Forget the leader that a member had found. If there was one, return that the member has lost its data."""
        election = self._last_election.pop(line.writer, None)
        if election is None:
            return []
        return [Symptom(SymptomKind.STARTED_EMPTY, line.writer, "", line)]

    def _after_start(self, start: Observation) -> list[Symptom]:
        """Record that a member has started. If it had found a leader before, return the symptoms of its restart."""
        symptoms: list[Symptom] = []
        election = self._last_election.pop(start.writer, None)
        if election is not None and self._is_restart(start, election):
            symptoms += self._symptoms_of_restart(start, election.line)
        self._has_started.add(start.writer)
        self._has_announced_stop.discard(start.writer)
        self._may_have_announced_stop.discard(start.writer)
        return symptoms

    def _is_restart(self, start: Observation, election: Symptom) -> bool:
        """Return whether a start really came after the election. Lines with close times may be in the wrong order."""
        return start.writer in self._has_started or start.sort_time_us - election.time_us > _SHORTEST_RESTART_US

    def _symptoms_of_restart(self, start: Observation, before: Observation) -> Iterator[Symptom]:
        """Yield whether a member was killed, and whether it has lost data since the line `before`."""
        if self._has_announced_stop.isdisjoint((start.writer, start.source.file)):
            is_open = start.is_from_unknown_program or start.writer in self._may_have_announced_stop
            yield Symptom(SymptomKind.RESTARTED if is_open else SymptomKind.KILLED, start.writer, "", start)
        term = start.reported.term
        if start.run > before.run or term == 0:
            yield Symptom(SymptomKind.STARTED_EMPTY, start.writer, "", start)
        elif SymptomKind.BACKWARDS in start.symptoms and term is not None and term < before.reported.term_or(0):
            yield Symptom(SymptomKind.BACKWARDS, start.writer, "", start)


def _symptoms_in_one_line(line: Observation) -> Iterator[Symptom]:
    """Yield the symptoms that the reader has found in a line, and those that follow from its messages and its role."""
    writer = line.writer
    for kind, clue in line.symptoms.items():
        if kind is SymptomKind.BACKWARDS:
            continue  # `_Restarts` decides whether this is certain
        if kind is SymptomKind.HEARS and clue.detail == writer:
            continue  # a candidate also logs its own vote
        yield Symptom(kind, clue.member or writer, clue.detail, line)

    if _is_panic(line) and FINAL_SYMPTOMS.isdisjoint(line.symptoms):
        yield Symptom(SymptomKind.FATAL, writer, line.error, line)

    for message in line.sent:
        if message.name == VOTE_REQUEST and message.sender:
            yield Symptom(SymptomKind.UNANSWERED, message.sender, message.receiver, line)

    # A line about another member shows that the writer has heard from it, unless it says that this leader is lost.
    has_lost_leader = SymptomKind.LEADERLESS in line.symptoms
    senders = {message.sender for message in line.received if message.sender}
    if line.is_hearsay and not has_lost_leader:
        senders.add(line.server)
    for sender in senders - {writer}:
        yield Symptom(SymptomKind.HEARS, writer, sender, line)

    if line.reported.role is LoggedRole.LEADER and not has_lost_leader:
        is_election = bool(line.sent or line.received)  # it sends or receives the news of an election
        yield Symptom(SymptomKind.LEADS if is_election else SymptomKind.LED, writer, line.server, line)
