"""`fuzz` lets Raft take the steps that need nothing of the user's class. That must never change a run or an answer."""

from dataclasses import replace
from unittest import mock

import pytest

from check.changes import CHANGES, changed
from raft_lab import INVARIANTS, Cluster, HandlerError, Paxos, Server, Shop, as_server, fuzz, with_rules, without
from raft_lab.check.compare import differences
from raft_lab.check.compare.baseline import Baseline
from raft_lab.check.directed_runs import beyond, directed, restarts, troubles
from raft_lab.check.fuzz import pace, report, what_if
from raft_lab.one_page import Raft
from raft_lab.raft.election import Election
from raft_lab.raft.state import ElectionTimeout, HeartbeatTimeout, Receive
from raft_lab.sim.switches.names import switches
from raft_lab.sim.switches.switching import switched

# --- Single steps ------------------------------------------------------------------------------------------------


def vote_request_and_voter(server):
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    return cluster["S2"], Receive(cluster.messages[0])


def test_a_step_that_needs_nothing_of_the_class_does_not_run_it():
    calls = []

    class Talkative(Server):
        def may_vote_for(self, candidate):
            calls.append(candidate)
            return super().may_vote_for(candidate)

    baseline = Baseline.of(Talkative)
    voter, request = vote_request_and_voter(Talkative)

    assert baseline.take(voter, ElectionTimeout(), 0, False) == (Server.step(voter, ElectionTimeout()), True)
    assert calls == []
    assert baseline.take(voter, request, 0, False) == (Server.step(voter, request), True)
    assert calls == ["S1"]


class Stubborn(Server):
    def may_vote_for(self, candidate):
        return False


class StubbornMixin:
    def may_vote_for(self, candidate):
        return False


class MixedIn(StubbornMixin, Server):
    pass


class BetweenOurLayers(Election):
    def observe_term(self, m):
        """Only the engine's `super()` leads here."""


class Hidden(Server, BetweenOurLayers):
    pass


@pytest.mark.parametrize("server", [Stubborn, MixedIn, Hidden, with_rules(Stubborn, "pre-vote")])
def test_another_step_is_noticed_however_the_class_gets_its_code(server):
    voter, request = vote_request_and_voter(Server)

    assert Baseline.of(server).take(voter, request, 0, False) == (server.step(voter, request), False)


def test_a_method_that_was_added_after_an_earlier_question_is_noticed():
    class Edited(Server):
        pass

    voter, request = vote_request_and_voter(Edited)
    assert Baseline.of(Edited).take(voter, request, 0, False)[1]

    Edited.may_vote_for = Stubborn.may_vote_for

    assert not Baseline.of(Edited).take(voter, request, 0, False)[1]


def test_a_timeout_that_raft_would_not_allow_is_no_step_of_raft():
    class Eager(Server):
        def may_campaign(self):
            return True

    stranger = replace(Cluster(3)["S1"], id="S4")

    assert not Baseline.of(Eager).take(stranger, ElectionTimeout(), 0, False)[1]


def test_nonsense_that_raft_makes_of_a_wrong_state_gets_the_guards_error():
    cluster = Cluster(3)
    cluster.run_until(leader=True)
    leader = cluster[cluster.leader]
    wrong = replace(leader, commit_index=0.5)

    with pytest.raises(HandlerError, match=r"Stubborn set self\.commit_index to 0\.5"):
        Baseline.of(Stubborn).take(wrong, HeartbeatTimeout(), 0, has_departed=True)


class Forgetful(Server):
    @classmethod
    def crashed(cls, state):
        return replace(super().crashed(state), voted_for=None)


class Sneaky(Server):
    def __setattr__(self, name, value):
        super().__setattr__(name, None if name == "voted_for" else value)


class Boastful(Server):
    promises = frozenset({"Same Commands"})


@pytest.mark.parametrize("server", [Forgetful, Sneaky, Boastful, Shop, Paxos, as_server(Raft)])
def test_a_class_has_no_baseline_if_it_can_differ_unnoticed(server):
    assert Baseline.of(server) is None


def test_no_class_has_a_baseline_while_there_are_other_invariants():
    last = INVARIANTS.pop()
    try:
        assert Baseline.of(Stubborn) is None
    finally:
        INVARIANTS.append(last)


# --- Whole searches ----------------------------------------------------------------------------------------------


@pytest.fixture
def search(monkeypatch):
    """Return a function that returns a report, and the result of each run. Shortening uses no baseline."""
    monkeypatch.setattr(report, "make_small", lambda _plan, run, _severity: run)
    results = []
    note = what_if._Search.note
    monkeypatch.setattr(what_if._Search, "note", lambda self, result: (results.append(result), note(self, result)))

    def results_of(server, **arguments):
        results.clear()
        differences._with_and_without_rules.cache_clear()
        pace._average_ms.cache_clear()
        return fuzz(server, progress=False, **arguments), list(results)

    return results_of


def assert_same_search(search, server, **arguments):
    quick_report, quick_runs = search(server, **arguments)
    with mock.patch.object(Baseline, "of", return_value=None):  # every class takes all its steps itself
        full_report, full_runs = search(server, **arguments)

    assert quick_runs
    for quick, full in zip(quick_runs, full_runs, strict=True):
        assert quick == full, f"seed {full.seed}"
    assert quick_report == full_report


def struck(name):
    rule = next(switch.rule for switch in switches() if switch.title == name)
    return switched(Server, off=[rule.name])


SUBCLASSES = [name for name, change in CHANGES.items() if "code" in change]  # a page has no baseline
CLAUSES = [switch.title for switch in switches() if not switch.rule.optional]
SOME_DIRECTED_RUNS = (
    directed.rivals,
    directed.stray_tail,
    beyond.new_reader,
    beyond.hasty_changes,
    troubles.leader_down,
)


@pytest.mark.slow
@pytest.mark.parametrize("name", SUBCLASSES[::80])
def test_some_runs_of_a_change_are_the_same_without_a_baseline(name, search, only_directed_runs):
    only_directed_runs(*SOME_DIRECTED_RUNS)
    assert_same_search(search, changed(name), seeds=2, actions=200)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["election restriction", "no-op"])
def test_some_runs_without_a_rule_are_the_same_without_a_baseline(name, search, only_directed_runs):
    only_directed_runs(*SOME_DIRECTED_RUNS, restarts.takeover)
    assert_same_search(search, without(Server, name), seeds=2, actions=200)


@pytest.mark.slow
def test_a_step_that_differs_only_in_a_fork_of_a_directed_run_is_checked(search):
    assert_same_search(search, changed("a restart loses the last entry of the log"))


@pytest.mark.at_night(3)
@pytest.mark.nightly
@pytest.mark.parametrize("name", SUBCLASSES)
def test_all_runs_of_a_change_are_the_same_without_a_baseline(name, search):
    assert_same_search(search, changed(name))


@pytest.mark.at_night(4)
@pytest.mark.nightly
@pytest.mark.parametrize("name", CLAUSES)
def test_all_runs_without_a_clause_are_the_same_without_a_baseline(name, search):
    assert_same_search(search, struck(name))
