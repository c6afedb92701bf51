"""Lesson 06: retries grow much faster than the number of buyers."""

import pytest

from lessons.cells import FIRST_SEEDS, experiment, unchanged_experiment
from raft_lab import Cluster
from raft_lab.kv import KV, KVServer

pytestmark = pytest.mark.slow


def test_the_text_has_the_measured_retries():
    cells = unchanged_experiment("06", 0)
    retries = cells["results"].groupby("buyers").retries

    assert retries.mean().round()[[4, 16]].tolist() == [6, 86]

    cluster = Cluster(3, server=KVServer)
    cells["Cluster"] = lambda *arguments, **options: cluster  # so that we can look at the seats after a trial
    cells["trial"](4, seed=0)
    seats = KV(cluster).get("A", prefix=True).kvs
    assert sorted(seat.value for seat in seats) == [b"fan0", b"fan1", b"fan2", b"fan3"]


@pytest.mark.parametrize("first_seed", FIRST_SEEDS)
def test_four_times_the_buyers_need_about_ten_times_the_retries_or_more(first_seed):
    results = unchanged_experiment("06", first_seed)["results"]
    means = results.groupby("buyers").retries.mean()

    assert means[16] > max(50, 9 * means[4])
    assert (results.retries <= results.buyers * (results.buyers - 1) / 2).all()


def test_your_turn_with_four_rows():
    results = experiment("06", change=('hall = "A"', 'hall = "ABCD"'))["results"]

    assert round(results[results.buyers == 16].retries.mean()) == 24
