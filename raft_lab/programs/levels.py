"""Let a program attempt a level, and tell its author how it did."""

from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.liveness import GOALS, recover
from raft_lab.check.fuzz.runs import fuzz
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.programs.level_mixes import LEVELS, Level, levels_for
from raft_lab.programs.lives import NotRepeatable
from raft_lab.programs.machine import refuse_full_disk
from raft_lab.programs.server import Program

__all__ = ["LEVELS", "RUNS", "Attempt", "Level", "attempt", "supported"]

RUNS = 50  # how many runs a level has
ACTIONS = (0, 30, 60, 120, 200)  # the lengths of the runs; the last one repeats. Short ones are quick to shrink.
_SEEDS_PER_ATTEMPT = 1_000_000
_MOST_IDLE_ACTIONS = 200  # how many actions without progress to keep in `Attempt.whole_run`
_IDLE_ACTIONS_SHOWN = 12  # and how many of them to print


class Attempt(Value):
    """How a program did at a level.

    Attributes:
        level: the level.
        runs: how many runs were made.
        counterexample: a short run that goes wrong, or None.
        failure: why the level could not be judged, or ''.
    """

    level: Level
    runs: int
    counterexample: Counterexample | None = None
    failure: str = ""

    @property
    def passed(self) -> bool:
        """Whether all runs were made, and none went wrong."""
        return not self.failure and self.counterexample is None

    @property
    def whole_run(self) -> Counterexample | None:
        """The run that goes wrong. If it leads to no progress, it includes the steps that show this."""
        run = self.counterexample
        if run is None or run.violation.invariant not in GOALS:
            return run
        stepper = Stepper(run.start)
        for action in run.actions:
            stepper.perform(action)
        recovery = recover(stepper, run.violation.invariant)
        if not recovery.missed_its_goal:
            return run
        return replace(run, actions=(*run.actions, *recovery.actions[:_MOST_IDLE_ACTIONS]))

    def __str__(self) -> str:
        if self.passed:
            return f"✓ {self.level}: nothing went wrong in {self.runs} runs."
        run = self.counterexample
        whole_run = self.whole_run
        if run is None or whole_run is None or run == whole_run:  # there are no idle steps to show
            return f"✗ {self.level}: {self.failure or run}"
        return f"✗ {self.level}: {_describe_standstill(run, whole_run)}"


def _describe_standstill(run: Counterexample, whole_run: Counterexample) -> str:
    """Describe a run after which there is no progress, and the first things that happen after it."""
    reason = run.violation.reason
    if not run.actions:
        reason = reason.replace("after this run, ", "")
    sentences = whole_run.sentences()
    faults = sentences[: len(run.actions)]
    idling = sentences[len(run.actions) :][:_IDLE_ACTIONS_SHOWN]
    transition = "Time passes without any more faults, and this is how it begins:"
    return "\n".join([reason, *faults, transition, *idling, "  …"])


def attempt(server: type[Program], level: Level, seed: int = 0, runs: int = RUNS) -> Attempt:
    """Make the runs of a level, until one goes wrong.

    Args:
        server: the program.
        level: the level to try.
        seed: which set of runs to make.
        runs: how many runs to make.

    Raises:
        MachineFault: this machine has a fault, so the result would say nothing about the program.
    """
    if level.needs and level.needs not in server.supports:
        return Attempt(level, 0, failure=f'The program does not say "supports": ["{level.needs}"] in its `done`.')
    try:
        for number in range(runs):
            if counterexample := _make_run(server, level, seed, number):
                refuse_full_disk()
                return Attempt(level, number + 1, counterexample)
    except NotRepeatable as error:
        refuse_full_disk()
        return Attempt(level, 0, failure=str(error))
    return Attempt(level, runs)


def _make_run(server: type[Program], level: Level, seed: int, number: int) -> Counterexample | None:
    """Make one run of a level. Return a short version of it if it goes wrong."""
    assert server.runner is not None
    actions = ACTIONS[min(number, len(ACTIONS) - 1)]
    report = fuzz(server, [seed * _SEEDS_PER_ATTEMPT + number], actions, mix=level.mix, progress=False)
    if report.interrupted:
        raise KeyboardInterrupt
    # Only a program that does the same again can be judged. Repeating every run would take twice as long.
    is_spot_check = number % 20 == 2  # one run in twenty, beginning with an early one
    if report.counterexample or is_spot_check:
        server.runner.check_repeatable()
    server.runner.stop()
    return report.counterexample


def supported(server: type[Program]) -> list[Level]:
    """Return the levels that a program can try."""
    return levels_for(server.supports)
