"""Long random runs of each mix of features, with a count of what happened: where nothing happens, nothing is proved.

Each run leaves some of its faults out (swarm testing), has 250 actions, and ends with a cluster of which just enough is
healed, until it leads and commits again. `pytest tests/check/test_mixes.py -rP` shows the counts.
"""

import pytest

from raft_lab import Server, fuzz
from raft_lab.check.fuzz.mixes import MIXES

ACTIONS = 250
RUNS = 100
FEW_RUNS = 25
WITH_RARE_EVENTS = ("leases and changes", "slow disk")
"""In the other mixes, a few runs already contain every event that the mix is about."""


def mixes_and_runs():
    for name in [name for name in MIXES if name not in ("plain", "swarm")]:
        if name in WITH_RARE_EVENTS:
            yield name, RUNS
        else:
            yield name, FEW_RUNS
            yield pytest.param(name, RUNS, marks=pytest.mark.nightly)


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize(("name", "runs"), list(mixes_and_runs()))
def test_no_invariant_breaks_in_any_mix_and_once_healed_the_cluster_goes_on(name, runs):
    report = fuzz(Server, range(runs), ACTIONS, mix=name, progress=False)
    print(name, report)
    assert not report.findings, report
    assert not report.missing, report
    assert report.actions >= runs * ACTIONS
