"""The checker finds mistakes that students and products have made."""

import inspect

import pytest

from bugs.catalogue import CATALOGUE
from check import broken
from check.broken import BY_WALKING
from raft_lab import INVARIANTS, HandlerError, Server
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.sim.invariants.of_own_programs import PROGRAM_INVARIANTS
from raft_lab.sim.violations import broken_by
from repetitions import batches


def walked(engine: type[Server], wanted: str, walks: int = 120, actions: int = 200) -> str | None:
    """Return the first reason that random runs give for breaking `wanted`."""
    for seed in range(walks):
        walk = RandomRun(f"broken {seed}", server=engine)
        try:
            for before, action, done in walk.steps(actions):
                found = broken_by(before, action, done)
                if reasons := [v.reason for v in found if v.invariant == wanted]:
                    return reasons[0]
                if found:
                    break
        except HandlerError:
            continue
    return None


@pytest.mark.sample(13)
@pytest.mark.slow
@pytest.mark.parametrize(("engine", "invariant"), BY_WALKING, ids=[f"{e.__name__}-{i}" for e, i in BY_WALKING])
def test_random_walks_find_the_mistake(engine, invariant):
    reason = walked(engine, invariant)
    assert reason
    assert reason[-1] == "."
    assert "None" not in reason


def test_every_mistake_is_in_a_table():
    engines = {
        e
        for _, e in inspect.getmembers(broken, inspect.isclass)
        if issubclass(e, Server) and e.__module__ == "check.broken"
    }
    assert engines - {row[0] for row in BY_WALKING} == {broken.RefusesInTheOldTerm}


def test_every_invariant_is_broken_by_some_mistake():
    by_hand = {"Lease", "Configuration in Use"}  # in test_invariants.py
    by_hand |= {"Only Voters Lead", "Configuration Rolls Back"}  # in test_member_invariants.py
    by_search = {bug.breaks for bug in CATALOGUE if bug.layer == "explore"}
    assert {i.name for i in (*INVARIANTS, *PROGRAM_INVARIANTS)} == {row[1] for row in BY_WALKING} | by_search | by_hand


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize("engine", [broken.BareHeartbeats, broken.FromTheBeginning, broken.RefusesInTheOldTerm])
@pytest.mark.parametrize("seeds", batches(100, size=20))
def test_another_way_of_doing_raft_is_no_mistake(engine, seeds):
    for seed in seeds:
        walk = RandomRun(f"harmless {seed}", server=engine)
        for before, action, done in walk.steps(200):
            assert not broken_by(before, action, done)
