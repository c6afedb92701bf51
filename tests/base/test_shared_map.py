"""A large `FrozenMap` shares its items with its other versions, but behaves like a small one."""

import copy
import json
import random

import pandas as pd
import pytest
from IPython.lib.pretty import pretty

from raft_lab.base import values
from raft_lab.base.values import FrozenMap, SharedMap, changed_keys, count_tagged
from raft_lab.sim.saved.values import encode


def parity(_key, value):
    return [value % 2]


@pytest.mark.parametrize("seed", range(5))
def test_every_version_keeps_its_items_however_the_run_branches(seed, monkeypatch):
    monkeypatch.setattr(values, "MAX_COPIED_ITEMS", 3)
    choose = random.Random(seed).choice
    start = dict.fromkeys(range(5), 0)
    versions = [(FrozenMap(start), start)]
    for _ in range(100):
        old, expected = choose([versions[-1], choose(versions[-3:])])
        key, value = choose(range(4)), choose([0, 1, True, None])
        if value is not None:
            versions.append((old.with_item(key, value), expected | {key: value}))
        elif key in expected:
            versions.append((old.without(key), {k: v for k, v in expected.items() if k != key}))

    for version, expected in versions:
        assert (repr(version), len(version)) == (repr(expected), len(expected))
        assert [version.get(key) for key in range(6)] == [expected.get(key) for key in range(6)]
        assert FrozenMap(expected) == version == copy.deepcopy(version)
        assert hash(version) == hash(FrozenMap(expected))
        assert encode(version) == encode(FrozenMap(expected))
        assert count_tagged(version, parity, 1) == count_tagged(expected, parity, 1)
        for other, its_items in versions:
            assert (version != other) == (expected != its_items)
            assert sorted(changed_keys(other, version)) == sorted(changed_keys(its_items, expected))


@pytest.mark.parametrize(
    "use",
    [
        dict,
        str,
        json.dumps,
        lambda items: json.dumps(items, indent=1),
        lambda items: dict(**items),
        lambda items: ({"a": 1} | items, items | {"a": 1}, items | items),
        lambda items: list(reversed(items)),
        lambda items: type(items)(items.items()),
        lambda items: pd.Series(items).to_dict(),
        lambda items: pd.DataFrame([items]).to_dict(),
    ],
)
def test_a_large_map_works_as_a_dict(use):
    expected = {f"k{number}": number for number in range(100)}
    large = FrozenMap(expected).without("k99").with_item("k99", 99)
    assert isinstance(large, SharedMap)
    assert use(large) == use(expected)


def test_a_large_map_prints_in_several_lines_in_ipython():
    large = FrozenMap(dict.fromkeys(range(100))).without(0)
    assert pretty([large]) == pretty([FrozenMap(large)])
