"""Decide which signs of trouble matter. A healthy cluster shows some of them, too, and some trouble passes."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.tools.replay.diagnosis.finding_rules import FINDING_RULES, FindingRule, Severity, Subject
from raft_lab.tools.replay.diagnosis.members import is_member
from raft_lab.tools.replay.diagnosis.symptom_kinds import SignKind
from raft_lab.tools.replay.diagnosis.symptoms import Sign, is_member_id

_SAME_DELAY_US = 100_000  # a leader writes a line about each follower; the lines about one delay are this close
_SHORTEST_ABSENCE_US = 2_000_000  # members that start or stop together lose each other for a moment
_PAUSE_S = 2  # a longer delay means that the process did not run at all
_OLD_PROBE_US = 5_000_000  # etcd checks its connections every few seconds, and may log a result this much later

_ONLY_AS_REASONS = frozenset(
    (
        SignKind.HANDOVER,
        SignKind.STOPS,
        SignKind.CUT_OFF,
        SignKind.OUTBID,
        SignKind.SILENT,
        SignKind.UNHEARD,
        SignKind.UNEXPLAINED,
    )
)
"""These signs are reported only if they explain a change of leader, or why there is none at the end."""
_ENDED_BY = {end: [kind for kind, rule in FINDING_RULES.items() if end in rule.until] for end in SignKind}
_ENDED_BY_LEADING = [kind for kind, rule in FINDING_RULES.items() if rule.until_it_leads]

_SignsByMember = dict[str, list[Sign]]
_SignsByKind = dict[SignKind, _SignsByMember]


class Finding(NamedTuple):
    """Signs of one kind that are reported together."""

    kind: SignKind
    signs: list[Sign]

    @property
    def severity(self) -> Severity:
        """How serious it is."""
        rule = FINDING_RULES[self.kind]
        are_short = all(0 < sign.seconds < rule.minor_below_s for sign in self.signs)
        if rule.severity is not Severity.OVER and not are_short:
            return rule.severity
        most_often = max(Counter(sign.member for sign in self.signs).values())
        return Severity.WARNING if most_often > rule.tolerated_count else Severity.OVER


def findings_in(signs: Sequence[Sign], conclusions: Iterable[Sign]) -> list[Finding]:
    """Return what matters, ordered by importance and then by time.

    Args:
        signs: the signs in the lines.
        conclusions: why the leader changed, and whether the majority is lost.
    """
    trouble = _Trouble()
    for sign in signs:
        trouble.add(sign)
    unsolved = trouble.unsolved
    _classify_new_beginnings(unsolved, signs)
    _recognize_outage(unsolved, signs)
    for sign in conclusions:
        if sign.kind in _ONLY_AS_REASONS or sign.kind is SignKind.NO_MAJORITY:
            unsolved[sign.kind][sign.member].append(sign)
    return _findings(unsolved)


def _classify_new_beginnings(unsolved: _SignsByKind, signs: Sequence[Sign]) -> None:
    """For each member that began again without its data, find out whether the others did so, too."""
    empty_starts = unsolved.pop(SignKind.STARTED_EMPTY, {})
    from_others = [sign for sign in signs if sign.writer not in empty_starts and is_member_id(sign.writer)]
    for member, beginnings in empty_starts.items():
        if not from_others:  # all members with logs began again
            kind = SignKind.RESTORED
        elif from_others[-1].time_us > beginnings[0].time_us:  # another member went on with its old data
            kind = SignKind.ALONE
        else:
            kind = SignKind.STARTED_EMPTY  # the logs of the others end too early to tell
        unsolved[kind][member] = beginnings


def _recognize_outage(unsolved: _SignsByKind, signs: Sequence[Sign]) -> None:
    """Report one outage instead of single crashes if most members were killed."""
    members = {sign.writer for sign in signs if is_member(sign.writer)}
    killed = len(unsolved[SignKind.KILLED])
    if killed > 1 and killed > len(members) / 2:
        unsolved[SignKind.OUTAGE] = unsolved.pop(SignKind.KILLED)


def _findings(unsolved: _SignsByKind) -> list[Finding]:
    """Turn the unsolved signs into findings, in the order of `FINDING_RULES`."""
    findings = []
    failed_members: set[str] = set()  # members whose failure a more important finding has explained
    recovered_members: set[str] = set()  # they may have failed again later
    for kind, rule in FINDING_RULES.items():
        if any(unsolved.get(other) for other in rule.unless):
            continue
        by_member = _unusual_signs(unsolved[kind], rule)
        if rule.is_member_failure:
            is_over = rule.severity is Severity.OVER
            explained = failed_members | recovered_members if is_over else failed_members
            by_member = {member: signs for member, signs in by_member.items() if member not in explained}
            (recovered_members if is_over else failed_members).update(by_member)
        findings += _as_findings(kind, rule.subject, by_member)
    return findings


def _unusual_signs(by_member: _SignsByMember, rule: FindingRule) -> _SignsByMember:
    """Keep the members that show a sign more often than healthy ones do."""
    if rule.subject is not Subject.CLUSTER:
        by_member = _without_anonymous_repeats(by_member)
    return {member: signs for member, signs in by_member.items() if len(signs) > rule.usual_count}


def _as_findings(kind: SignKind, subject: Subject, by_member: _SignsByMember) -> list[Finding]:
    """Return one finding for each member, or one for all of them."""
    if not by_member:
        return []
    if subject is Subject.EACH_MEMBER:
        in_order_of_time = sorted(by_member.values(), key=lambda signs: signs[0].time_us)
        return [Finding(kind, signs) for signs in in_order_of_time]
    return [Finding(kind, [sign for signs in by_member.values() for sign in signs])]


def _without_anonymous_repeats(by_member: _SignsByMember) -> _SignsByMember:
    """Leave out signs about an unknown member if the same file has such a sign about a known one."""
    files_with_known_member: set[str] = set()
    for member, signs in by_member.items():
        if is_member_id(member):
            files_with_known_member.update(sign.line.source.file for sign in signs)
    return {
        member: signs
        for member, signs in by_member.items()
        if is_member_id(member) or signs[0].line.source.file not in files_with_known_member
    }


class _Trouble:
    """Takes signs in the order of their times, and keeps those that no later sign has solved."""

    def __init__(self) -> None:
        self.unsolved: _SignsByKind = defaultdict(lambda: defaultdict(list))
        self._leader = ""
        self._down: set[str] = set()
        self._gone: set[str] = set()  # removed members; their ids never return
        self._newcomers: set[str] = set()  # members without data that have not found a leader yet
        self._awaits_replacement = False  # whether a damaged member was removed, and no new one has joined yet
        self._last_time_us: dict[tuple[SignKind, str, str], int] = {}  # by kind, writer and member

    def add(self, sign: Sign) -> None:
        """Take the next sign."""
        solved_kinds = self._drop_solved_by(sign)
        self._update_members(sign, solved_kinds)
        is_harmless = self._is_harmless(sign)  # it compares with the previous time, so record the new one afterwards
        self._last_time_us[sign.kind, sign.writer, sign.member] = sign.time_us
        if is_harmless or sign.kind in _ONLY_AS_REASONS or self._is_already_over(sign):
            return
        if sign.kind is SignKind.LATE and sign.seconds > _PAUSE_S:
            sign = replace(sign, kind=SignKind.PAUSED)
        self.unsolved[sign.kind][sign.member].append(sign)

    def _drop_solved_by(self, end: Sign) -> set[SignKind]:
        """Forget the signs that no longer matter after this one, and return their kinds."""
        solved_kinds = set()
        for kind in _ENDED_BY[end.kind]:
            by_member = self.unsolved[kind]
            for member, signs in list(by_member.items()):
                if _solves(end, signs[-1]):
                    del by_member[member]
                    solved_kinds.add(kind)
                    self._remember(signs[0], end)
        return solved_kinds

    def _remember(self, trouble: Sign, end: Sign) -> None:
        """Keep the first sign of trouble that is over, if the report should still mention it."""
        afterwards = FINDING_RULES[trouble.kind].afterwards
        if trouble.kind is SignKind.UNREACHED:
            is_brief = end.time_us - trouble.time_us < _SHORTEST_ABSENCE_US
            if is_brief or end.kind in (SignKind.GONE, SignKind.REMOVED):
                return
        if afterwards:
            self.unsolved[afterwards][trouble.member].append(replace(trouble, kind=afterwards))

    def _update_members(self, sign: Sign, solved_kinds: set[SignKind]) -> None:
        match sign.kind:
            case SignKind.LEADS:
                self._note_leader(sign)
            case SignKind.FOLLOWED:  # unlike etcd's ids, an address can join again
                self._gone.discard(sign.member)
                self._down.discard(sign.member)
            case SignKind.GONE:
                self._gone.add(sign.member)
                if any(FINDING_RULES[kind].severity is Severity.DAMAGE for kind in solved_kinds):
                    self._awaits_replacement = True
            case SignKind.STARTS:
                self._down.discard(sign.writer)
                if sign.line.says.term == 0:  # it has no data
                    self._newcomers.add(sign.writer)
            case SignKind.STOPS | SignKind.REMOVED:
                self._down.add(sign.writer)

    def _note_leader(self, election: Sign) -> None:
        """Record a new leader. If a newcomer finds it after a damaged member was removed, the cluster is repaired."""
        self._leader = election.detail
        for kind in _ENDED_BY_LEADING:
            self.unsolved[kind].pop(self._leader, None)
        if self._awaits_replacement and election.writer in self._newcomers:
            self.unsolved[SignKind.REPAIRED][election.writer] = [election]
            self._awaits_replacement = False
        self._newcomers.discard(election.writer)

    def _is_harmless(self, sign: Sign) -> bool:
        """Return whether a sign is to be expected, or only repeats what is known."""
        if sign.kind is SignKind.LATE:
            return self._comes_soon_after(SignKind.LATE, sign, _SAME_DELAY_US)
        if sign.kind is SignKind.UNREACHED:
            return sign.member in self._down or self._is_old_probe(sign)
        return False

    def _is_old_probe(self, sign: Sign) -> bool:
        """Return whether a failed health check is from the time before the connection came back."""
        is_health_check = bool(sign.detail)
        is_known_to_be_unreached = sign.member in self.unsolved[SignKind.UNREACHED]
        if not is_health_check or is_known_to_be_unreached:
            return False
        return self._comes_soon_after(SignKind.REACHED, sign, _OLD_PROBE_US)

    def _comes_soon_after(self, kind: SignKind, sign: Sign, within_us: int) -> bool:
        """Return whether the writer of a sign has just written a sign of this kind about the same member."""
        last_us = self._last_time_us.get((kind, sign.writer, sign.member))
        return last_us is not None and sign.time_us - last_us < within_us

    def _is_already_over(self, sign: Sign) -> bool:
        """Return whether what solves this sign has come before it."""
        if sign.kind in _ENDED_BY_LEADING:
            return sign.member == self._leader
        return sign.member in self._gone and sign.kind is not SignKind.REMOVED  # the removal itself is reported


def _solves(end: Sign, trouble: Sign) -> bool:
    """Return whether `end` shows that the trouble is over. Its kind is one that can do so."""
    rule = FINDING_RULES[trouble.kind]
    if rule.severity is Severity.DAMAGE and end.time_us <= trouble.time_us:
        return False  # times may be in whole seconds, so the damage may have come last
    if rule.subject is Subject.CLUSTER or end.member == trouble.member:
        return True
    if trouble.kind is SignKind.UNREACHED and end.kind is SignKind.STARTS and is_member_id(end.member):
        return False  # that one member starts again does not show that another one is back
    # A log begins again when its member starts, and a removed member has closed its own connections.
    is_same_file = end.line.source.file == trouble.line.source.file
    return is_same_file and end.kind in (SignKind.STARTS, SignKind.REMOVED)
