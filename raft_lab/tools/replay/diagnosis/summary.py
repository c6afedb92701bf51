"""Write the first paragraph of a report: what happened to a cluster, and how it ends."""

from collections.abc import Container, Iterator, Sequence

from raft_lab.base.words import inflected, names
from raft_lab.tools.replay.diagnosis.ending import Ending, Outage
from raft_lab.tools.replay.diagnosis.etcd_reigns import Reign
from raft_lab.tools.replay.diagnosis.finding_rules import Severity
from raft_lab.tools.replay.diagnosis.findings import Finding
from raft_lab.tools.replay.diagnosis.phrases import (
    EXPLANATIONS,
    MAX_ITEMS_LISTED,
    Phrases,
    as_sentence,
    each_once,
    times,
)
from raft_lab.tools.replay.diagnosis.symptoms import Symptom
from raft_lab.tools.replay.members import is_member
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.symptoms import DEATHS, START_SYMPTOMS, SymptomKind

_LEAVE_NO_LEADER = (SymptomKind.PAUSED, SymptomKind.KILLED, SymptomKind.CUT_OFF)  # until an election timeout has passed
_SAME_DEATH_US = 2_000_000  # the lines about one death are this close
_DEATHS_IN_A_LOOP = 3


class Summary:
    """The first paragraph of a report. It gives no all-clear.

    Args:
        findings: what matters, the most important first.
        reigns: who led, in order.
        reasons: one symptom for each change of leader.
        ending: the state when the logs end.
        phrases: how to name the members.
    """

    def __init__(
        self,
        findings: Sequence[Finding],
        reigns: Sequence[Reign],
        reasons: Sequence[Symptom],
        ending: Ending,
        phrases: Phrases,
    ) -> None:
        self._findings = findings
        self._reigns = reigns
        self._reasons = reasons
        self._ending = ending
        self._phrases = phrases

    def __str__(self) -> str:
        headline = self._headline()
        sentences = []
        if headline:
            what = as_sentence(self._phrases.fill(EXPLANATIONS[headline.kind].means, headline.symptoms))
            sentences.append(f"{self._phrases.time(headline.symptoms[0].line)}: {what}")
        if self._ending.outages:
            sentences.append(self._about_outages())
        elif self._reasons and not headline:
            sentences.append(f"{self._when_leader_changed()}: {self._how_leader_changed()}{self._why_leader_changed()}")
        sentences += self._state_at_end(headline)
        return " ".join(sentences)

    def _headline(self) -> Finding | None:
        """Return the finding that the summary begins with. An outage or a new leader matters more than minor ones."""
        for finding in self._findings:
            if finding.severity in (Severity.DAMAGE, Severity.NEWS):
                return finding
        if self._reasons or self._ending.outages:
            return None
        return min(self._findings, key=lambda finding: finding.severity is Severity.OVER, default=None)

    # --- Changes of leader ---

    def _when_leader_changed(self) -> str:
        """Return the time from the first symptom of a change of leader to the last election."""
        first, second = self._reigns[:2]
        symptoms_of_change = [second.begins, *_noticed_losses(first).values()]
        if first.reason and first.reason.kind is SymptomKind.STOPS:
            symptoms_of_change.append(first.reason.line)
        since = self._phrases.time(min(symptoms_of_change, key=lambda line: line.sort_time_us))
        until = self._phrases.time(self._reigns[-1].begins)
        return since if since == until else f"{since} to {until}"

    def _how_leader_changed(self) -> str:
        """Return the middle of the sentence about the changes of leader: how many there were, or who took over."""
        if len(self._reasons) > 1:
            how_often = times(len(self._reasons))
            if not all(reign.is_exact for reign in self._reigns[1:]):
                how_often = f"at least {how_often}"
            if len({reign.leader for reign in self._reigns}) == 1:
                return f"{self._phrases.name(self._reigns[0].leader)} was elected again {how_often}"
            return f"the leader changed {how_often}"
        old, new = self._reigns
        # The successor's own log must show when it lost the old leader, and when it was elected.
        shows_whole_gap = new.leader in _noticed_losses(old) and new.is_exact
        if shows_whole_gap and self._reasons[0].kind in _LEAVE_NO_LEADER:
            old_term, new_term = old.begins.reported.term, new.begins.reported.term
            is_next_term = old_term is not None and new_term == old_term + 1
            return "no leader" if is_next_term else "no leader is known"  # a term in between may have had one
        if old.leader == new.leader:
            return f"{self._phrases.name(new.leader)} was elected again"
        return f"{self._phrases.name(new.leader)} became leader instead of {self._phrases.name(old.leader)}"

    def _why_leader_changed(self) -> str:
        """Return the end of the sentence about the changes of leader."""
        explained = [reason for reason in self._reasons if reason.kind is not SymptomKind.UNEXPLAINED]
        if not explained:
            return ". The lines that were read do not show why."
        causes = each_once(self._phrases.fill(EXPLANATIONS[reason.kind].because, [reason]) for reason in explained)
        if len(causes) > MAX_ITEMS_LISTED:
            causes[MAX_ITEMS_LISTED:] = [f"for {len(causes) - MAX_ITEMS_LISTED} more reasons"]
        if len(explained) < len(self._reasons):
            return f", partly because {names(causes)}."
        return f", because {names(causes)}."

    # --- Times without a majority ---

    def _about_outages(self) -> str:
        """Describe the last time without a majority, and count the others."""
        *earlier, outage = self._ending.outages
        since = self._phrases.time(outage.minority.since.line)
        when = f"From {since} to {self._phrases.time(outage.until.line)}" if outage.until else f"Since {since}"
        sentence = f"{when}, {self._lack_of_majority(outage)}"
        if earlier:
            first_since = self._phrases.time(earlier[0].minority.since.line)
            sentence += f" That had happened {times(len(earlier))} before, first at {first_since}."
        return sentence

    def _lack_of_majority(self, outage: Outage) -> str:
        """Say who had no majority, and why. The log of a member that is cut off shows nothing about the others."""
        left, absent, _ = outage.minority
        if outage.is_one_sided and len(left) == 1 and len(absent) > 1:
            member, others = self._phrases.names(left), self._phrases.names(absent)
            return f"{member} had no majority: it got no answer from {others}. Their logs would show if they had one."
        return f"these logs show no majority: {'; '.join(self._causes(outage))}."

    def _causes(self, outage: Outage) -> Iterator[str]:
        """Yield what happened to the members that were absent."""
        absent = outage.minority.absent
        dead = [member for member, symptom in absent.items() if symptom.kind in DEATHS]
        shut_down = [member for member, symptom in absent.items() if symptom.kind is SymptomKind.STOPS]
        silent = [member for member in absent if member not in dead + shut_down]
        if dead:
            yield f"{self._phrases.names(dead)} died"
        if shut_down:
            yield f"{self._phrases.names(shut_down)} {inflected(len(shut_down), 'was', 'were')} shut down"
        if set(silent) & set(outage.minority.left):
            yield f"{self._phrases.names(silent)} could not reach each other"
        elif silent:
            yield f"{self._phrases.names(outage.minority.left)} got no answer from {self._phrases.names(silent)}"

    # --- The end ---

    def _state_at_end(self, headline: Finding | None) -> Iterator[str]:
        """Yield who leads and who is missing when the logs end, unless the summary has said so."""
        ending = self._ending
        outage = ending.open_outage
        has_said_no_leader = outage is not None or (headline is not None and headline.kind is SymptomKind.UNANSWERED)
        if ending.reign:
            yield self._who_leads(ending.reign)
        if ending.leaderless and (self._reigns or ending.has_lost_leader) and not has_said_no_leader:
            yield self._who_has_no_leader()

        if ending.final_stops and (ending.reign or self._has_finding(SymptomKind.UNREACHED)):
            yield self._who_may_have_stopped()

        explained = outage.minority.absent if outage else {}
        if unreached := self._still_unreached(headline, explained):
            yield self._who_did_not_answer(unreached)
        looping = [symptom for symptom in ending.dead if ending.deaths[symptom.writer] >= _DEATHS_IN_A_LOOP]
        yield from map(self._crash_loop, looping)
        if dead := [symptom for symptom in ending.dead if symptom.writer not in explained and symptom not in looping]:
            yield from self._who_died(dead, headline)
        if shut_down := [symptom for symptom in ending.shut_down if symptom.writer not in explained]:
            yield self._who_was_shut_down(shut_down)

    def _has_finding(self, kind: SymptomKind) -> bool:
        return any(finding.kind is kind for finding in self._findings)

    def _still_unreached(self, headline: Finding | None, explained: Container[str]) -> list[Symptom]:
        """Return the symptoms about members that others cannot reach in the end, unless the summary has said so."""
        findings = [other for other in self._findings if other.kind is SymptomKind.UNREACHED and other is not headline]
        stopped = {symptom.writer for symptom in (*self._ending.dead, *self._ending.shut_down)} | {
            *self._ending.final_stops
        }
        symptoms = [symptom for finding in findings for symptom in finding.symptoms]
        return [symptom for symptom in symptoms if symptom.member not in explained and symptom.member not in stopped]

    def _who_did_not_answer(self, failures: list[Symptom]) -> str:
        members = self._phrases.names(symptom.member for symptom in failures)
        last = max(failures, key=lambda symptom: symptom.time_us)
        return (
            f"{members} did not answer at {self._phrases.time(last.line)}, and no line that was read shows a recovery."
        )

    def _who_leads(self, reign: Reign) -> str:
        leader = self._phrases.name(reign.leader)
        since = f" (since {self._phrases.time(reign.begins)})" if reign.is_exact else ""
        if self._ending.unread_stops or reign.begins.is_from_unknown_program:
            return f"The last leader that these logs name is {leader}{since}."
        return f"When these logs end, {leader} leads{since}."

    def _who_may_have_stopped(self) -> str:
        stops = self._ending.final_stops
        members = self._phrases.names([*filter(is_member, stops)] or stops)
        return as_sentence(f"{members} may have been shut down: see {next(iter(stops.values()))}.")

    def _who_has_no_leader(self) -> str:
        leaderless = self._ending.leaderless
        if self._reigns and (stepped_down := leaderless.get(self._reigns[-1].leader)):
            return f"Since {self._phrases.time(stepped_down.line)}, no leader is known."
        first_loss = min(leaderless.values(), key=lambda symptom: symptom.time_us)
        since = self._phrases.time(first_loss.line)
        return f"Since {since}, no leader is known for {self._phrases.names(leaderless)}."

    def _crash_loop(self, death: Symptom) -> str:
        member, when = self._phrases.name(death.writer), self._phrases.time(death.line)
        restarts = times(self._ending.deaths[death.writer] - 1)
        return as_sentence(
            f"{member} is in a crash loop: it started again {restarts} and died each time, last at {when}."
        )

    def _who_died(self, deaths: list[Symptom], headline: Finding | None) -> Iterator[str]:
        members = self._phrases.names(symptom.writer for symptom in deaths)
        if not all(_is_about(headline, death) for death in deaths):
            yield as_sentence(f"{members} died at {self._phrases.time(deaths[-1].line)}{_no_restart(deaths)}.")
        elif _are_last_words(deaths):
            yield f"These logs do not show that {members} started again."

    def _who_was_shut_down(self, shutdowns: list[Symptom]) -> str:
        members = self._phrases.names(symptom.writer for symptom in shutdowns)
        when = self._phrases.time(shutdowns[-1].line)
        if not all(is_member(symptom.writer) for symptom in shutdowns):
            return f"The last shutdown was at {when}{_no_restart(shutdowns)}. Not every line names its member."
        verb = inflected(len(shutdowns), "was", "were")
        return as_sentence(f"{members} {verb} shut down by {when}{_no_restart(shutdowns)}.")


def _noticed_losses(reign: Reign) -> dict[str, Observation]:
    """Return the lines in which running members lost a leader. A start does not show since when it was missing."""
    return {member: line for member, line in reign.lost_by.items() if START_SYMPTOMS.isdisjoint(line.symptoms)}


def _is_about(headline: Finding | None, death: Symptom) -> bool:
    """Return whether the headline gives the time of this death, and not of an earlier one."""
    if headline is None or headline.kind not in DEATHS:
        return False
    first = headline.symptoms[0]
    return first.writer == death.writer and death.time_us - first.time_us <= _SAME_DEATH_US


def _are_last_words(ends: list[Symptom]) -> bool:
    """Return whether the logs end with these symptoms. Later lines may show a restart in words that we do not know."""
    return not any(symptom.line.log_goes_on for symptom in ends)


def _no_restart(ends: list[Symptom]) -> str:
    return ", and these logs show no restart" if _are_last_words(ends) else ""
