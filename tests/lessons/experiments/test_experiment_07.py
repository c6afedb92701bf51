"""Lesson 07: a shorter lease gives a faster takeover, and is lost in shorter outages."""

import pytest

from lessons.cells import experiment

pytestmark = pytest.mark.slow
FIRST_SEEDS = [100, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(200, 1200, 100))]
FATAL_OUTAGES_BY_LEASE = {6: set(range(3, 13)), 15: set(range(9, 13))}


def fatal_outages(results):
    return {lease: set(rows.outage) for lease, rows in results[results.leader == "gave up"].groupby("lease")}


def test_the_text_has_the_measured_takeovers_and_outages():
    cells = experiment("07")
    results = cells["results"]

    assert results.groupby("lease").takeover_s.mean().round().tolist() == [8, 17, 32]
    assert fatal_outages(results) == FATAL_OUTAGES_BY_LEASE


def test_your_turn_finds_the_shortest_lease_that_survives_every_outage():
    results = experiment("07", change=("[6, 15, 30]", "[18, 20, 22]"))["results"]

    assert fatal_outages(results).keys() == {18}
    assert round(results[results.lease == 20].takeover_s.mean()) == 22


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_a_short_lease_trades_fast_takeovers_for_leaders_that_give_up(first_seed):
    results = experiment("07", first_seed)["results"]

    assert results.groupby("lease").takeover_s.mean().is_monotonic_increasing
    assert (results.takeover_s > results.lease).mean() > 0.75
    assert fatal_outages(results) == FATAL_OUTAGES_BY_LEASE
