"""A field stores a large `FrozenMap` as changes to its earlier versions, but nobody can tell."""

import copy
import pickle
import random

import pytest

from raft_lab.base import shared_map, values
from raft_lab.base.shared_map import SharedMap, changed_keys, count_tagged
from raft_lab.base.values import FrozenMap
from raft_lab.course.proxies.encoding import pack
from raft_lab.raft import Machine
from raft_lab.sim.saved.values import encode


def parity(_key, value):
    return [value % 2]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(5))
def test_every_version_keeps_its_items_however_the_run_branches(seed, monkeypatch):
    monkeypatch.setattr(values, "MAX_COPIED_ITEMS", 3)
    monkeypatch.setattr(shared_map, "MAX_COPIED_ITEMS", 3)
    choose = random.Random(seed).choice
    start = dict.fromkeys(range(5), 0)
    versions = [(Machine(start), start)]
    for _ in range(100):
        old, expected = choose([versions[-1], choose(versions[-3:])])
        key, value = choose(range(4)), choose([0, 1, True, None])
        if value is not None:
            versions.append((Machine(old.data.with_item(key, value)), expected | {key: value}))
        elif key in expected:
            versions.append((Machine(old.data.without(key)), {k: v for k, v in expected.items() if k != key}))

    for machine, expected in versions:
        version = machine.data
        assert type(version) is FrozenMap
        assert (repr(version), len(version)) == (repr(expected), len(expected))
        assert [version.get(key) for key in range(6)] == [expected.get(key) for key in range(6)]
        assert FrozenMap(expected) == version == copy.deepcopy(version)
        assert hash(version) == hash(FrozenMap(expected))
        assert encode(version) == encode(FrozenMap(expected))
        assert count_tagged(version, parity, 1) == count_tagged(expected, parity, 1)
        for other, its_items in versions:
            assert (machine != other) == (expected != its_items)
            assert sorted(changed_keys(other.data, version)) == sorted(changed_keys(its_items, expected))


@pytest.mark.parametrize("use", [lambda machine: machine, hash, repr, pickle.dumps, copy.deepcopy, encode, pack])
def test_it_does_not_matter_how_a_map_is_stored(use, monkeypatch):
    shared = Machine(Machine({f"k{number}": "1" for number in range(100)}).data.without("k7"))
    monkeypatch.setattr(shared_map, "MAX_COPIED_ITEMS", 1000)
    plain = Machine(dict(shared.data))
    assert (type(shared._stored_data), type(plain._stored_data)) == (SharedMap, FrozenMap)
    assert dict(shared._stored_data) == plain.data
    assert use(shared) == use(plain)
