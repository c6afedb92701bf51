"""The parts of a level: its scenarios and its random runs. They are independent, so any worker can do any of them."""

from dataclasses import replace
from typing import Protocol

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.arguments import make_plan
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.playing import play
from raft_lab.check.fuzz.report import make_small
from raft_lab.tools.programs.level_mixes import Level
from raft_lab.tools.programs.scenarios import catalog
from raft_lab.tools.programs.scenarios.results import ScenarioResult
from raft_lab.tools.programs.server import Program

ACTIONS = (0, 30, 60, 120, 200)  # the lengths of the runs; the last one repeats. Short ones are quick to shrink.
_SEEDS_PER_ATTEMPT = 1_000_000


class TaskResult(Protocol):
    """What comes of a task."""

    @property
    def counterexample(self) -> Counterexample | None:
        """The run that goes wrong, or None."""


class Task[R: TaskResult](Protocol):
    """Something to try with a program. It can be pickled, and so can its result if nothing went wrong."""

    def perform(self, server: type[Program]) -> R:
        """Do the task in this process."""


class ScenarioTask(Value):
    """One scenario of a level.

    Attributes:
        scenario: the scenario.
    """

    scenario: catalog.Scenario

    def perform(self, server: type[Program]) -> ScenarioResult:
        """Play the scenario. A run that goes wrong is not shortened, because only one of a level's is shown."""
        server.start_over()
        return catalog.play(self.scenario, server, shorten=False)


class RunResult(Value):
    """What came of a random run.

    Attributes:
        counterexample: the whole run if it goes wrong, or else None.
    """

    counterexample: Counterexample | None


class RunTask(Value):
    """One random run of a level.

    Attributes:
        level: the level.
        seed: the seed of the attempt.
        number: which of its runs this is, from 0 on.
    """

    level: Level
    seed: int
    number: int

    def perform(self, server: type[Program]) -> RunResult:
        """Make the run.

        Raises:
            NotRepeatable: the program does something else when it reads the same lines again.
        """
        assert server.runner is not None
        server.start_over()
        found = play(self._plan(server), self.seed * _SEEDS_PER_ATTEMPT + self.number).found
        # Only a program that does the same again can be judged. Repeating every run would take twice as long.
        is_spot_check = self.number % 20 == 2  # one run in twenty, beginning with an early one
        if found or is_spot_check:
            server.runner.check_repeatable()
        return RunResult(found)

    def shortened(self, server: type[Program], found: Counterexample) -> Counterexample:
        """Return a short version of the run that `perform` has just found."""
        assert server.runner is not None
        short = make_small(self._plan(server), found)
        server.runner.check_repeatable()
        return short

    def _plan(self, server: type[Program]) -> Plan:
        actions = ACTIONS[min(self.number, len(ACTIONS) - 1)]
        return replace(make_plan(server, actions, self.level.mix, invariants=None), counts_events=False)
