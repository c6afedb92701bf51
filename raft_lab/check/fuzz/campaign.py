"""Make one random run after another, here or in an executor, and show how far they are."""

from collections.abc import Generator, Iterator, Sequence
from concurrent.futures import BrokenExecutor, Executor
from contextlib import closing, contextmanager
from dataclasses import replace
from functools import partial
from pickle import PicklingError
from typing import Any

from raft_lab.base.browser import on_a_page
from raft_lab.base.cell_progress import hide_progress
from raft_lab.base.errors import RaftLabError
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.playing import play
from raft_lab.check.fuzz.report import FuzzReport, make_report
from raft_lab.check.fuzz.run_result import RunResult

TASK = 10  # how many runs to hand to one worker at a time
AHEAD = 10_000  # how many runs to hand to an executor at once, since someone may ask for billions and interrupt them


def random_runs(
    plan: Plan, seeds: Sequence[int], max_findings: int, executor: Executor | None = None, progress: bool = False
) -> FuzzReport:
    """Make the runs until all are done, enough have gone wrong, or the user interrupts them."""
    results: list[RunResult] = []
    wrong: list[RunResult] = []
    interrupted = False
    with progress_bar(len(seeds), progress) as bar, closing(play_all(plan, seeds, executor)) as playing:
        try:
            for result in playing:
                results.append(result)
                bar.update()
                if result.found is not None:
                    wrong.append(result)
                    bar.set_postfix_str(f"{len(wrong)} went wrong")
                if len(wrong) == max_findings:
                    break
        except KeyboardInterrupt:
            interrupted = True
    return final_report(plan, results, wrong, interrupted, stopped=len(results) < len(seeds))


def final_report(
    plan: Plan, results: Sequence[RunResult], wrong: Sequence[RunResult], interrupted: bool, stopped: bool
) -> FuzzReport:
    """Return the report on these runs, also if the user interrupts while its findings are made small."""
    try:
        return replace(make_report(plan, results, wrong, interrupted), stopped=stopped and not interrupted)
    except KeyboardInterrupt:  # that can take longer than the runs
        return make_report(plan, results, wrong, interrupted=True)


@contextmanager
def progress_bar(runs: int, is_shown: bool) -> Iterator[Any]:
    """Yield a bar that counts runs, and that disappears afterwards."""
    from tqdm.auto import tqdm

    tqdm.monitor_interval = 0  # it would need a thread, which a browser tab does not have
    is_shown = is_shown and not on_a_page()  # a page cannot redraw a line
    if is_shown:
        hide_progress()
    with tqdm(total=runs, unit="run", disable=not is_shown, leave=False) as bar:
        yield bar
        bar.total = bar.n  # a notebook would keep an unfinished bar, and paint it red


def play_all(plan: Plan, seeds: Sequence[int], executor: Executor | None) -> Generator[RunResult]:
    """Yield the results in the order of the seeds, whichever worker finishes first."""
    if executor is None:
        yield from (play(plan, seed) for seed in seeds)
        return
    try:
        for first in range(0, len(seeds), AHEAD):
            yield from executor.map(partial(play, plan), seeds[first : first + AHEAD], chunksize=TASK)
    except (PicklingError, AttributeError, BrokenExecutor) as error:
        raise RaftLabError(
            f"the executor's workers cannot run {plan.server.__name__} ({error}): define it in a module that they can "
            "import, not in a cell or a function, or do without an executor"
        ) from error
