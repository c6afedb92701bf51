"""Long random runs of each mix of features, with a count of what happened: where nothing happens, nothing is proved.

Each run leaves some of its faults out (swarm testing), has 250 actions, and ends with a cluster of which just enough is
healed, until it leads and commits again. `pytest tests/check/test_mixes.py -rP` shows the counts.
"""

import pytest

from raft_lab import Server, fuzz
from raft_lab.check.fuzz.mixes import MIXES

pytestmark = pytest.mark.slow

ACTIONS = 250
RUNS = 100
FEW_RUNS = 25
IN_CI = ("members", "clients", "everything")
"""Lessons 04 and 05 teach the first two. `test_random_runs.py` has the plain Raft of the earlier lessons."""


def mixes_and_runs():
    for name in [name for name in MIXES if name not in ("plain", "swarm")]:
        if name in IN_CI:
            yield name, FEW_RUNS
        yield pytest.param(name, RUNS, marks=pytest.mark.nightly)


@pytest.mark.parametrize(("name", "runs"), list(mixes_and_runs()))
def test_no_invariant_breaks_in_any_mix_and_once_healed_the_cluster_goes_on(name, runs):
    report = fuzz(Server, range(runs), ACTIONS, mix=name, progress=False)
    print(name, report)
    assert not report.findings, report
    assert not report.missing, report
    assert report.actions >= runs * ACTIONS
