"""List the symptoms in the lines of a run, each with the member that it is about."""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from raft_lab.tools.replay.account.messages import seconds_in
from raft_lab.tools.replay.members import is_member
from raft_lab.tools.replay.observation import Clue, LoggedRole, Observation
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, START_SYMPTOMS, VOTE_REQUEST, SymptomKind

MAX_CLUSTER_SHUTDOWN_S = 60  # from the first member's shutdown to the last one's
_MAX_SHUTDOWN_US = 30_000_000  # of one member
_MAX_USUAL_DELAY_S = {SymptomKind.SLOW: 1, SymptomKind.LATE: 0.2}
_SHORTEST_PAUSE_S = 2
MANY_ELECTIONS = 20  # in a row without a leader; a working Raft rarely needs more than three


class Symptom(NamedTuple):
    """Something that one line shows about a member.

    Attributes:
        kind: what it shows.
        member: the member's id or address. If that is unknown, the stream of the line.
        line: the line.
        position: the place of the line among those of all members.
    """

    kind: SymptomKind
    member: str
    line: Observation
    position: int


def symptoms_of(lines: Sequence[Observation]) -> list[Symptom]:
    """Return the symptoms in these lines. Both are in the order of their times."""
    symptoms = [
        Symptom(kind, member, line, position) for position, line in enumerate(lines) for kind, member in _shown_by(line)
    ]
    symptoms += [*_changes_of_leader(symptoms), *_starts_without_data(symptoms), *_joint_shutdowns(symptoms)]
    symptoms += list(_many_elections(symptoms))
    return sorted(symptoms, key=lambda symptom: symptom.position)


def while_running(lines: Iterable[Observation]) -> Iterator[Observation]:
    """Leave out what members write while they shut down: it is normal that they lose their leader and connections."""
    stopped_us: dict[str, int] = {}
    for line in lines:
        if not START_SYMPTOMS.isdisjoint(line.symptoms):
            stopped_us.pop(line.writer, None)
        if not FINAL_SYMPTOMS.isdisjoint(line.symptoms):
            stopped_us[line.writer] = line.sort_time_us
            yield line
        elif line.writer not in stopped_us or line.sort_time_us - stopped_us[line.writer] > _MAX_SHUTDOWN_US:
            yield line


def _shown_by(line: Observation) -> Iterator[tuple[SymptomKind, str]]:
    """Yield the kind and the member of each symptom: those that the reader has found, and those in its messages."""
    for kind, clue in line.symptoms.items():
        yield _graded(kind, clue), clue.member or line.writer
    if line.reported.role is LoggedRole.CANDIDATE or line.reported.asks_for_votes:
        yield SymptomKind.CAMPAIGNS, line.server
    if any(message.name == VOTE_REQUEST for message in line.sent):
        yield SymptomKind.UNANSWERED, line.writer
    if line.reported.role is LoggedRole.LEADER and (line.sent or line.received):  # the news of an election
        yield SymptomKind.LEADS, line.writer
        yield SymptomKind.ELECTED, line.server
    elif line.reported.leader and line.sent:
        yield SymptomKind.ELECTED, line.reported.leader


def _graded(kind: SymptomKind, clue: Clue) -> SymptomKind:
    """Return a more serious kind for a delay that is longer than those of a healthy cluster."""
    if kind not in _MAX_USUAL_DELAY_S:
        return kind
    seconds = seconds_in(clue.detail)
    if kind is SymptomKind.LATE and seconds > _SHORTEST_PAUSE_S:
        return SymptomKind.PAUSED
    return kind if 0 < seconds < _MAX_USUAL_DELAY_S[kind] else SymptomKind.FAULT


def _changes_of_leader(symptoms: Iterable[Symptom]) -> Iterator[Symptom]:
    """Yield a symptom about the old leader for the first line of each later election."""
    latest: dict[int, Symptom] = {}  # by run, because terms begin again in each
    for new in symptoms:
        # With short ids such as 1, we recognize too few of the lines that would settle a change.
        if new.kind is SymptomKind.ELECTED and is_member(new.member):
            old = latest.setdefault(new.line.run, new)
            term = new.line.reported.term
            if new is not old and (term is None or term > old.line.reported.term_or(0)):
                latest[new.line.run] = new
                yield new._replace(kind=SymptomKind.REPLACED, member=old.member)


def _many_elections(symptoms: Iterable[Symptom]) -> Iterator[Symptom]:
    """Yield a fault if candidates appear in many terms in a row, however quickly."""
    terms: set[int | None] = set()
    for symptom in symptoms:
        if symptom.kind is SymptomKind.LEADS:
            terms.clear()
        elif symptom.kind is SymptomKind.CAMPAIGNS:
            terms.add(symptom.line.reported.term)
            if len(terms) == MANY_ELECTIONS:
                yield symptom._replace(kind=SymptomKind.FAULT)


def _starts_without_data(symptoms: Iterable[Symptom]) -> Iterator[Symptom]:
    """Yield a fault for each member that starts with an empty disk, or in a term before that of its last leader."""
    with_leader: dict[str, Observation] = {}
    for symptom in symptoms:
        line = symptom.line
        if symptom.kind in (SymptomKind.LEADS, SymptomKind.FOLLOWED):
            with_leader[symptom.member] = line
        elif symptom.kind in (SymptomKind.BLANK, SymptomKind.STARTS) and symptom.member in with_leader:
            before = with_leader[symptom.member]
            is_empty = symptom.kind is SymptomKind.BLANK or line.reported.term == 0 or line.run > before.run
            is_older = SymptomKind.BACKWARDS in line.symptoms and line.reported.term_or(0) < before.reported.term_or(0)
            if (is_empty or is_older) and (line.source.time_us is None or line.sort_time_us > before.sort_time_us):
                yield symptom._replace(kind=SymptomKind.FAULT)


def _joint_shutdowns(symptoms: Sequence[Symptom]) -> Iterator[Symptom]:
    """Mark the shutdowns of a whole cluster. If most logs end with a shutdown but not all, yield a fault for each."""
    starting = {symptom.member for symptom in symptoms if symptom.kind is SymptomKind.STARTS}
    members = set(filter(is_member, {symptom.line.writer for symptom in symptoms})) - starting
    shutdowns: dict[str | int, Symptom] = {}  # by member, or by position if the line does not show whose it is
    for symptom in symptoms:
        if symptom.kind is SymptomKind.STARTS:
            members.add(symptom.member)
            shutdowns = {key: stop for key, stop in shutdowns.items() if key in members and key != symptom.member}
        elif symptom.kind is SymptomKind.LEADS:
            members.add(symptom.member)
            shutdowns.pop(symptom.member, None)
        elif symptom.kind in (SymptomKind.GONE, SymptomKind.FATAL):
            members.discard(symptom.member)
            shutdowns.pop(symptom.member, None)
        elif symptom.kind is SymptomKind.STOPS:
            if is_member(symptom.member):
                members.add(symptom.member)
            shutdowns[symptom.member if symptom.member in members else symptom.position] = symptom
            if len(shutdowns) == len(members):
                since_us = symptom.line.sort_time_us - MAX_CLUSTER_SHUTDOWN_S * 1e6
                recent = (stop for stop in shutdowns.values() if stop.line.sort_time_us >= since_us)
                yield from (stop._replace(kind=SymptomKind.ALL_STOP) for stop in recent)
    if 1 < len(shutdowns) < len(members) <= 2 * len(shutdowns):
        yield from (stop._replace(kind=SymptomKind.FAULT) for stop in shutdowns.values())
