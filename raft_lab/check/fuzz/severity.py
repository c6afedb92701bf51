"""Rank what a run can show, from harm down to a note that a server keeps in another way than Raft."""

from __future__ import annotations

from enum import IntEnum, auto

from raft_lab.check.fuzz.recovery.liveness import GOALS
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.check.harm import JUDGED_BY_VALUES, is_harm
from raft_lab.sim import Violation

_HABITS = frozenset({
    "Votes Stay", "Votes Are Real", "One Vote", "Role Moves", "Message Terms", "Match Only Grows", "Progress Is True",
    "Index Order", "Committed Stays", "Configuration in Use", "Removed Leader Goes", "Only Voters Lead",
    "Commit Rule", "Elected by a Majority", "A Quorum Has It", "Crash Keeps the Disk", "Leader Owns Its Term",
    "One Change at a Time", "Own Commit Before Change", "State Is the Fold",
})  # fmt: skip
"""The inner rules that only say how Raft goes about its work. The directed runs test directly what each is good for."""


class Severity(IntEnum):
    """What a run shows. The worst comes first."""

    HARM = auto()
    STANDSTILL = auto()
    FAILURE = auto()  # a handler raises an error, so nobody knows what would follow
    DOUBT = auto()  # any other inner rule is broken, so the absence of harm may only be a gap in the search
    HABIT = auto()  # an inner rule is broken that some safe designs break, too

    @classmethod
    def of(cls, violation: Violation, only_harm: bool) -> Severity:
        """Return what a run shows that ends with this violation.

        Args:
            violation: what the run has broken.
            only_harm: whether the run went past all inner rules, so that no such rule can have ended it.
        """
        if violation.invariant in GOALS:
            return cls.STANDSTILL
        if violation.invariant != NO_HANDLER_FAILS and (only_harm or is_harm(violation.invariant)):
            return cls.HARM
        return severity_of_lead(violation)


def severity_of_lead(violation: Violation) -> Severity:
    """Return what a violation shows in a step that has done no harm to logs, data or answers."""
    if violation.invariant == NO_HANDLER_FAILS:
        return Severity.FAILURE
    if is_harm(violation.invariant) and violation.invariant not in JUDGED_BY_VALUES:  # such as a user's own invariant
        return Severity.HARM
    return Severity.HABIT if violation.invariant in _HABITS else Severity.DOUBT
