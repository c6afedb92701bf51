"""Lesson 01: a narrow range of election timeouts closes the shop for longer than a wide one."""

from math import inf

import pytest

from lessons.cells import FIRST_SEEDS, experiment, unchanged_experiment

pytestmark = pytest.mark.slow

NARROW, PAPERS, WIDE = "150 to 160 ms", "150 to 300 ms", "150 to 1000 ms"


def median_seconds(results):
    return (results.groupby("timeout").takeover_ms.median() / 1000).round(1).to_dict()


def test_the_figures_of_the_lesson() -> None:
    results = unchanged_experiment("01", 0)["results"]

    assert median_seconds(results) == {NARROW: 0.8, "150 to 200 ms": 0.2, PAPERS: 0.2, WIDE: 0.4}
    assert results[results.takeover_ms == inf].timeout.tolist() == [NARROW] * 4


def test_your_turn_with_slower_messages() -> None:
    results = experiment("01", change=("(5, 15)", "(30, 40)"))["results"]

    assert median_seconds(results) == {NARROW: inf, "150 to 200 ms": 0.8, PAPERS: 0.3, WIDE: 0.5}
    assert (results[results.timeout == NARROW].takeover_ms == inf).all()


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_the_narrowest_range_is_slowest_and_the_papers_beats_the_widest(first_seed: int) -> None:
    median_ms = unchanged_experiment("01", first_seed)["results"].groupby("timeout").takeover_ms.median()

    assert median_ms.idxmax() == NARROW
    assert median_ms[PAPERS] < median_ms[WIDE]
