"""Lesson 04's experiment: empty voters stop sales as soon as a majority needs one of them."""

from math import inf

import pytest

from lessons.cells import FIRST_SEEDS, experiment, unchanged_experiment

pytestmark = pytest.mark.slow


def stopped_and_others(results):
    """Return Ben's waits with three or more empty voters, and his waits in all other trials."""
    needs_an_empty_voter = (results.plan == "vote at once") & (results.newcomers >= 3)
    assert (results.wait_ms < inf).all()
    return results.wait_ms[needs_an_empty_voter], results.wait_ms[~needs_an_empty_voter]


def test_the_figures_of_the_lesson():
    stopped, others = stopped_and_others(unchanged_experiment("04", 0)["results"])

    assert round(stopped.median(), -1) == 260
    assert others.between(20, 50).all()


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_sales_stop_only_with_three_or_more_empty_voters(first_seed):
    variables = unchanged_experiment("04", first_seed)
    stopped, others = stopped_and_others(variables["results"])

    assert stopped.min() > 3 * others.max()
    assert variables["trial"](3, "vote at once", first_seed).violations == []


def test_your_turn_with_a_crash_stops_sales_even_with_one_empty_voter():
    results = experiment("04", change=("crashed = []", 'crashed = ["S3"]'))["results"]
    medians = results[results.newcomers == 1].groupby("plan").wait_ms.median()

    assert (round(medians["vote at once"], -1), round(medians["learners first"], -1)) == (280, 30)
