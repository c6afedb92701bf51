"""Sort the candidates for quotations by their writers, and weigh them by what the readers have found."""

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.tools.replay.account.ledger import Ledger
from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.account.origins import Origin
from raft_lab.tools.replay.account.transcript import MAX_EXCERPT_LINES, Candidate, Quotation, Transcript
from raft_lab.tools.replay.account.weights import Weight
from raft_lab.tools.replay.members import is_anonymous, is_member
from raft_lab.tools.replay.observation import LoggedRole, Observation, Place
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.symptoms import SymptomKind

_SUPERVISORS = ("systemd", "kernel")  # they write about a member, but are none


class Writer(NamedTuple):
    """Who wrote a line: its origin, and the member's id or address if the log states it."""

    origin: Origin
    member: str


class QuotedEntry(NamedTuple):
    """A quotation and what is known about it.

    Attributes:
        writer: who wrote its lines.
        quotation: the lines.
        is_cited: whether the line that it shows is a part of a proof, or came just before a change of leader.
        is_in_shutdown: whether its lines follow the writer's last shutdown, in which many things fail.
    """

    writer: Writer
    quotation: Quotation
    is_cited: bool
    is_in_shutdown: bool = False


def entries_in(
    ledger: Ledger, lines: Sequence[Observation], unsettled: Collection[Place], cited: Collection[Place]
) -> list[QuotedEntry]:
    """Return one entry for each writer and wording, and one for each cited line.

    Args:
        ledger: the account of all lines, after it was closed.
        lines: what the readers have made of them.
        unsettled: the lines with trouble that no line settles.
        cited: the lines that must be shown themselves, and not only counted.
    """
    kinds: dict[tuple[Writer, LogLevel, str], Quotation] = {}
    cited_kinds: dict[tuple[Writer, LogLevel, str], list[Quotation]] = defaultdict(list)
    writers = _Writers(ledger.transcript, lines)
    for quotation in _weighed(ledger, lines, unsettled):
        key = (writers.of(quotation), quotation.level, quotation.wording)
        if quotation.shown.source.place in cited:
            cited_kinds[key].append(quotation)
        if key in kinds:
            kinds[key].absorb(quotation)
        else:
            kinds[key] = replace(quotation)

    entries = []
    shutdowns = _last_shutdowns(ledger.transcript, lines)
    for key, kind in kinds.items():
        writer, singles = key[0], cited_kinds.get(key, [])
        is_cited = any(single.shown == kind.shown for single in singles)
        entries += [QuotedEntry(writer, single, is_cited=True) for single in singles if single.shown != kind.shown]
        is_excerpt = ledger.files[kind.origin.file].lines <= MAX_EXCERPT_LINES
        if is_cited or kind.shown.weight >= (Weight.OTHER if is_excerpt else Weight.ROUTINE):
            is_in_shutdown = kind.first.source.line > shutdowns.get(kind.origin, math.inf)
            entries.append(QuotedEntry(writer, kind, is_cited, is_in_shutdown))
    return entries


def _weighed(ledger: Ledger, lines: Sequence[Observation], unsettled: Collection[Place]) -> Iterator[Quotation]:
    """Yield all candidates, each with its final weight."""
    transcript = ledger.transcript
    # These lines give the readers no more than who leads, which the report lists anyway.
    in_timeline = {line.source.place for line in lines if line.reported.role is LoggedRole.LEADER and not line.symptoms}
    weights = {line.source.place: Weight.CHANGE for line in lines if line.reported.restarts}
    weights |= dict.fromkeys(ledger.taken_in_vain, Weight.UNEXPLAINED) | dict.fromkeys(unsettled, Weight.TROUBLE)
    for candidate in transcript.accepted:
        weight = weights.get(candidate.source.place) or _weight_of(candidate, transcript)
        if candidate.source.place in in_timeline and weight < Weight.FAILURE:
            weight = Weight.ROUTINE
        yield candidate.as_quotation(weight)
    yield from transcript.others.values()


def _weight_of(accepted: Candidate, transcript: Transcript) -> Weight:
    by_words = transcript.weight_of(accepted.message, accepted.source)
    return Weight.SETTLED if accepted.message.level and by_words is not Weight.CHANGE else by_words


def _last_shutdowns(transcript: Transcript, lines: Sequence[Observation]) -> dict[Origin, int]:
    """Return, for each origin, the number of the line that begins a shutdown after which it logs no start."""
    stops = {line.source.place for line in lines if SymptomKind.STOPS in line.symptoms}
    starts = {line.source.place for line in lines if SymptomKind.STARTS in line.symptoms}
    shutdowns: dict[Origin, int] = {}
    for source, origin, _, _ in transcript.accepted:
        if source.place in stops:
            shutdowns.setdefault(origin, source.line)
        elif source.place in starts:
            shutdowns.pop(origin, None)
    return shutdowns


class _Writers:
    """Knows who wrote each line. If a line does not say so itself, its origin must have just one member."""

    def __init__(self, transcript: Transcript, lines: Sequence[Observation]) -> None:
        self._member_at = {line.source.place: _id_or_address(line.certain_writer) for line in lines}
        self._members: dict[Origin, set[str]] = defaultdict(set)
        for source, origin, _, _ in transcript.accepted:
            if source.place in self._member_at:
                self._members[origin].add(self._member_at[source.place])
        for members in self._members.values():
            if not any(members):  # beside a known member, a writer without a name may be a second one
                members.clear()
        for other in transcript.others.values():
            if other.member:
                self._members[other.origin].add(other.member)

    def of(self, quotation: Quotation) -> Writer:
        """Return the writer of these lines."""
        origin, members = quotation.origin, self._members[quotation.origin]
        may_be_foreign_crash = quotation.level is LogLevel.FATAL and quotation.shown.source.place not in self._member_at
        if quotation.member or len(members) != 1 or may_be_foreign_crash or origin.program in _SUPERVISORS:
            return Writer(origin, quotation.member)
        return Writer(origin, *members)


def _id_or_address(writer: str) -> str:
    return writer if is_member(writer) and not is_anonymous(writer) else ""


def headings_of(writers: Iterable[Writer], citer: Citer) -> dict[Writer, str]:
    """Return a heading for each writer, such as `a.log (has lines of etcd-1, 8e9e05c52164694d)`.

    A heading says where its lines are. A label may name no writer, and a file may mix the lines of several members.
    """
    writers = set(writers)
    has_several_programs = len({writer.origin.program for writer in writers} - {""}) > 1
    files_with_names = {origin.file for origin, member in writers if member or origin.label}
    member_counts = Counter(origin for origin, member in writers if member)
    headings = {}
    for writer in writers:
        (file, label, program), member = writer
        labels = [f'"{each}"' for each in (label, program if has_several_programs else "") if each]
        place = file
        if labels:
            place = f"Label {' and '.join(labels)}" + ("" if citer.only_file else f" in {file}")
        aliases = ", ".join(dict.fromkeys((citer.member(member), member)))
        if not member:
            headings[writer] = f"Other lines in {file}" if file in files_with_names and not labels else place
        elif member_counts[writer.origin] > 1:  # so each line has named its writer itself
            headings[writer] = f"{place}: {aliases}" if labels else f"{aliases} in {file}"
        else:
            headings[writer] = f"{place} (has lines of {aliases})"
    return headings
