"""What the tests of grading share."""

import os
from functools import cache

import pytest

from raft_lab.tools.grading import seeds
from raft_lab.tools.grading.own import trial
from raft_lab.tools.grading.quiz import handing_out

the_same_maker = cache(handing_out.PuzzleMaker)  # it finds its later puzzles sooner


@pytest.fixture(scope="module", autouse=True)
def _without_slow_precautions():
    """Spare each command the seconds that it needs to try our solutions, to try mutants, and to wait for the disk."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(seeds, "_random_seed", lambda: 738104562001)
        patch.setattr(seeds, "_our_solution_passes", lambda *_: True)  # test_secret_seeds.py has the real one
        patch.setattr(trial, "_MAX_MUTANTS", 1)
        patch.setattr(os, "fsync", lambda _: None)
        patch.setattr(handing_out, "PuzzleMaker", the_same_maker)
        yield
