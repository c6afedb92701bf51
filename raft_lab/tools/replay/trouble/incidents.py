"""Find the lines of etcd, Consul, Nomad or Vault that show trouble, by the table in `pairs.py`.

This decides the verdict, and which quotations get a "!". It writes no sentence about the cluster.
"""

import math
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from operator import attrgetter

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.members import is_member, names_of
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, SymptomKind
from raft_lab.tools.replay.trouble.collecting import Symptom, symptoms_of, while_running
from raft_lab.tools.replay.trouble.pairs import (
    HAS_LEADER,
    LEFT_OPEN,
    SIDE_EFFECTS,
    TROUBLE,
    USUAL_COUNTS,
    USUAL_IN_SHUTDOWN,
    Earlier,
    Partner,
    Scope,
)

_PARTNERS = TROUBLE | SIDE_EFFECTS | LEFT_OPEN
_STAGES = {SymptomKind.STARTS, SymptomKind.ELECTED, SymptomKind.GONE, *HAS_LEADER, *FINAL_SYMPTOMS}
_SAME_DELAY_US = 100_000  # a leader writes a line about each follower; the lines about one delay are this close
_position = attrgetter("position")


class Incidents:
    """The lines of a run that show trouble, without those that are usual in a healthy cluster.

    Args:
        lines: the lines of the run, in the order of their times.

    Attributes:
        names: the names of etcd's members, by their ids.
        unsettled: the lines that show trouble, and that no other line settles.
        ignored: the lines with warnings that are neither trouble nor settled. They stay unexplained.
        gaps: a clause for each thing that these lines leave open.
    """

    def __init__(self, lines: Sequence[Observation]) -> None:
        self.names = names_of(lines)
        is_own = is_own_program(lines)
        judged = [] if is_own else [line for line in while_running(lines) if line.written]
        symptoms = symptoms_of(judged)
        pairing = _Pairing(symptoms)
        unpaired = [symptom for symptom in symptoms if symptom.kind in _PARTNERS and not pairing.settle(symptom)]

        trouble = {symptom.position for symptom in _unusual(unpaired)}
        side_effects = {symptom.position for symptom in unpaired if symptom.kind in SIDE_EFFECTS}
        self.unsettled = [judged[position] for position in sorted(trouble)]
        self.ignored = [judged[position] for position in sorted(side_effects - trouble)]
        usual = {SymptomKind.ERROR} if is_own else USUAL_IN_SHUTDOWN  # `progress.py` reports an own program's errors
        self.ignored += _not_judged(lines, judged, warnings=_PARTNERS.keys() - usual)
        self.gaps = []
        if len(restarts := _starts_without_shutdown(symptoms)) > 1:
            count, first = len(restarts), restarts[0].source
            self.gaps.append(f"no shutdown was recognized before {count:,} restarts (the first is {first})")
        latest = {symptom.member: symptom for symptom in symptoms if symptom.kind in _STAGES}
        if starts := [symptom.line for symptom in latest.values() if symptom.kind is SymptomKind.STARTS]:
            self.gaps.append(f"no leader was recognized for a member after its start ({starts[0].source})")
        if attempts := [symptom.line for symptom in unpaired if symptom.kind is SymptomKind.CAMPAIGNS]:
            self.gaps.append(f"no leader was recognized for a member soon after its candidacy ({attempts[0].source})")


def is_own_program(lines: Iterable[Observation]) -> bool:
    """Return whether these lines show states in JSON, and none from a product that writes for people."""
    states = [line for line in lines if line.reported]
    return bool(states) and not any(line.written for line in states)


def _not_judged(
    lines: Iterable[Observation], judged: Iterable[Observation], warnings: set[SymptomKind]
) -> list[Observation]:
    """Return the lines with these warnings that are from the user's own Raft, or from the time of a shutdown."""
    judged_ids = set(map(id, judged))
    return [line for line in lines if id(line) not in judged_ids and not warnings.isdisjoint(line.symptoms)]


