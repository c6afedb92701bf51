"""Let a program attempt a level: first its scenarios, and then its random runs."""

import sys
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import closing, contextmanager
from dataclasses import replace

from raft_lab.check.fuzz.arguments import check_number
from raft_lab.tools.programs.attempts import Attempt
from raft_lab.tools.programs.level_mixes import LEVELS, Level, levels_for
from raft_lab.tools.programs.processes.input_history import NotRepeatable
from raft_lab.tools.programs.processes.machine import refuse_full_disk
from raft_lab.tools.programs.reporting.cost import cost_of
from raft_lab.tools.programs.scenarios.catalog import scenarios_of, shortened
from raft_lab.tools.programs.scenarios.results import ScenarioResult
from raft_lab.tools.programs.server import Program
from raft_lab.tools.programs.tasks import RunTask, ScenarioTask
from raft_lab.tools.programs.workers import Workers

__all__ = ["LEVELS", "RUNS", "Attempt", "Level", "attempt", "attempts", "supported"]

RUNS = 50  # how many runs a level has
_SKIPPED = "skipped to save time"


def attempt(
    server: type[Program],
    level: Level,
    seed: int = 0,
    runs: int = RUNS,
    *,
    workers: int | None = None,
    progress: bool = True,
) -> Attempt:
    """Play all scenarios of a level. If none goes wrong, make its random runs, until one goes wrong.

    If the program hangs or floods the network in a scenario, the later ones are skipped.

    Args:
        server: the program.
        level: the level to try.
        seed: which set of runs to make.
        runs: how many random runs to make.
        workers: how many processes share the work. None means one for each available core, up to 16. The result is
            the same for any number, because the earliest run that goes wrong counts.
        progress: whether to show a progress bar if stderr is a terminal.

    Raises:
        ValueError: `workers` is not a whole number of at least 1.
        MachineFault: this machine has a fault, so the result would say nothing about the program.
    """
    (result,) = attempts(server, [level], seed, runs, workers=workers, progress=progress)
    return result


def attempts(
    server: type[Program],
    levels: Iterable[Level],
    seed: int = 0,
    runs: int = RUNS,
    *,
    workers: int | None = None,
    progress: bool = True,
) -> Generator[Attempt]:
    """Yield an attempt at each of these levels, and end after the first that fails. The workers start only once.

    Args:
        server: the program.
        levels: the levels to try.
        seed: which set of runs to make.
        runs: how many runs to make at each level.
        workers: how many processes share the work, as in `attempt`.
        progress: whether to show a progress bar if stderr is a terminal.

    Raises:
        ValueError: `workers` is not a whole number of at least 1.
        MachineFault: this machine has a fault, so the result would say nothing about the program.
    """
    if workers is not None:
        check_number("workers", workers, least=1)
    with Workers(server, workers) as team:
        for level in levels:
            result = _attempt(server, level, seed, runs, team, progress)
            if not result.passed:
                refuse_full_disk()
                yield result
                return
            yield result


def _attempt(server: type[Program], level: Level, seed: int, runs: int, team: Workers, progress: bool) -> Attempt:
    if lacking := level.lacking(server.supports):
        return Attempt(level, 0, failure=f'The program does not say "supports": ["{lacking[0]}"] in its `done`.')
    try:
        with _progress_bar(level, len(scenarios_of(level)) + runs, progress) as advance:
            scenarios = _play_scenarios(server, level, team, advance)
            if any(result.counterexample for result in scenarios):
                return _failed_in_scenario(level, scenarios)
            result = replace(_make_runs(server, level, seed, runs, team, advance), scenarios=scenarios)
            return replace(result, cost=cost_of(server, level)) if result.passed else result
    except NotRepeatable as error:
        return Attempt(level, 0, failure=str(error), failure_kind=error.failure_kind)


def _play_scenarios(
    server: type[Program], level: Level, team: Workers, advance: Callable[[], object]
) -> tuple[ScenarioResult, ...]:
    """Play all scenarios, even after one has failed, since each can earn partial credit.

    If the program hangs or floods the network, skip the remaining scenarios, since each could take as long.
    """
    scenarios = scenarios_of(level)
    played = []
    with closing(team.results(map(ScenarioTask, scenarios))) as results:
        for result in results:
            played.append(result)
            advance()
            if result.counterexample and server.is_hang(result.counterexample.violation):
                break
    skipped = [ScenarioResult(scenario.name, not_reached=_SKIPPED) for scenario in scenarios[len(played) :]]
    return (*played, *skipped)


def _failed_in_scenario(level: Level, results: tuple[ScenarioResult, ...]) -> Attempt:
    """Return an attempt that shows a short version of the first scenario that went wrong."""
    whole_run = next(result.counterexample for result in results if result.counterexample)
    short = shortened(whole_run)
    scenarios = [
        replace(result, counterexample=short) if result.counterexample is whole_run else result for result in results
    ]
    return Attempt(level, 0, short, scenarios=tuple(scenarios))


def _make_runs(
    server: type[Program], level: Level, seed: int, runs: int, team: Workers, advance: Callable[[], object]
) -> Attempt:
    """Make the random runs, and shorten the earliest one that goes wrong."""
    with closing(team.results(RunTask(level, seed, number) for number in range(runs))) as results:
        for number, result in enumerate(results):
            if result.counterexample is not None:
                results.close()  # the other workers need not go on in the meantime
                short = RunTask(level, seed, number).shortened(server, result.counterexample)
                return Attempt(level, number + 1, short)
            advance()
    return Attempt(level, runs)


@contextmanager
def _progress_bar(level: Level, total: int, is_wanted: bool) -> Iterator[Callable[[], object]]:
    """Yield a function that moves the bar on by one scenario or run. Only a terminal gets a bar."""
    if not (is_wanted and sys.stderr is not None and sys.stderr.isatty()):
        yield lambda: None
        return
    from tqdm import tqdm

    with tqdm(desc=str(level), total=total, unit="run", leave=False) as bar:
        yield bar.update


def supported(server: type[Program]) -> list[Level]:
    """Return the levels that a program can try."""
    return levels_for(server.supports)
