"""Decide which symptoms matter. A healthy cluster shows some of them, too, and some trouble passes."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.tools.replay.diagnosis.finding_rules import FINDING_RULES, FindingRule, Severity, Subject
from raft_lab.tools.replay.diagnosis.symptoms import Symptom
from raft_lab.tools.replay.members import is_member, is_member_id
from raft_lab.tools.replay.symptoms import SymptomKind

_SAME_DELAY_US = 100_000  # a leader writes a line about each follower; the lines about one delay are this close
_SHORTEST_ABSENCE_US = 2_000_000  # members that start or stop together lose each other for a moment
_PAUSE_S = 2  # a longer delay means that the process did not run at all
_OLD_PROBE_US = 5_000_000  # etcd checks its connections every few seconds, and may log a result this much later

_ONLY_AS_REASONS = frozenset(
    (
        SymptomKind.HANDOVER,
        SymptomKind.STOPS,
        SymptomKind.CUT_OFF,
        SymptomKind.OUTBID,
        SymptomKind.SILENT,
        SymptomKind.UNHEARD,
        SymptomKind.UNEXPLAINED,
    )
)
"""These symptoms are reported only if they explain a change of leader, or why there is none at the end."""
_ENDED_BY = {end: [kind for kind, rule in FINDING_RULES.items() if end in rule.until] for end in SymptomKind}
_ENDED_BY_LEADING = [kind for kind, rule in FINDING_RULES.items() if rule.until_it_leads]

_SymptomsByMember = dict[str, list[Symptom]]
_SymptomsByKind = dict[SymptomKind, _SymptomsByMember]


class Finding(NamedTuple):
    """Symptoms of one kind that are reported together."""

    kind: SymptomKind
    symptoms: list[Symptom]

    @property
    def severity(self) -> Severity:
        """How serious it is."""
        rule = FINDING_RULES[self.kind]
        are_short = all(0 < symptom.seconds < rule.minor_below_s for symptom in self.symptoms)
        if rule.severity is not Severity.OVER and not are_short:
            return rule.severity
        most_often = max(Counter(symptom.member for symptom in self.symptoms).values())
        return Severity.WARNING if most_often > rule.tolerated_count else Severity.OVER


def findings_in(symptoms: Sequence[Symptom], conclusions: Iterable[Symptom]) -> list[Finding]:
    """Return what matters, ordered by importance and then by time.

    Args:
        symptoms: the symptoms in the lines.
        conclusions: why the leader changed, and whether the majority is lost.
    """
    trouble = _Trouble()
    for symptom in symptoms:
        trouble.add(symptom)
    unsolved = trouble.unsolved
    _classify_new_beginnings(unsolved, symptoms)
    _recognize_outage(unsolved, symptoms)
    for symptom in conclusions:
        if symptom.kind in _ONLY_AS_REASONS or symptom.kind is SymptomKind.NO_MAJORITY:
            unsolved[symptom.kind][symptom.member].append(symptom)
    return _findings(unsolved)


def _classify_new_beginnings(unsolved: _SymptomsByKind, symptoms: Sequence[Symptom]) -> None:
    """For each member that began again without its data, find out whether the others did so, too."""
    empty_starts = unsolved.pop(SymptomKind.STARTED_EMPTY, {})
    from_others = [
        symptom for symptom in symptoms if symptom.writer not in empty_starts and is_member_id(symptom.writer)
    ]
    for member, beginnings in empty_starts.items():
        if not from_others:  # all members with logs began again
            kind = SymptomKind.RESTORED
        elif from_others[-1].time_us > beginnings[0].time_us:  # another member went on with its old data
            kind = SymptomKind.ALONE
        else:
            kind = SymptomKind.STARTED_EMPTY  # the logs of the others end too early to tell
        unsolved[kind][member] = beginnings


def _recognize_outage(unsolved: _SymptomsByKind, symptoms: Sequence[Symptom]) -> None:
    """Report one outage instead of single crashes if most members were killed."""
    members = {symptom.writer for symptom in symptoms if is_member(symptom.writer)}
    killed = len(unsolved[SymptomKind.KILLED])
    if killed > 1 and killed > len(members) / 2:
        unsolved[SymptomKind.OUTAGE] = unsolved.pop(SymptomKind.KILLED)


def _findings(unsolved: _SymptomsByKind) -> list[Finding]:
    """Turn the unsolved symptoms into findings, in the order of `FINDING_RULES`."""
    findings = []
    failed_members: set[str] = set()  # members whose failure a more important finding has explained
    recovered_members: set[str] = set()  # they may have failed again later
    for kind, rule in FINDING_RULES.items():
        if any(unsolved.get(other) for other in rule.unless):
            continue
        by_member = _unusual_symptoms(unsolved[kind], rule)
        if rule.is_member_failure:
            is_over = rule.severity is Severity.OVER
            explained = failed_members | recovered_members if is_over else failed_members
            by_member = {member: symptoms for member, symptoms in by_member.items() if member not in explained}
            (recovered_members if is_over else failed_members).update(by_member)
        findings += _as_findings(kind, rule.subject, by_member)
    return findings


def _unusual_symptoms(by_member: _SymptomsByMember, rule: FindingRule) -> _SymptomsByMember:
    """Keep the members that show a symptom more often than healthy ones do."""
    if rule.subject is not Subject.CLUSTER:
        by_member = _without_anonymous_repeats(by_member)
    return {member: symptoms for member, symptoms in by_member.items() if len(symptoms) > rule.usual_count}


def _as_findings(kind: SymptomKind, subject: Subject, by_member: _SymptomsByMember) -> list[Finding]:
    """Return one finding for each member, or one for all of them."""
    if not by_member:
        return []
    if subject is Subject.EACH_MEMBER:
        in_order_of_time = sorted(by_member.values(), key=lambda symptoms: symptoms[0].time_us)
        return [Finding(kind, symptoms) for symptoms in in_order_of_time]
    return [Finding(kind, [symptom for symptoms in by_member.values() for symptom in symptoms])]


def _without_anonymous_repeats(by_member: _SymptomsByMember) -> _SymptomsByMember:
    """Leave out symptoms about an unknown member if the same file has such a symptom about a known one."""
    files_with_known_member: set[str] = set()
    for member, symptoms in by_member.items():
        if is_member_id(member):
            files_with_known_member.update(symptom.line.source.file for symptom in symptoms)
    return {
        member: symptoms
        for member, symptoms in by_member.items()
        if is_member_id(member) or symptoms[0].line.source.file not in files_with_known_member
    }


class _Trouble:
    """Takes symptoms in the order of their times, and keeps those that no later symptom has solved."""

    def __init__(self) -> None:
        self.unsolved: _SymptomsByKind = defaultdict(lambda: defaultdict(list))
        self._leader = ""
        self._down: set[str] = set()
        self._gone: set[str] = set()  # removed members; their ids never return
        self._newcomers: set[str] = set()  # members without data that have not found a leader yet
        self._awaits_replacement = False  # whether a damaged member was removed, and no new one has joined yet
        self._last_time_us: dict[tuple[SymptomKind, str, str], int] = {}  # by kind, writer and member

    def add(self, symptom: Symptom) -> None:
        """Take the next symptom."""
        solved_kinds = self._drop_solved_by(symptom)
        self._update_members(symptom, solved_kinds)
        is_harmless = self._is_harmless(symptom)  # it compares with the previous time, so record the new one afterwards
        self._last_time_us[symptom.kind, symptom.writer, symptom.member] = symptom.time_us
        if is_harmless or symptom.kind in _ONLY_AS_REASONS or self._is_already_over(symptom):
            return
        if symptom.kind is SymptomKind.LATE and symptom.seconds > _PAUSE_S:
            symptom = replace(symptom, kind=SymptomKind.PAUSED)
        self.unsolved[symptom.kind][symptom.member].append(symptom)

    def _drop_solved_by(self, end: Symptom) -> set[SymptomKind]:
        """Forget the symptoms that no longer matter after this one, and return their kinds."""
        solved_kinds = set()
        for kind in _ENDED_BY[end.kind]:
            by_member = self.unsolved[kind]
            for member, symptoms in list(by_member.items()):
                if _solves(end, symptoms[-1]):
                    del by_member[member]
                    solved_kinds.add(kind)
                    self._remember(symptoms[0], end)
        return solved_kinds

    def _remember(self, trouble: Symptom, end: Symptom) -> None:
        """Keep the first symptom that is over, if the report should still mention it."""
        afterwards = FINDING_RULES[trouble.kind].afterwards
        if trouble.kind is SymptomKind.UNREACHED:
            is_brief = end.time_us - trouble.time_us < _SHORTEST_ABSENCE_US
            if is_brief or end.kind in (SymptomKind.GONE, SymptomKind.REMOVED):
                return
        if afterwards:
            self.unsolved[afterwards][trouble.member].append(replace(trouble, kind=afterwards))

    def _update_members(self, symptom: Symptom, solved_kinds: set[SymptomKind]) -> None:
        match symptom.kind:
            case SymptomKind.LEADS:
                self._note_leader(symptom)
            case SymptomKind.FOLLOWED:  # unlike etcd's ids, an address can join again
                self._gone.discard(symptom.member)
                self._down.discard(symptom.member)
            case SymptomKind.GONE:
                self._gone.add(symptom.member)
                if any(FINDING_RULES[kind].severity is Severity.DAMAGE for kind in solved_kinds):
                    self._awaits_replacement = True
            case SymptomKind.STARTS:
                self._down.discard(symptom.writer)
                if symptom.line.reported.term == 0:  # it has no data
                    self._newcomers.add(symptom.writer)
            case SymptomKind.STOPS | SymptomKind.REMOVED:
                self._down.add(symptom.writer)

    def _note_leader(self, election: Symptom) -> None:
        """Record a new leader. If a newcomer finds it after a damaged member was removed, the cluster is repaired."""
        self._leader = election.detail
        for kind in _ENDED_BY_LEADING:
            self.unsolved[kind].pop(self._leader, None)
        if self._awaits_replacement and election.writer in self._newcomers:
            self.unsolved[SymptomKind.REPAIRED][election.writer] = [election]
            self._awaits_replacement = False
        self._newcomers.discard(election.writer)

    def _is_harmless(self, symptom: Symptom) -> bool:
        """Return whether a symptom is to be expected, or only repeats what is known."""
        if symptom.kind is SymptomKind.LATE:
            return self._comes_soon_after(SymptomKind.LATE, symptom, _SAME_DELAY_US)
        if symptom.kind is SymptomKind.UNREACHED:
            return symptom.member in self._down or self._is_old_probe(symptom)
        return False

    def _is_old_probe(self, symptom: Symptom) -> bool:
        """Return whether a failed health check is from the time before the connection came back."""
        is_health_check = bool(symptom.detail)
        is_known_to_be_unreached = symptom.member in self.unsolved[SymptomKind.UNREACHED]
        if not is_health_check or is_known_to_be_unreached:
            return False
        return self._comes_soon_after(SymptomKind.REACHED, symptom, _OLD_PROBE_US)

    def _comes_soon_after(self, kind: SymptomKind, symptom: Symptom, within_us: int) -> bool:
        """Return whether the writer of a symptom has just written a symptom of this kind about the same member."""
        last_us = self._last_time_us.get((kind, symptom.writer, symptom.member))
        return last_us is not None and symptom.time_us - last_us < within_us

    def _is_already_over(self, symptom: Symptom) -> bool:
        """Return whether what solves this symptom has come before it."""
        if symptom.kind in _ENDED_BY_LEADING:
            return symptom.member == self._leader
        return (
            symptom.member in self._gone and symptom.kind is not SymptomKind.REMOVED
        )  # the removal itself is reported


def _solves(end: Symptom, trouble: Symptom) -> bool:
    """Return whether `end` shows that the trouble is over. Its kind is one that can do so."""
    rule = FINDING_RULES[trouble.kind]
    if rule.severity is Severity.DAMAGE and end.time_us <= trouble.time_us:
        return False  # times may be in whole seconds, so the damage may have come last
    if rule.subject is Subject.CLUSTER or end.member == trouble.member:
        return True
    if trouble.kind is SymptomKind.UNREACHED and end.kind is SymptomKind.STARTS and is_member_id(end.member):
        return False  # that one member starts again does not show that another one is back
    # A log begins again when its member starts, and a removed member has closed its own connections.
    is_same_file = end.line.source.file == trouble.line.source.file
    return is_same_file and end.kind in (SymptomKind.STARTS, SymptomKind.REMOVED)
