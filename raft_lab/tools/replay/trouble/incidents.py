"""Explain what went wrong in a cluster of etcd, Consul, Nomad or Vault. `incidents.toml` has the texts."""

from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise

from raft_lab.tools.replay.diagnosis.ending import Ending, ending_of
from raft_lab.tools.replay.diagnosis.etcd_reigns import Reign, reigns_of
from raft_lab.tools.replay.diagnosis.finding_rules import Severity
from raft_lab.tools.replay.diagnosis.findings import findings_in
from raft_lab.tools.replay.diagnosis.ignored import ignored_lines
from raft_lab.tools.replay.diagnosis.phrases import EXPLANATIONS, Phrases, as_sentence
from raft_lab.tools.replay.diagnosis.summary import Summary
from raft_lab.tools.replay.diagnosis.symptoms import Symptom, symptoms_of
from raft_lab.tools.replay.members import is_hashicorp_server, is_member_id, names_of
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.symptoms import SymptomKind


class Incidents:
    """What went wrong in a run, without what is usual in a healthy cluster.

    Args:
        lines: the lines of the run, in the order of their times.

    Attributes:
        names: the names of etcd's members, by their ids.
        ending: who leads, who has stopped, and whether there is a majority when the logs end.
        summary: what happened, when, and how the run ends. It is empty if the logs show none of this.
        ignored: the lines with symptoms that the report neither mentions nor knows to be harmless.
    """

    def __init__(self, lines: Sequence[Observation]) -> None:
        symptoms = _relevant_symptoms(lines)
        reigns = reigns_of(symptoms)
        reasons = _reasons_for_new_leaders(reigns)
        known_names = names_of(lines)
        self._phrases = Phrases(known_names, lines)
        self.ending = ending_of(lines, symptoms, reigns)
        self._findings = findings_in(
            symptoms, [*reasons, *_step_downs(self.ending, reasons), *_symptoms_of_outage(self.ending)]
        )
        self._is_hashicorp = any(is_hashicorp_server(symptom.writer) for symptom in symptoms)
        self._has_leader_changed = bool(reasons)
        self.names = {member: name for member, name in known_names.items() if is_member_id(member)}
        self.summary = str(Summary(self._findings, reigns, reasons, self.ending, self._phrases))
        self.ignored = ignored_lines(lines, symptoms, self._findings)

    @property
    def needs_repair(self) -> bool:
        """Whether the logs show damage."""
        return any(finding.severity is Severity.DAMAGE for finding in self._findings)

    @property
    def has_trouble(self) -> bool:
        """Whether the logs show something that deserves a look, such as a dead member or a time without a majority."""
        return self.ending.has_trouble or any(finding.severity is not Severity.OVER for finding in self._findings)

    @property
    def had_trouble(self) -> bool:
        """Whether the report mentions anything, even if it is over, such as a change of leader."""
        return self._has_leader_changed or bool(self._findings) or self.has_trouble

    @property
    def ends_well(self) -> bool:
        """Whether all members run and have a leader when the logs end, or all were shut down."""
        return self.ending.is_good

    def quotes_error_of(self, line: Observation) -> bool:
        """Return whether a finding already quotes or explains the panic in this line."""
        if line.error and SymptomKind.WIPED in line.symptoms:
            return any(finding.kind is SymptomKind.WIPED for finding in self._findings)
        quoting = (finding for finding in self._findings if finding.kind in (SymptomKind.FATAL, SymptomKind.CRASHED))
        return bool(line.error) and any(
            symptom.detail == line.error for finding in quoting for symptom in finding.symptoms
        )

    def explain(self) -> Iterator[str]:
        """Yield lines that say what happened, where the logs show it, and what helps. The most important come first."""
        for kind, findings in groupby(self._findings, key=lambda finding: finding.kind):
            explanation = EXPLANATIONS[kind]
            text = f"{explanation.means} {explanation.more}".rstrip()
            for finding in findings:
                yield f"! {as_sentence(self._phrases.fill(text, finding.symptoms))}"
                yield f"  Where: {self._phrases.places(finding.symptoms)}."
            if helps := (self._is_hashicorp and explanation.helps_hashicorp) or explanation.helps:
                yield f"  What helps: {helps}"
            if explanation.lesson:
                yield f"  Explained in lesson {explanation.lesson}."


def _relevant_symptoms(lines: Sequence[Observation]) -> list[Symptom]:
    """Return the symptoms in the lines. Those of etcd do not count for other programs with similar lines."""
    is_etcd = all(is_member_id(line.server) for line in lines if line.reported)
    return [symptom for symptom in symptoms_of(lines) if is_etcd or is_hashicorp_server(symptom.writer)]


def _step_downs(ending: Ending, reasons: Sequence[Symptom]) -> list[Symptom]:
    """Return the symptoms about leaders that gave up for lack of a majority, and have not found a successor."""
    return [
        symptom
        for symptom in ending.leaderless.values()
        if symptom.kind is SymptomKind.CUT_OFF and symptom not in reasons
    ]


def _symptoms_of_outage(ending: Ending) -> list[Symptom]:
    """Return a symptom if the logs end without a majority, so that the report says what helps."""
    outage = ending.open_outage
    if outage is None:
        return []
    since = outage.minority.since
    return [Symptom(SymptomKind.NO_MAJORITY, since.member, "", since.line)]


def _reasons_for_new_leaders(reigns: Sequence[Reign]) -> list[Symptom]:
    """Return one symptom for each change of leader."""
    return [old.reason or _as_successor_saw_it(old, new) for old, new in pairwise(reigns)]


def _as_successor_saw_it(old: Reign, new: Reign) -> Symptom:
    """Return that the successor had missed the old leader's heartbeats, or else that the change is unexplained."""
    loss = old.lost_by.get(new.leader)
    if loss and SymptomKind.TIMES_OUT in loss.symptoms and new.leader != old.leader:
        return Symptom(SymptomKind.UNHEARD, old.leader, new.leader, loss)
    return Symptom(SymptomKind.UNEXPLAINED, old.leader, "", new.begins)