class _Pairing:
    """Looks up the partners of symptoms."""

    def __init__(self, symptoms: Iterable[Symptom]) -> None:
        self._index: dict[tuple[SymptomKind, Scope, str], list[Symptom]] = defaultdict(list)
        self._used: dict[tuple[Partner, str, str], set[int]] = defaultdict(set)  # positions, by member and writer
        for symptom in symptoms:
            for scope in Scope:
                self._index[symptom.kind, scope, _subject(symptom, scope)].append(symptom)

    def settle(self, symptom: Symptom) -> bool:
        """Return whether another line settles a symptom, and count that line as used. Call this in order."""
        for partner in _PARTNERS[symptom.kind]:
            found = self._previous(symptom, partner) if isinstance(partner, Earlier) else self._next(symptom, partner)
            if found and abs(found.line.sort_time_us - symptom.line.sort_time_us) <= partner.within_s * 1e6:
                used = self._used[partner, symptom.member, symptom.line.writer]
                used.add(found.position)
                return len(used) <= partner.at_most
        return False

    def _next(self, symptom: Symptom, partner: Partner) -> Symptom | None:
        nearest = []
        for kind in partner.kinds:
            candidates = self._candidates(symptom, partner, kind)
            index = bisect_right(candidates, symptom.position, key=_position)
            nearest += candidates[index : index + 1]
        return min(nearest, key=_position, default=None)

    def _previous(self, symptom: Symptom, partner: Earlier) -> Symptom | None:
        if symptom.line.source.time_us is None and partner.within_s < math.inf:
            return None  # without times, an earlier line may be days old
        nearest = []
        for kind in (*partner.kinds, *partner.until):
            candidates = self._candidates(symptom, partner, kind)
            if index := bisect_left(candidates, symptom.position, key=_position):
                nearest.append(candidates[index - 1])
        latest = max(nearest, key=_position, default=None)
        return latest if latest and latest.kind in partner.kinds else None

    def _candidates(self, symptom: Symptom, partner: Partner, kind: SymptomKind) -> list[Symptom]:
        """Return the related symptoms of a kind. A member that reaches a peer settles only its own failures."""
        is_reconnection = kind is SymptomKind.REACHED and kind in partner.kinds and symptom.kind in TROUBLE
        scope = Scope.CONNECTION if is_reconnection else partner.scope
        return self._index[kind, scope, _subject(symptom, scope)]


def _subject(symptom: Symptom, scope: Scope) -> str:
    if scope is Scope.MEMBER:
        return symptom.member
    if scope is Scope.CONNECTION:
        return f"{symptom.line.writer} to {symptom.member}"
    return symptom.line.source.file if scope is Scope.FILE else ""


def _unusual(symptoms: Iterable[Symptom]) -> Iterator[Symptom]:
    """Yield the symptoms of trouble that a member shows more often than a healthy one does."""
    trouble = (symptom for symptom in symptoms if symptom.kind in TROUBLE)
    groups = grouped(trouble, lambda symptom: (symptom.kind, symptom.member))
    for (kind, _), group in groups.items():
        count = len(group)
        if kind in (SymptomKind.LATE, SymptomKind.PAUSED):
            times_us = [symptom.line.sort_time_us for symptom in group if symptom.line.source.time_us is not None]
            count -= sum(later - earlier < _SAME_DELAY_US for earlier, later in pairwise(times_us))
        if count > USUAL_COUNTS.get(kind, 0):
            yield from group


def _starts_without_shutdown(symptoms: Iterable[Symptom]) -> list[Observation]:
    """Return the starts of members that had a leader, and have logged no end since. They may have been killed."""
    with_leader: set[str] = set()
    files_with_stop: set[str] = set()  # in a joined file, such a line may be from any member
    starts = []
    for symptom in symptoms:
        if symptom.kind in (SymptomKind.LEADS, SymptomKind.FOLLOWED):
            with_leader.add(symptom.member)
        elif symptom.kind in FINAL_SYMPTOMS and not is_member(symptom.member):
            files_with_stop.add(symptom.line.source.file)
        elif symptom.kind in FINAL_SYMPTOMS:
            with_leader.discard(symptom.member)
        elif symptom.kind is SymptomKind.STARTS and symptom.member in with_leader:
            with_leader.remove(symptom.member)
            starts.append(symptom.line)
    return [start for start in starts if start.source.file not in files_with_stop]
