"""Sort the candidates for quotations by their writers, and weigh them by what the readers have found."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.tools.replay.account.ledger import Ledger
from raft_lab.tools.replay.account.levels import Level
from raft_lab.tools.replay.account.origins import Origin
from raft_lab.tools.replay.account.transcript import Candidate, Quotation
from raft_lab.tools.replay.account.weights import Weight
from raft_lab.tools.replay.members import is_anonymous, is_member
from raft_lab.tools.replay.observation import Observation, Place
from raft_lab.tools.replay.report.citing import Citer

_SUPERVISORS = ("systemd", "kernel")  # they write about a member, but are none


class Writer(NamedTuple):
    """Who wrote a line: its origin, and the member's id or address if the log states it."""

    origin: Origin
    member: str


class Entry(NamedTuple):
    """A quotation and its writer. It is cited if a proof or a change of leader rests on the line that it shows."""

    writer: Writer
    quotation: Quotation
    is_cited: bool = False


def entries_in(
    ledger: Ledger, lines: Sequence[Observation], unsettled: Collection[Place], cited: Collection[Place]
) -> list[Entry]:
    """Return one entry for each writer and wording, and one for each cited line.

    Args:
        ledger: the account of all lines, after it was closed.
        lines: what the readers have made of them.
        unsettled: the lines with trouble that no line settles.
        cited: the lines that must be shown themselves, and not only counted.
    """
    kinds: dict[tuple[Writer, Level, str], Quotation] = {}
    cited_kinds: dict[tuple[Writer, Level, str], list[Quotation]] = defaultdict(list)
    for writer, quotation in _with_writers(ledger, lines, unsettled):
        key = (writer, quotation.level, quotation.wording)
        if quotation.shown.source.place in cited:
            cited_kinds[key].append(quotation)
        if key in kinds:
            kinds[key].absorb(quotation)
        else:
            kinds[key] = replace(quotation)

    entries = []
    for key, kind in kinds.items():
        writer, singles = key[0], cited_kinds.get(key, [])
        is_cited = any(single.shown == kind.shown for single in singles)
        entries += [Entry(writer, single, is_cited=True) for single in singles if single.shown != kind.shown]
        if is_cited or kind.shown.weight:
            entries.append(Entry(writer, kind, is_cited))
    return entries


def _with_writers(
    ledger: Ledger, lines: Sequence[Observation], unsettled: Collection[Place]
) -> Iterator[tuple[Writer, Quotation]]:
    """Yield all candidates. A line that no reader has used gets a member only if its origin has just one writer."""
    transcript = ledger.transcript
    member_at = {line.source.place: _stated_writer(line) for line in lines}
    members: dict[Origin, set[str]] = defaultdict(set)
    for candidate in transcript.accepted:
        if candidate.source.place in member_at:
            members[candidate.origin].add(member_at[candidate.source.place])
    only_member = {origin: found.pop() for origin, found in members.items() if len(found) == 1}

    for candidate in transcript.accepted:
        origin, place = candidate.origin, candidate.source.place
        is_foreign_crash = candidate.message.level is Level.FATAL and place not in member_at
        member = "" if is_foreign_crash else member_at.get(place, only_member.get(origin, ""))
        weight = Weight.TROUBLE if place in unsettled else _weight_of(candidate, ledger)
        yield _writer(origin, member), candidate.as_quotation(weight)
    for quotation in transcript.others.values():
        yield _writer(quotation.origin, only_member.get(quotation.origin, "")), quotation


def _stated_writer(line: Observation) -> str:
    return line.writer if is_member(line.writer) and not line.writer_label and not is_anonymous(line.writer) else ""


def _writer(origin: Origin, member: str) -> Writer:
    return Writer(origin, "" if origin.program in _SUPERVISORS else member)


def _weight_of(accepted: Candidate, ledger: Ledger) -> Weight:
    if accepted.source.place in ledger.taken_in_vain:
        return Weight.UNEXPLAINED
    return Weight.SETTLED if accepted.message.level else ledger.transcript.weight_of(accepted.message)


def headings_of(writers: Iterable[Writer], citer: Citer) -> dict[Writer, str]:
    """Return a heading for each writer, such as `etcd-1 (8e9e05c52164694d) in a.log`."""
    writers = set(writers)
    has_several_programs = len({writer.origin.program for writer in writers} - {""}) > 1
    files_with_names = {origin.file for origin, member in writers if member or origin.label}
    headings = {}
    for writer in writers:
        (file, label, program), member = writer
        if has_several_programs and program:
            label = f"{program} on {label}" if label else program
        aliases = list(dict.fromkeys(filter(None, (label, citer.member(member), member))))
        if not aliases:
            headings[writer] = f"Other lines in {file}" if file in files_with_names else file
            continue
        name, *others = aliases
        heading = f"{name} ({', '.join(others)})" if others else name
        headings[writer] = f"{heading} in {file}" if citer.names_files else heading
    return headings
