"""Lesson 07: a shorter lease gives a faster takeover, and is lost in shorter outages."""

import pytest

from lessons.cells import experiment
from raft_lab.kube import scenarios

pytestmark = pytest.mark.slow
FIRST_SEEDS = [100, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(200, 1200, 100))]
FATAL_OUTAGES_BY_LEASE = {6: set(range(3, 13)), 15: set(range(9, 13))}


def fatal_outages(results):
    return {lease: set(rows.outage) for lease, rows in results[results.gave_up].groupby("lease")}


def test_the_text_has_the_measured_takeovers_and_outages():
    cells = experiment("07")
    results = cells["results"]

    assert results.groupby("lease").takeover_s.mean().round().tolist() == [8, 17, 32]
    assert fatal_outages(results) == FATAL_OUTAGES_BY_LEASE
    for lease, keeps_working in ((30, False), (31, True)):  # the slider's question
        work = cells["trial"](lease, outage=20, seed=0).timeline.intervals("works")[1]
        assert (work.end_s is None) == keeps_working


def test_requests_that_hang_for_six_seconds_can_stop_a_leader_with_the_usual_lease():
    electors = scenarios.three_pods(servers=1, work_every=0)
    electors.delete(electors.leader)
    electors.run_until(lambda: electors.leader is not None)
    electors.run(1.5)

    electors.fail_api(6, "hangs")
    electors.run(12)

    assert electors.timeline.intervals("works")[1].end_s is not None


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_a_short_lease_trades_fast_takeovers_for_leaders_that_give_up(first_seed):
    results = experiment("07", first_seed)["results"]

    assert results.groupby("lease").takeover_s.mean().is_monotonic_increasing
    assert (results.takeover_s > results.lease).mean() > 0.75
    assert fatal_outages(results) == FATAL_OUTAGES_BY_LEASE
