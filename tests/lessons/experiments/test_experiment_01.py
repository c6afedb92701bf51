"""Lesson 01: a narrow range of election timeouts closes the shop for longer than a wide one."""

import pytest

from lessons.cells import experiment

pytestmark = pytest.mark.slow

OTHER_SEEDS = [100, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(200, 1200, 100))]


def test_the_numbers_in_the_text_are_those_of_the_trials() -> None:
    names = experiment("01")
    results = names["results"]
    seconds = results.groupby("longest_ms").closed_ms.mean() / 1000
    worst = results.sort_values("closed_ms").iloc[-1]
    leaders = names["trial"](worst.longest_ms, worst.seed).tables.leaders
    first_term, next_term = leaders[leaders.leader != "nobody"].term

    assert seconds.round(1).to_dict() == {160: 1.3, 200: 0.2, 300: 0.2, 1000: 0.3}
    assert next_term - first_term - 1 == 21


@pytest.mark.parametrize("first_seed", OTHER_SEEDS)
def test_the_narrowest_range_is_slowest_and_the_papers_beats_the_widest(first_seed: int) -> None:
    mean_ms = experiment("01", first_seed)["results"].groupby("longest_ms").closed_ms.mean()

    assert mean_ms.idxmax() == 160
    assert mean_ms[300] < mean_ms[1000]
