"""Take a program through its levels for `fuzz` in a notebook, with the very attempts that the command makes."""

from collections.abc import Generator
from contextlib import closing
from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.check.counterexample import Counterexample, as_wrapping_html
from raft_lab.check.fuzz.report import Finding, FuzzReport
from raft_lab.tools.programs import levels
from raft_lab.tools.programs.attempts import HOW_TO_WATCH, Attempt
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.server import Program

_INTERRUPTED = "The test was interrupted, so there is no verdict on the level that was running."


class LevelsReport(FuzzReport, repr=False):
    """How a program did at one level after the other. Print it to read it.

    It has one finding at most, because the test ends at the first level that fails. Levels do not count actions or
    events, so `actions` is 0, and `seen` and `missing` are empty.

    Attributes:
        attempts: the result of each level that was finished, with its scenarios.
    """

    attempts: tuple[Attempt, ...] = ()

    @property
    def whole_run(self) -> Counterexample | None:
        """The run that goes wrong, or None. Unlike `counterexample`, it includes the steps without progress."""
        return self.attempts[-1].whole_run if self.attempts else None

    def summary(self) -> str:
        """Say what came of each level, as `raft-lab fuzz` does."""
        lines = [str(result) for result in self.attempts]
        if self.interrupted:
            lines.append(_INTERRUPTED)
        return "\n".join(lines)

    def __str__(self) -> str:
        return self.summary()

    __repr__ = __str__

    def _repr_html_(self) -> str:
        return as_wrapping_html(f"{self}\n\n{HOW_TO_WATCH}" if self.counterexample else str(self))


def chosen_attempts(
    server: type[Program],
    level: int | None,
    seed: int | None,
    runs: int | None,
    *,
    workers: int | None = None,
    progress: bool = True,
) -> Generator[Attempt]:
    """Make the attempts that a user has asked for, in a notebook or with the command.

    Args:
        server: the program.
        level: the number of the only level to try. None means all that the program can try, until it fails one.
        seed: which set of runs to make. None means 0, as in grading.
        runs: how many runs to make at each level. None means as many as in grading.
        workers: how many processes share the work. None means one for each core.
        progress: whether to show a progress bar.

    Raises:
        ValueError: there is no such level.
    """
    if level is not None and not 1 <= level <= len(LEVELS):
        raise ValueError(f"level must be a number from 1 to {len(LEVELS)}, not {level}")
    chosen = levels.supported(server) if level is None else [LEVELS[level - 1]]
    return levels.attempts(server, chosen, seed or 0, runs or levels.RUNS, workers=workers, progress=progress)


def report_on_levels(
    server: type[Program], level: int | None, seed: int | None, runs: int | None, progress: bool
) -> LevelsReport:
    """Return the report of `fuzz` on a program. The arguments are those of `chosen_attempts`."""
    report = LevelsReport(runs=0, actions=0, seen=FrozenMap(), missing=())
    try:
        with closing(chosen_attempts(server, level, seed, runs, progress=progress)) as results:
            for result in results:
                report = replace(
                    report,
                    runs=report.runs + result.runs,
                    findings=_findings(server, result, seed or 0, runs),
                    stopped=not result.passed,
                    failure=result.failure,
                    attempts=(*report.attempts, result),
                )
    except KeyboardInterrupt:
        return replace(report, interrupted=True)
    return report


def _findings(server: type[Program], result: Attempt, seed: int, runs: int | None) -> tuple[Finding, ...]:
    run = result.counterexample
    if run is None:
        return ()
    arguments = [server.__name__, f"level={result.level.number}", f"seed={seed}"]
    if runs is not None:
        arguments.append(f"seeds={runs}")
    return (Finding(seed, run.violation, len(run.actions), f"fuzz({', '.join(arguments)})", run),)
