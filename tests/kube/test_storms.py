"""Random storms: what fencing protects, what breaks without it, and what is safe anyway.

For thousands of storms: python -m benchmarks.electors
"""

import pytest

from kube.storms import Pair, Storm
from repetitions import batches

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seeds", batches(30, size=5, always=2))
def test_with_fencing_no_writes_interleave_and_two_lead_only_where_nothing_promises_otherwise(seeds):
    pairs = {seed: Pair.of(seed) for seed in seeds}

    assert {seed: pair.problems for seed, pair in pairs.items() if pair.problems} == {}


def test_on_the_same_seeds_writes_interleave_without_fencing_and_are_refused_with_it():
    pairs = [Pair.of(seed) for seed in (2, 16, 17, 23)]

    assert all(pair.free.interleaved and pair.fenced.rejected for pair in pairs)
    assert all(pair.fenced.interleaved == 0 for pair in pairs)
    # In the third storm, the late write is sent at the end of a pause, just before the pod stops working.
    assert [bool(pair.free.worked) for pair in pairs] == [True, True, False, True]


def test_a_storm_is_its_seed():
    assert Storm(13).go() == Storm(13).go()
