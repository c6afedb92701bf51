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
        has_incident: whether they show trouble that no other line settles.
        has_pause: whether the report has a hint about a time without progress, or a crash.
        gaps: a clause for each thing that is unread, unexplained or missing.
        elsewhere: the worst verdict about the other runs in the same logs.
        worst_other: the name or the place of a run with that verdict.
    """

    rules_checked: int
    breaks_rule: bool
    has_doubt: bool
    has_incident: bool
    has_pause: bool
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
        if self.has_incident or self.has_pause:
            return Verdict.TROUBLE
        return Verdict.UNKNOWN if self.gaps else Verdict.CLEAR

    @property
    def about_other_runs(self) -> str:
        """The first line of the report if another run is worse than this one. Otherwise empty."""
        return "" if self.verdict is self.about_this_run else _ELSEWHERE[self.verdict].format(self.worst_other)

    def conclusion(self) -> list[str]:
        """Return the lines that give the verdict about a run without a proof or a question."""
        if self.verdict is Verdict.CLEAR:
            if not self.rules_checked:
                return ["✓ No trouble was found in these logs.", f"{self._about_rules}."]
            return [f"✓ No rule of Raft was broken. These logs are enough to check {self.rules_checked} rules."]
        if self.has_pause:
            return [f"{self._about_rules}, but these logs show other problems:"]
        if self.has_incident:
            return [f"{self._about_rules}.", 'This is not an all-clear: the lines marked "!" can mean trouble.']
        if self.gaps:
            return [f"This is not an all-clear: {'; '.join(self.gaps)}.", f"{self._about_rules}."]
        return [f"{self._about_rules}."]

    @property
    def _about_rules(self) -> str:
        """The clause for a run that breaks no rule. It claims no more than was read."""
        if not self.rules_checked:
            return "Too little was recognized, so no rule of Raft was checked"
        where = "" if self.elsewhere is Verdict.CLEAR else " in this run"
        return f"No broken rule of Raft was found{where} ({self.rules_checked} rules checked)"

    def about_gaps(self, gaps: Iterable[str]) -> list[str]:
        """Return a sentence for each of these gaps, unless the verdict has already listed them."""
        if self.about_this_run is Verdict.UNKNOWN:
            return []
        return [f"{gap[0].upper()}{gap[1:]}." for gap in gaps]
