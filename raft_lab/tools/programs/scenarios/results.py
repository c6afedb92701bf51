"""What came of a directed scenario."""

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample


class ScenarioResult(Value):
    """How a program did in one directed scenario.

    A scenario has three possible ends. The program passes it, or fails it, or does something else that Raft allows, so
    that the case never arises. The last counts neither for nor against the program.

    Attributes:
        name: the name of the scenario, such as "Figure 8".
        counterexample: the run that goes wrong, or None.
        not_reached: why the case did not arise, or ''.
    """

    name: str
    counterexample: Counterexample | None = None
    not_reached: str = ""

    @property
    def passed(self) -> bool:
        """Whether the case arose, and nothing went wrong in it."""
        return self.counterexample is None and not self.not_reached
