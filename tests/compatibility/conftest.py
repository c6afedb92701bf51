"""What the tests of earlier releases share."""

import os

import pytest

from raft_lab.tools.grading import seeds
from raft_lab.tools.grading.own import trial


@pytest.fixture(scope="module", autouse=True)
def _without_slow_precautions():
    """Spare each command the time to try today's solutions, to try mutants, and to wait for the disk."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(seeds, "_our_solution_passes", lambda *_: True)
        patch.setattr(trial, "_MAX_MUTANTS", 1)
        patch.setattr(os, "fsync", lambda _: None)
        yield
