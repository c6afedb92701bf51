"""Lesson 07: a shorter lease is lost in shorter outages, and gives a faster takeover."""

from functools import cache

import pytest

from lessons.cells import FIRST_SEEDS, changed, experiment, source_of

pytestmark = pytest.mark.slow
FATAL_OUTAGES_BY_LEASE = {6: set(range(3, 13)), 15: set(range(9, 13))}


@cache
def both_tests(*change, first_seed=0):
    """Run both cells, with a change in the first. Return the tables of the outages and of the crashes."""
    names = experiment("07", change=("seed=0", f"seed={first_seed}", *change))
    seeds = f"range({first_seed}, {first_seed + 12})"
    exec(changed(source_of("l7-second-experiment-chart"), "range(12)", seeds), names)
    return names["results"], names["crashes"]


def fatal_outages(results):
    return {lease: set(rows.outage) for lease, rows in results[results.leader == "gave up"].groupby("lease")}


def test_the_text_has_the_measured_takeovers_and_outages():
    outages, crashes = both_tests(first_seed=0)

    assert fatal_outages(outages) == FATAL_OUTAGES_BY_LEASE
    assert crashes.groupby("lease").takeover_s.mean().round().tolist() == [8, 17, 32]


def test_your_turn_finds_the_shortest_lease_that_survives_every_outage():
    outages, crashes = both_tests("[6, 15, 30]", "[18, 20, 22]")

    assert fatal_outages(outages).keys() == {18}
    assert round(crashes[crashes.lease == 20].takeover_s.mean()) == 22


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_a_short_lease_trades_fast_takeovers_for_leaders_that_give_up(first_seed):
    outages, crashes = both_tests(first_seed=first_seed)

    assert fatal_outages(outages) == FATAL_OUTAGES_BY_LEASE
    assert crashes.groupby("lease").takeover_s.mean().is_monotonic_increasing
    assert (crashes.takeover_s > crashes.lease).mean() > 0.75


@pytest.mark.parametrize(
    ("lease", "retry_period", "least_s", "most_s"),
    [(3, 0.5, 2, 5), pytest.param(137, 2, 130, 145, marks=pytest.mark.nightly)],
)
def test_the_takeover_follows_the_readers_own_durations(lease, retry_period, least_s, most_s):
    _, crashes = both_tests("[6, 15, 30]", f"[{lease}]", 'period": 2', f'period": {retry_period}')

    assert crashes.takeover_s.between(least_s, most_s).all()
