"""Invariants that users add in one line: everything that checks runs asks them, too."""

from concurrent.futures import ProcessPoolExecutor

import pytest

from raft_lab import INVARIANTS, Cluster, RaftLabError, Server, explore, fuzz, invariant
from raft_lab.sim.copies import Copy


def at_most_one_term(world):
    return max(state.current_term for state in world.servers.values()) < 2


@pytest.fixture(autouse=True)
def as_before():
    before = list(INVARIANTS)
    yield
    INVARIANTS[:] = before


def test_explore_finds_the_shortest_run_that_breaks_it():
    invariant("One Term", at_most_one_term)
    report = explore(Cluster(3))
    assert report.counterexample.violation.invariant == "One Term"
    assert [action.server for action in report.counterexample.actions] == ["S1", "S1"]
    assert report.found is None
    assert "One Term is broken" in str(report)


def test_a_cluster_stops_at_it_like_at_any_other():
    invariant("One Term", at_most_one_term)
    cluster = Cluster(3)
    cluster.timeout("S1")
    assert cluster.violations == []
    cluster.timeout("S1")
    [(_, violation)] = cluster.violations
    assert violation.invariant == "One Term"


@pytest.mark.parametrize("server", [Server, Copy])
def test_it_is_asked_after_a_step_that_changes_no_server_and_for_a_class_that_promises_nothing(server):
    invariant("All Links Work", lambda world: not world.cuts)

    step = Cluster(3, server=server).cut("S1", "S2")

    assert [violation.invariant for violation in step.violations] == ["All Links Work"]


@pytest.mark.slow
def test_fuzz_asks_it_also_in_other_processes():
    invariant("One Term", at_most_one_term)
    here = fuzz(Server, 4, findings=2, progress=False)
    assert {finding.violation.invariant for finding in here.findings} == {"One Term"}
    assert len(here.counterexample.actions) == 2
    with ProcessPoolExecutor(2) as pool:
        assert fuzz(Server, 4, findings=2, executor=pool, progress=False).findings == here.findings


def test_one_that_holds_changes_nothing():
    before = explore(Cluster(3), states=500, symmetry=False)
    invariant("Terms Are Numbers", lambda world: True)
    after = explore(Cluster(3), states=500, symmetry=False)
    assert (after.states, after.transitions, after.counterexample) == (before.states, before.transitions, None)


def test_it_is_not_asked_about_earlier_steps_even_if_those_are_read_later():
    cluster = Cluster(3)
    cluster.timeout("S1")
    earlier = cluster.timeout("S1")
    invariant("One Term", at_most_one_term)
    later = cluster.timeout("S1")
    INVARIANTS.pop()

    assert earlier.violations == ()
    assert [violation.invariant for violation in later.violations] == ["One Term"]


def test_a_name_can_be_used_again_but_not_one_of_raft():
    invariant("Mine", lambda world: False)
    invariant("Mine", lambda world: True)
    assert explore(Cluster(3), states=50, invariants=["Mine"]).counterexample is None
    with pytest.raises(ValueError, match="Raft itself has an invariant"):
        invariant("Election Safety", lambda world: True)
    with pytest.raises(TypeError, match="needs a name and a function"):
        invariant(lambda world: True, "Mine")


def test_an_error_in_it_names_it():
    invariant("Broken", lambda world: world.nothing)
    with pytest.raises(RaftLabError, match="'Broken' failed: AttributeError"):
        explore(Cluster(3), states=50)


def test_one_that_returns_no_truth_value_is_refused():
    def yields_what_is_wrong(world):
        yield "S1 is wrong"

    for holds in (yields_what_is_wrong, lambda world: "S1 is wrong"):
        invariant("Mine", holds)
        with pytest.raises(RaftLabError, match=r"'Mine' returned .* instead of True or False"):
            explore(Cluster(3))


def test_one_that_fails_says_how_to_remove_it():
    invariant("Broken", lambda world: world.leader)
    with pytest.raises(RaftLabError, match=r"INVARIANTS\.remove\('Broken'\)") as caught:
        Cluster(3).step()
    exec(str(caught.value).rpartition("remove it: ")[2], {})
    assert Cluster(3).step().violations == ()


def test_one_without_an_argument_is_not_added():
    with pytest.raises(TypeError, match="takes one argument"):
        invariant("Mine", lambda: True)
    assert Cluster(3).step().violations == ()


def test_a_list_of_answers_does_not_count_as_true():
    def each_is_leader(world):
        return [state.is_leader for state in world.servers.values()]

    with pytest.raises(RaftLabError, match=r"until returned \[False, False, False\] instead of True or False"):
        explore(Cluster(3), until=each_is_leader)
    invariant("Mine", each_is_leader)
    with pytest.raises(RaftLabError, match=r"Put all\(…\) or any\(…\) around it"):
        Cluster(3).step()


def test_one_that_returns_nothing_is_asked_about_its_return():
    invariant("Mine", lambda world: None)
    assert 'forget "return"' in Cluster(3).step().violations[0].reason


def test_a_search_says_that_it_missed_its_goal():
    assert "None of these runs makes your condition" in str(explore(Cluster(3), until=lambda world: False, depth=2))
