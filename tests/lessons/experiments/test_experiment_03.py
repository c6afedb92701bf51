"""Lesson 03: frequent snapshots shorten a restart, and write the whole table again and again."""

import pytest

from lessons.cells import experiment

pytestmark = pytest.mark.slow


def means(results, column):
    return results.groupby("limit", sort=False)[column].mean().tolist()


def test_a_quarter_of_the_limit_writes_four_times_as_much_and_replays_a_quarter():
    results = experiment("03")["results"]

    assert means(results, "written") == pytest.approx([6800, 1700, 430], rel=0.01)
    assert means(results, "replayed") == pytest.approx([1.3, 6.9, 27.7])
    assert (results.replayed == (results.sales + 1) % results.limit.astype(int)).all()  # entry 1 is the no-op


def test_your_turn_with_a_limit_that_grows_with_the_table():
    results = experiment("03", change=(">= limit", ">= max(limit, seats_in_snapshot)"))["results"]

    assert max(means(results, "written")) < 400
    assert all(40 < replayed < 100 for replayed in means(results, "replayed"))
