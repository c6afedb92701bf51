"""What lesson 03 says about its experiment is true."""

import pytest

from lessons.cells import experiment

SEEDS = [0, 100, *(pytest.param(seed, marks=pytest.mark.nightly) for seed in range(200, 1200, 100))]


@pytest.mark.slow
@pytest.mark.parametrize("first_seed", SEEDS)
def test_s3_needs_the_snapshot_exactly_if_the_leader_compacts_during_the_outage(first_seed):
    lesson = experiment("03", first_seed)
    results = lesson["results"]
    unlucky = results[results.needed == "snapshot"]

    assert unlucky.groupby("limit").size().to_dict() == {2: 16, 7: 6, 15: 3}
    for row in results.itertuples():
        missed = range(row.sold + 2, row.sold + 5)  # entry 1 is the no-op
        has_compacted = any(index % (row.limit + 1) == 0 for index in missed)
        assert (row.needed == "snapshot") == has_compacted, row

    cluster = lesson["trial"](limit=15, sold=14, seed=first_seed + 13)
    assert len(cluster["S3"].log.snapshot.machine.data) == 15
    cluster.back()
    assert cluster["S3"].log.snapshot.last_included_index == 0
