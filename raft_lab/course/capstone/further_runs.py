"""More runs for a finished page with fields of its own. What it notes there may do harm only several terms later."""

from functools import partial
from typing import Self

from raft_lab.check.directed_runs.directed import DIRECTED_RUNS
from raft_lab.check.directed_runs.directed_run import CRASH, S1, S2, S3, S4, S5, DirectedRun
from raft_lab.check.directed_runs.trial import Trial
from raft_lab.check.directed_runs.wandering import short_reigns

_SEEDS = range(2, 26)  # every page plays the lower ones


def further_runs() -> list[DirectedRun]:
    """Return random runs with many leaders, and the usual directed runs with another past."""
    with_many_leaders = [
        DirectedRun(partial(short_reigns, seed), 3, entries_per_message=1 + seed % 3) for seed in _SEEDS
    ]
    slower = [
        directed_run._replace(play=partial(_with_second_attempts, directed_run)) for directed_run in DIRECTED_RUNS
    ]
    directed_runs = [*with_many_leaders, *slower, DirectedRun(_figure_8_with_an_heir, 5, entries_per_message=1)]
    return [directed_run._replace(first_stage=CRASH) for directed_run in directed_runs]


def _figure_8_with_an_heir(run: Trial) -> None:
    """Let S2 copy the old entries in place of S1. It has only followed so far, so its fields have another past."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1)).sell(S1, S2, count=2).elect(S5, S3, S4).order(S5)
    for heir in (run.fork(), run.fork().reboot(S2), run.timeout(S2, S2)):
        heir.elect(S2, S3, S4).sell(S2, S3, S4)


def _with_second_attempts(directed_run: DirectedRun, run: Trial) -> None:
    directed_run.play(_SecondAttempts(run))


class _SecondAttempts(Trial):
    """Takes over a new run, in which nobody hears of a candidate's first election."""

    def __init__(self, run: Trial) -> None:
        vars(self).update(vars(run))

    def elect(self, candidate: str, *voters: str) -> Self:
        self.depose(candidate).timeout(candidate)
        return super().elect(candidate, *voters)

    def probe(self, *names: str) -> Self:
        return self  # the usual run has tried those side steps, and they take most of its time
