"""The result of one directed run or random run."""

from collections.abc import Mapping

from raft_lab.base.values import FrozenMap, Value
from raft_lab.check.compare.shortcuts import Shortcut
from raft_lab.check.compare.situations.situation import Situation
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.severity import Severity
from raft_lab.sim import Violation


class RunResult(Value):
    """The result of one run.

    Attributes:
        seed: the seed of the run.
        actions: how many actions it had, including those that heal servers and check for progress.
        seen: what happened, and how often.
        found: the whole run if it goes wrong, or else None.
        severity: what that run shows, or None.
    """

    seed: int
    actions: int
    seen: Mapping[str, int]
    found: Counterexample | None = None
    severity: Severity | None = None
    _shortcuts: Mapping[Shortcut, Situation] = FrozenMap()  # where the class has dared more than Raft
    _flood: str = ""  # sentences about a flood of messages, if one is known
    _cut_short: str = ""  # why the run, or the search that it belongs to, could not go on
    _idleness: str = ""  # why a directed run has tested too little to count

    @property
    def violation(self) -> Violation | None:
        """What the run has broken, or None."""
        return None if self.found is None else self.found.violation
