"""Lesson 05's experiment: local reads can be stale without a fault, and safe reads can go unanswered."""

import pytest

from lessons.cells import FIRST_SEEDS, experiment, unchanged_experiment

pytestmark = pytest.mark.slow

OUTCOMES = {
    ("healthy", "local at S2"): {"fresh", "stale"},
    ("healthy", "local at S1"): {"fresh"},
    ("healthy", "lease at S1"): {"fresh"},
    ("healthy", "read-index at S1"): {"fresh"},
    ("split", "local at S2"): {"stale"},
    ("split", "local at S1"): {"stale"},
    ("split", "lease at S1"): {"no answer"},
    ("split", "read-index at S1"): {"no answer"},
}


@pytest.fixture(scope="module")
def lesson():
    """The variables of the experiment, with the lesson's own seeds."""
    return unchanged_experiment("05", 0)


def outcomes(results):
    """Return the outcomes that occurred, for each network and kind of read."""
    return {setting: set(reads.outcome) for setting, reads in results.groupby(["network", "read"])}


def test_the_text_has_the_measured_numbers(lesson):
    healthy = lesson["results"].query("network == 'healthy'")
    is_read_index = healthy.read == "read-index at S1"

    assert outcomes(lesson["results"]) == OUTCOMES
    assert ((healthy.outcome == "stale").sum(), healthy.seed.nunique()) == (10, 20)
    assert round(healthy.wait_ms[is_read_index].mean(), -1) == 20
    assert (healthy.wait_ms[~is_read_index] == 0).all()
    assert lesson["table"].round(-1).to_numpy().tolist() == [[0, 0, 0, 20]]


@pytest.mark.parametrize(("speed", "stale_reads"), [(0.8, 0), (0.5, 6)])
def test_only_the_slower_clock_of_your_turn_shows_stale_lease_reads(speed, stale_reads):
    results = experiment("05", change=("speed = 1.0", f"speed = {speed}"))["results"]

    assert len(results.query("read == 'lease at S1' and outcome == 'stale'")) == stale_reads


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_each_kind_of_read_has_the_same_outcomes_with_any_seeds(first_seed):
    results = unchanged_experiment("05", first_seed)["results"]

    assert (results.after_ms > 0).all()
    assert outcomes(results) == OUTCOMES
