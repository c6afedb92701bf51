"""Find the lines with symptoms that a report neither mentions nor knows to be harmless. They rule out an all-clear."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Sequence

from raft_lab.tools.replay.diagnosis.finding_rules import FINDING_RULES, Severity
from raft_lab.tools.replay.diagnosis.findings import Finding
from raft_lab.tools.replay.diagnosis.symptoms import Symptom, while_running
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, SymptomKind

_SECOND_US = 1_000_000
_CLOSE_US = 10_000_000  # members check their connections every five seconds

_PART_OF_ELECTIONS = frozenset(
    (
        SymptomKind.UNANSWERED,
        SymptomKind.TRIES,
        SymptomKind.LOST,
        SymptomKind.BEHIND,
        SymptomKind.DISTURBS,
        SymptomKind.HANDOVER,
        SymptomKind.OUTBID,
        SymptomKind.CUT_OFF,
        SymptomKind.STEPS_DOWN,
        SymptomKind.STOPS,
    )
)
"""The summary covers these symptoms: it says who leads afterwards, or that nobody does."""
_EXPECTED_IN_SHUTDOWN = _PART_OF_ELECTIONS | {SymptomKind.UNREACHED, SymptomKind.NO_CONNECTION, SymptomKind.CLOSES}
_WARNINGS = FINDING_RULES.keys() | {SymptomKind.NO_CONNECTION, SymptomKind.CLOSES, SymptomKind.OVERLOADED}
_GOES_AWAY = FINAL_SYMPTOMS | {SymptomKind.UNREACHED, SymptomKind.GONE}
_COMES = frozenset((SymptomKind.REACHED, SymptomKind.BEGINS, SymptomKind.STARTS, SymptomKind.ADDRESS))


def ignored_lines(
    lines: Sequence[Observation], symptoms: Sequence[Symptom], findings: Sequence[Finding]
) -> list[Observation]:
    """Return the lines whose warnings lead to nothing.

    Args:
        lines: all lines of a run.
        symptoms: those of their symptoms that were used.
        findings: what the report mentions.
    """
    report = _Report(symptoms, findings)
    explained = {id(symptom.line) for symptom in symptoms if symptom.kind in _WARNINGS and report.explains(symptom)}
    of_running_members = {id(line) for line in while_running(lines)}
    ignored = []
    for line in lines:
        warnings = _WARNINGS & line.symptoms.keys()
        if id(line) not in of_running_members:
            warnings -= _EXPECTED_IN_SHUTDOWN
        if warnings and id(line) not in explained:
            ignored.append(line)
    return ignored


class _Report:
    """Knows which symptoms the findings of a report account for."""

    def __init__(self, symptoms: Sequence[Symptom], findings: Sequence[Finding]) -> None:
        self._kinds = {finding.kind for finding in findings}
        self._failed_members = {
            symptom.member
            for finding in findings
            if FINDING_RULES[finding.kind].is_member_failure and finding.severity is not Severity.OVER
            for symptom in finding.symptoms
        }
        self._comings_and_goings: dict[str, list[Symptom]] = defaultdict(list)
        self._stops_us: dict[str, list[int]] = defaultdict(list)  # by file
        for symptom in symptoms:
            if symptom.kind in FINAL_SYMPTOMS:
                self._stops_us[symptom.line.source.file].append(symptom.time_us)
            if symptom.kind in _GOES_AWAY or symptom.kind in _COMES:
                self._comings_and_goings[symptom.member].append(symptom)

    def explains(self, symptom: Symptom) -> bool:
        """Return whether the report mentions this symptom or its cause, or whether the symptom is to be expected."""
        if symptom.kind is SymptomKind.CLOSES:
            return self._is_part_of_shutdown(symptom)
        if symptom.kind is SymptomKind.NO_CONNECTION:
            return self._is_away(symptom.member, symptom.time_us)
        if symptom.kind in _PART_OF_ELECTIONS or symptom.kind is SymptomKind.UNREACHED:
            return True  # a member that was unreachable for more than a moment has a finding, or was shut down
        if symptom.kind in (SymptomKind.LATE, SymptomKind.OVERLOADED):
            return not self._kinds.isdisjoint((SymptomKind.LATE, SymptomKind.PAUSED))
        rule = FINDING_RULES[symptom.kind]
        if not self._kinds.isdisjoint((symptom.kind, rule.afterwards, *rule.unless)):
            return True
        return rule.is_member_failure and (
            symptom.member in self._failed_members or SymptomKind.REPAIRED in self._kinds
        )

    def _is_part_of_shutdown(self, symptom: Symptom) -> bool:
        """Return whether the same file shows a stop at that time. gRPC's lines have whole seconds, and no member."""
        stops_us = self._stops_us[symptom.line.source.file]
        index = bisect_right(stops_us, symptom.time_us + _SECOND_US)
        return index > 0 and symptom.time_us - stops_us[index - 1] <= _CLOSE_US

    def _is_away(self, member: str, time_us: int) -> bool:
        """Return whether a member was known to be stopped or unreachable at that time, or was just coming or going."""
        changes = self._comings_and_goings[member]
        index = bisect_right(changes, time_us, key=lambda symptom: symptom.time_us)
        if index > 0 and changes[index - 1].kind in _GOES_AWAY:
            return True
        neighbours = changes[max(index - 1, 0) : index + 1]
        return any(abs(change.time_us - time_us) <= _CLOSE_US for change in neighbours)
