"""Each "Never" of `can_two_work` survives random runs of the lab's pods, and the pods repeat each "Yes"."""

from __future__ import annotations

import os
from collections import Counter

import pytest

from kube.random_elections import FAULTS, find_overlap, random_question
from raft_lab.kube import Electors, can_two_work
from raft_lab.kube.pods.timeline import CUT, PAUSED

pytestmark = pytest.mark.slow

SETTINGS = int(os.environ.get("RAFT_LAB_RUNS", "100"))
DURATIONS = ("lease_duration", "renew_deadline", "retry_period")


def check(seed: int, runs: int) -> str:
    """Check the answer to one random question. Return its first word, and whether a random run overlaps."""
    question = random_question(seed)
    answer = can_two_work(**question)
    overlapping_seed = find_overlap(question, runs)
    if answer.possible is False:
        assert overlapping_seed is None, f"seed {seed}: {question}"
    if answer.possible:
        expect_a_fair_overlap(Electors.from_share(answer.electors.share()), question)
    verdict = answer.text.partition(".")[0]
    return verdict if overlapping_seed is None else f"{verdict}, found at random"


def expect_a_fair_overlap(electors: Electors, question: dict) -> None:
    """Check that two pods overlap, with the settings of the question and no more faults than it allows."""
    assert electors.overlaps(), question
    assert all(getattr(electors.settings, name) == question[name] for name in question.keys() - FAULTS)
    assert len(electors.timeline.intervals(CUT)) <= question["cuts"]
    assert len(electors.timeline.intervals(PAUSED)) <= question["pauses"]
    assert sum(pod.clock.speed != 1 for pod in electors.pods.values()) <= question["slow_clocks"]
    assert sum(version.record is None for version in electors.leases) <= question["deleted_leases"]


@pytest.mark.parametrize("seed", range(6))
def test_a_few_random_settings(seed: int) -> None:
    check(seed, runs=4)


@pytest.mark.nightly
def test_many_random_settings() -> None:
    """The random runs must be able to refute a "Never", so they must also find most overlaps."""
    counts = Counter(check(seed, runs=30) for seed in range(SETTINGS))
    print(counts)
    assert counts["Yes, found at random"] > counts["Yes"]
    assert counts["Never"] > 0.3 * SETTINGS
    assert counts["Unknown"] + counts["Unknown, found at random"] < 0.1 * SETTINGS


@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("durations", "options"),
    [
        ((15, 10, 2), {"release_on_cancel": True}),
        ((15, 10, 2), {"request_timeout": 0}),
        ((2.9, 2.6, 0.2), {}),
        ((2, 1.8, 0.1), {}),
    ],
)
def test_random_runs_find_the_overlaps_of_the_real_client_go(durations: tuple[float, ...], options: dict) -> None:
    """In each case, retry period plus renew deadline is less than the lease, and yet one cut is enough."""
    question = dict(zip(DURATIONS, durations, strict=True), cuts=1, **options)
    assert find_overlap(question, runs=30) is not None
    assert can_two_work(**question).possible
