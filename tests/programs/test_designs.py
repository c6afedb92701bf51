"""Correct programs pass, however unusual their design is."""

import pytest

from programs.designs import COMBINATIONS, DESIGNS
from raft_lab import Cluster, program
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.levels import attempt

pytestmark = pytest.mark.slow


def test_each_design_is_in_a_combination():
    assert {design for combination in COMBINATIONS for design in combination} == DESIGNS.keys()


def combinations_and_levels():
    """The combinations take turns at the levels. All other pairs are repetitions."""
    for turn, designs in enumerate(COMBINATIONS):
        for level in LEVELS:
            marks = () if level.number % len(COMBINATIONS) == turn else pytest.mark.nightly
            yield pytest.param(designs, level, marks=marks, id=f"{'+'.join(designs)}-{level.number}")


@pytest.mark.sample(2)
@pytest.mark.at_night(2, per="designs")  # test_scenarios.py plays the scenarios of all levels
@pytest.mark.parametrize(("designs", "level"), list(combinations_and_levels()))
def test_a_combination_passes_all_scenarios_and_a_few_runs(go, designs, level):
    done = attempt(program(*go, *designs), level, runs=3, workers=1)
    assert done.passed, done


@pytest.mark.nightly
@pytest.mark.at_night(1, per="design")
@pytest.mark.parametrize("level", LEVELS, ids=str)
@pytest.mark.parametrize("design", DESIGNS)
def test_a_design_passes_every_level(go, design, level):
    done = attempt(program(*go, design), level, runs=10)
    assert done.passed, done


@pytest.mark.parametrize(("design", "term"), [("pre-vote", 0), ("one-entry", 1)])
def test_a_design_is_on_only_if_it_is_named(go, design, term):
    cluster = Cluster(3, server=program(*go, design))
    cluster.timeout("S1")
    assert cluster["S1"].current_term == term
