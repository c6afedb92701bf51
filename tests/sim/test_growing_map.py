"""A run's memory grows in proportion to its length, although every step remembers all earlier votes."""

import copy
import gc
import tracemalloc

import pytest
from hypothesis import given, settings, strategies as st

from raft_lab import Cluster
from raft_lab.base.values import FrozenMap
from raft_lab.sim.growing_map import SMALL, GrowingMap, with_new_item
from raft_lab.sim.saved.values import encode


def endless_elections(terms):
    cluster = Cluster(2)
    cluster.checks_invariants = False
    for _ in range(terms):
        cluster.timeout("S1")
        cluster.drop("S1", "S2")
    return cluster


def endless_leaders(terms):
    cluster = Cluster(1)
    cluster.checks_invariants = False
    for _ in range(terms):
        cluster.timeout("S1")
        cluster.crash("S1")
        cluster.restart("S1")
    return cluster


def endless_reads(count):
    cluster = Cluster(1)
    cluster.checks_invariants = False
    cluster.timeout("S1")
    for number in range(count):
        cluster.read(name=f"read{number}")
    return cluster


def bytes_of(make, count):
    gc.collect()
    tracemalloc.start()
    try:
        cluster = make(count)
        gc.collect()
        assert len(cluster.tape) > count
        return tracemalloc.get_traced_memory()[0]
    finally:
        tracemalloc.stop()


@pytest.mark.slow
@pytest.mark.parametrize("make", [endless_elections, endless_leaders, endless_reads])
def test_ten_times_the_run_takes_about_ten_times_the_memory(make):
    make(5)  # fills caches
    assert bytes_of(make, 600) < 12 * bytes_of(make, 60)


@settings(derandomize=True, max_examples=60, deadline=None)
@given(st.lists(st.tuples(st.integers(0, 3), st.integers(0, 12), st.integers(0, 1)), max_size=40))
def test_every_version_keeps_its_items_however_the_run_branches(additions):
    start = {-number - 1: 0 for number in range(SMALL - 2)}
    versions = [(FrozenMap(start), start)]
    for steps_back, key, value in additions:
        old, expected = versions[max(0, len(versions) - 1 - steps_back)]
        if key not in expected:
            versions.append((with_new_item(old, key, value), expected | {key: value}))

    for version, expected in versions:
        assert list(version.items()) == list(expected.items())
        assert [version.get(key) for key in range(13)] == [expected.get(key) for key in range(13)]
        assert version == FrozenMap(expected) == copy.deepcopy(version)
        assert hash(version) == hash(FrozenMap(expected))
        assert encode(version) == encode(FrozenMap(expected))


def test_a_run_that_begins_after_many_elections_can_be_saved(tmp_path):
    late = endless_elections(2 * SMALL)
    cluster = Cluster.resume(late.world, late.schedule)
    cluster.run_until(leader=True)
    assert isinstance(cluster.world.ghosts.votes, GrowingMap)

    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json")

    assert (loaded.world, loaded.differs) == (cluster.world, "")
