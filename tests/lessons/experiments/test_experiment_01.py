"""Lesson 01: a narrow range of election timeouts closes the shop for longer than a wide one."""

import pytest

from lessons.cells import changed, experiment, run_alone, source_of

pytestmark = pytest.mark.slow

NARROW, PAPERS, WIDE = "150 to 160 ms", "150 to 300 ms", "150 to 1000 ms"
OTHER_SEEDS = [100, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(200, 1200, 100))]


def mean_seconds(results):
    return (results.groupby("timeout").closed_ms.mean() / 1000).round(1).to_dict()


def test_the_figures_of_the_lesson() -> None:
    assert mean_seconds(experiment("01")["results"]) == {NARROW: 1.1, "150 to 200 ms": 0.2, PAPERS: 0.2, WIDE: 0.3}


def test_your_turn_with_slower_messages() -> None:
    results = experiment("01", change=("(5, 15)", "(30, 40)"))["results"]

    assert mean_seconds(results) == {NARROW: 2.0, "150 to 200 ms": 0.7, PAPERS: 0.3, WIDE: 0.3}
    assert (results[results.timeout == NARROW].closed_ms > 2000).all()


def test_the_readers_own_logs_can_make_the_longest_log_win() -> None:
    source = source_of("l1-own-logs")
    assert "S1" not in run_alone(source).winners
    assert "S1" in run_alone(changed(source, "1 1 1 1 /", "1 1 1 3 /")).winners


@pytest.mark.parametrize("first_seed", OTHER_SEEDS)
def test_the_narrowest_range_is_slowest_and_the_papers_beats_the_widest(first_seed: int) -> None:
    mean_ms = experiment("01", first_seed)["results"].groupby("timeout").closed_ms.mean()

    assert mean_ms.idxmax() == NARROW
    assert mean_ms[PAPERS] < mean_ms[WIDE]
