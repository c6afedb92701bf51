"""Decide what a set of logs shows, and put that into words. No other module gives an all-clear."""

from collections.abc import Iterable
from enum import StrEnum

from raft_lab.base.values import Value


class Verdict(StrEnum):
    """What a set of logs shows. The most serious comes first. Each value equals its name in lowercase.

    Attributes:
        BROKEN: the lines prove that a rule of Raft was broken. The report marks it with ✗.
        QUESTION: a rule was broken, unless something happened that the lines do not show. The report asks, after "?".
        TROUBLE: no line breaks a rule, but something went wrong and is not known to be over. The report marks it "!".
        UNKNOWN: nothing was found, but something is unread or unexplained, or the logs show too little.
        CLEAR: nothing was found, or only trouble that is over, and every file and warning is accounted for.
    """

    BROKEN = "broken"
    QUESTION = "question"
    TROUBLE = "trouble"
    UNKNOWN = "unknown"
    CLEAR = "clear"


def worst(verdicts: Iterable[Verdict]) -> Verdict:
    """Return the most serious of these verdicts, or `CLEAR` if there is none."""
    return min(verdicts, key=list(Verdict).index, default=Verdict.CLEAR)


_ELSEWHERE = {
    Verdict.BROKEN: "✗ Another run in these logs breaks a rule of Raft: {}.",
    Verdict.QUESTION: "? Another run in these logs may break a rule of Raft: {}.",
    Verdict.TROUBLE: "! Another run in these logs shows trouble: {}.",
    Verdict.UNKNOWN: "This is not an all-clear, because these logs show too little of another run: {}.",
}


class Evidence(Value):
    """Everything that the verdict about one run depends on.

    Attributes:
        rules_checked: how many rules of Raft the lines are enough to check.
        breaks_rule: whether they prove that a rule was broken.
        has_doubt: whether they raise a question about a rule.
        needs_repair: whether they show damage.
        has_incident: whether they show trouble that the summary describes, and that is not over.
        has_pause: whether they show a time without progress, or a crash.
        had_trouble: whether they show trouble that is over, such as a change of leader.
        ends_well: whether they show a working cluster at the end, or its orderly shutdown.
        gaps: a clause for each thing that is unread, unexplained or missing.
        elsewhere: the worst verdict about the other runs in the same logs.
        worst_other: the name or the place of a run with that verdict.
    """

    rules_checked: int
    breaks_rule: bool
    has_doubt: bool
    needs_repair: bool
    has_incident: bool
    has_pause: bool
    had_trouble: bool
    ends_well: bool
    gaps: tuple[str, ...]
    elsewhere: Verdict
    worst_other: str

    @property
    def verdict(self) -> Verdict:
        """The verdict about all of the logs."""
        return worst((self.about_this_run, self.elsewhere))

    @property
    def about_this_run(self) -> Verdict:
        """The verdict, without regard to other runs."""
        if self.breaks_rule:
            return Verdict.BROKEN
        if self.has_doubt:
            return Verdict.QUESTION
        if self.needs_repair or self.has_incident or self.has_pause:
            return Verdict.TROUBLE
        return Verdict.UNKNOWN if self.gaps else Verdict.CLEAR

    @property
    def about_other_runs(self) -> str:
        """The first line of the report if another run is worse than this one. Otherwise empty."""
        return "" if self.verdict is self.about_this_run else _ELSEWHERE[self.verdict].format(self.worst_other)

    @property
    def conclusion(self) -> str:
        """The end of the summary with which the report about a cluster of etcd or Consul begins. It may be empty."""
        if self.needs_repair:
            return "This needs repair."
        match self.about_this_run:
            case Verdict.BROKEN:
                return "A rule of Raft was broken."
            case Verdict.QUESTION:
                return "A rule of Raft may have been broken."
            case Verdict.TROUBLE:
                return "" if self.has_incident else "These logs also show the problems below."
            case Verdict.UNKNOWN:
                return self._no_all_clear
        if self.verdict is not Verdict.CLEAR or not self.ends_well:
            return ""
        return "These logs show nothing that needs repair." if self.had_trouble else "These logs show no trouble."

    def about_rules(self, *, follows_conclusion: bool) -> list[str]:
        """Return the lines which say that no rule was broken, if that is so. They claim no more than was read."""
        if self.breaks_rule or self.has_doubt:
            return []
        if self.verdict is Verdict.CLEAR:
            return [f"✓ No rule of Raft was broken. These logs are enough to check {self.rules_checked} rules."]
        claim = self.no_rule_is_broken
        if self.has_pause:
            return [f"{claim}, but these logs show other problems:"]
        if self.about_this_run is Verdict.UNKNOWN and not follows_conclusion:
            return [self._no_all_clear, f"{claim}."]
        return [f"{claim}."]

    @property
    def no_rule_is_broken(self) -> str:
        """The clause for a run that breaks no rule, but gets no all-clear."""
        if self.gaps:
            claim = "The lines that were read break no rule of Raft"
        elif self.elsewhere is Verdict.CLEAR:
            claim = "No rule of Raft was broken"
        else:
            claim = "This run breaks no rule of Raft"
        return f"{claim} ({self.rules_checked} rules checked)"

    def about_gaps(self, gaps: Iterable[str]) -> list[str]:
        """Return a sentence for each of these gaps, unless the verdict has already listed them."""
        if self.about_this_run is Verdict.UNKNOWN:
            return []
        return [f"{gap[0].upper()}{gap[1:]}." for gap in gaps]

    @property
    def _no_all_clear(self) -> str:
        return f"This is not an all-clear: {'; '.join(self.gaps)}."
