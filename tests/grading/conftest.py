"""What the tests of grading share."""

import functools
import itertools
import os
from datetime import UTC, datetime

import pytest

from raft_lab.cli import dispatch
from raft_lab.tools.grading import seeds
from raft_lab.tools.grading.assignment.received import held
from raft_lab.tools.grading.own import trial

_FIRST_SEED = 738104562001


@pytest.fixture(scope="module", autouse=True)
def _without_slow_precautions():
    """Spare each command the seconds that it needs to try our solutions, to try mutants, and to wait for the disk."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(seeds, "_random_seed", lambda: _FIRST_SEED)
        patch.setattr(seeds, "_our_solution_passes", lambda *_: True)  # test_secret_seeds.py has the real one
        patch.setattr(trial, "_MAX_MUTANTS", 1)
        patch.setattr(os, "fsync", lambda _: None)
        yield


@pytest.fixture(autouse=True)
def _with_a_new_seed_for_each_draw(monkeypatch):
    """Let each test draw the same series of seeds. With a constant one, no test could notice that a seed is lost."""
    monkeypatch.setattr(seeds, "_random_seed", itertools.count(_FIRST_SEED).__next__)


@pytest.fixture(scope="module", autouse=True)
def _on_a_fixed_day():
    """Grade after the deadlines of all tests. The clock decides what was held in time, and what feedback tells."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(held, "now", lambda: datetime(2028, 1, 1, tzinfo=UTC))
        yield


@pytest.fixture(scope="module", autouse=True)
def _with_one_parser():
    """Let the commands of a file share their parser. To build it can take longer than to run the command."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(dispatch, "build_parser", functools.cache(dispatch.build_parser))
        yield
