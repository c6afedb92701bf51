"""Find the lines with signs that a report neither mentions nor knows to be harmless. They rule out an all-clear."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Sequence

from raft_lab.tools.replay.diagnosis.finding_rules import FINDING_RULES, Severity
from raft_lab.tools.replay.diagnosis.findings import Finding
from raft_lab.tools.replay.diagnosis.symptom_kinds import SignKind
from raft_lab.tools.replay.diagnosis.symptoms import FINAL_SIGNS, Sign, while_running
from raft_lab.tools.replay.observation import Seen

_SECOND_US = 1_000_000
_CLOSE_US = 10_000_000  # members check their connections every five seconds

_PART_OF_ELECTIONS = frozenset(
    (
        SignKind.UNANSWERED,
        SignKind.TRIES,
        SignKind.LOST,
        SignKind.BEHIND,
        SignKind.DISTURBS,
        SignKind.HANDOVER,
        SignKind.OUTBID,
        SignKind.CUT_OFF,
        SignKind.STEPS_DOWN,
        SignKind.STOPS,
    )
)
"""The summary covers these signs: it says who leads afterwards, or that nobody does."""
_EXPECTED_IN_SHUTDOWN = _PART_OF_ELECTIONS | {SignKind.UNREACHED, SignKind.NO_CONNECTION, SignKind.CLOSES}
_WARNINGS = FINDING_RULES.keys() | {SignKind.NO_CONNECTION, SignKind.CLOSES, SignKind.OVERLOADED}
_GOES_AWAY = FINAL_SIGNS | {SignKind.UNREACHED, SignKind.GONE}
_COMES = frozenset((SignKind.REACHED, SignKind.BEGINS, SignKind.STARTS, SignKind.ADDRESS))


def ignored_lines(lines: Sequence[Seen], signs: Sequence[Sign], findings: Sequence[Finding]) -> list[Seen]:
    """Return the lines whose warnings lead to nothing.

    Args:
        lines: all lines of a run.
        signs: those of their signs that were used.
        findings: what the report mentions.
    """
    report = _Report(signs, findings)
    explained = {id(sign.line) for sign in signs if sign.kind in _WARNINGS and report.explains(sign)}
    of_running_members = {id(line) for line in while_running(lines)}
    ignored = []
    for line in lines:
        warnings = _WARNINGS & line.signs.keys()
        if id(line) not in of_running_members:
            warnings -= _EXPECTED_IN_SHUTDOWN
        if warnings and id(line) not in explained:
            ignored.append(line)
    return ignored


class _Report:
    """Knows which signs the findings of a report account for."""

    def __init__(self, signs: Sequence[Sign], findings: Sequence[Finding]) -> None:
        self._kinds = {finding.kind for finding in findings}
        self._failed_members = {
            sign.member
            for finding in findings
            if FINDING_RULES[finding.kind].is_member_failure and finding.severity is not Severity.OVER
            for sign in finding.signs
        }
        self._comings_and_goings: dict[str, list[Sign]] = defaultdict(list)
        self._stops_us: dict[str, list[int]] = defaultdict(list)  # by file
        for sign in signs:
            if sign.kind in FINAL_SIGNS:
                self._stops_us[sign.line.source.file].append(sign.time_us)
            if sign.kind in _GOES_AWAY or sign.kind in _COMES:
                self._comings_and_goings[sign.member].append(sign)

    def explains(self, sign: Sign) -> bool:
        """Return whether the report mentions this sign or its cause, or whether the sign is to be expected."""
        if sign.kind is SignKind.CLOSES:
            return self._is_part_of_shutdown(sign)
        if sign.kind is SignKind.NO_CONNECTION:
            return self._is_away(sign.member, sign.time_us)
        if sign.kind in _PART_OF_ELECTIONS or sign.kind is SignKind.UNREACHED:
            return True  # a member that was unreachable for more than a moment has a finding, or was shut down
        if sign.kind in (SignKind.LATE, SignKind.OVERLOADED):
            return not self._kinds.isdisjoint((SignKind.LATE, SignKind.PAUSED))
        rule = FINDING_RULES[sign.kind]
        if not self._kinds.isdisjoint((sign.kind, rule.afterwards, *rule.unless)):
            return True
        return rule.is_member_failure and (sign.member in self._failed_members or SignKind.REPAIRED in self._kinds)

    def _is_part_of_shutdown(self, sign: Sign) -> bool:
        """Return whether the same file shows a stop at that time. gRPC's lines have whole seconds, and no member."""
        stops_us = self._stops_us[sign.line.source.file]
        index = bisect_right(stops_us, sign.time_us + _SECOND_US)
        return index > 0 and sign.time_us - stops_us[index - 1] <= _CLOSE_US

    def _is_away(self, member: str, time_us: int) -> bool:
        """Return whether a member was known to be stopped or unreachable at that time, or was just coming or going."""
        changes = self._comings_and_goings[member]
        index = bisect_right(changes, time_us, key=lambda sign: sign.time_us)
        if index > 0 and changes[index - 1].kind in _GOES_AWAY:
            return True
        neighbours = changes[max(index - 1, 0) : index + 1]
        return any(abs(change.time_us - time_us) <= _CLOSE_US for change in neighbours)
