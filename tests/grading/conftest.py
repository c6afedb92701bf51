"""What the tests of grading share."""

import itertools

import pytest


@pytest.fixture(autouse=True)
def _same_seeds_in_every_test(monkeypatch):
    """`assign` needs seconds to try our solutions with a new seed, but remembers the seeds that it has tried."""
    monkeypatch.setattr("raft_lab.tools.grading.seeds._random_seed", itertools.count(738104562001).__next__)
