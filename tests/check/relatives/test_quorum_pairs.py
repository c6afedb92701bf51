"""The search for a lost command knows no formula, and agrees with the theory for every pair of quorum sizes."""

import numpy as np
import pytest

from bugs.paxos import IgnoresTheVotes
from raft_lab import Cluster, Paxos, PaxosShop, Server, Shop, with_rules
from raft_lab.check.quorum_pairs import search_pair, search_pairs
from raft_lab.raft.relatives.paxos import OwnTerms

pytestmark = pytest.mark.slow

SIZES = [3, pytest.param(4, marks=pytest.mark.nightly), pytest.param(5, marks=pytest.mark.nightly)]


def pairs_without_a_loss(server, size):
    return {pair for pair, result in search_pairs(server, size).items() if result.counterexample is None}


def overlapping_pairs(size):
    quorums = range(1, size + 1)
    return {(elect, commit) for elect in quorums for commit in quorums if elect + commit > size}


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("server", [Server, Shop])
def test_in_raft_an_election_must_overlap_every_commit_and_every_other_election(server, size):
    safe = {(elect, commit) for elect, commit in overlapping_pairs(size) if 2 * elect > size}
    assert pairs_without_a_loss(server, size) == safe


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("server", [Paxos, PaxosShop, OwnTerms])
def test_if_servers_own_their_terms_an_election_must_only_overlap_every_commit(server, size):
    assert pairs_without_a_loss(server, size) == overlapping_pairs(size)


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("server", [Shop, PaxosShop])
def test_in_a_shop_every_loss_ends_with_ben_turned_away_although_he_has_a_ticket(server, size):
    runs = [result.counterexample for result in search_pairs(server, size).values() if result.counterexample]
    assert runs
    for run in runs:
        cluster = run.cluster()
        assert run.violation.reason.startswith("Ben is turned away at the door")
        assert run.violation in cluster.now.violations
        assert [ticket.seat for ticket in cluster.world.customers.tickets("Ben")] == ["14"]


def test_without_a_shop_the_run_ends_when_another_command_is_committed():
    run = search_pair(Paxos, 4, elect=2, commit=2).counterexample
    assert run.violation.invariant == "Same Commands"
    assert run.violation in run.cluster().now.violations


def test_a_run_can_be_saved_and_loaded(tmp_path):
    cluster = search_pair(PaxosShop, 3, elect=1, commit=2).counterexample.cluster()
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").world == cluster.world


def test_the_handlers_decide_and_not_the_sizes():
    assert search_pair(IgnoresTheVotes, 3, elect=2, commit=2).counterexample is not None


@pytest.mark.parametrize("rule", ["slow disk", "pre-vote", "leader stickiness", "one entry a message"])
def test_optional_rules_hide_no_loss(rule):
    assert pairs_without_a_loss(with_rules(Server, rule), 3) == pairs_without_a_loss(Server, 3)


def test_a_result_without_a_loss_says_what_was_searched_and_claims_no_proof():
    result = search_pair(Shop, 4, elect=3, commit=2)
    assert f"found no loss in {result.situations} states" in str(result)
    assert "S1 and S4" in str(result)
    assert str(result).endswith("This is not a proof.")


@pytest.mark.parametrize("handler", ["on_request_vote", "on_append_entries"])
def test_servers_that_commit_nothing_get_no_reassurance(handler):
    deaf = type("Deaf", (Paxos,), {handler: lambda self, m: None})
    assert search_pair(deaf, 3, 2, 2).summary().endswith("never committed an order, so the search could not test them.")


def test_sizes_may_come_from_numpy():
    assert search_pair(Server, *np.array([3, 2, 2])) == search_pair(Server, 3, 2, 2)


@pytest.mark.parametrize(
    ("size", "elect", "commit", "complaint"),
    [(1, 1, 1, "size must be"), (3, 4, 1, "elect must be .* from 1 to 3"), (3, 2, 0, "commit must be")],
)
def test_impossible_sizes_are_refused(size, elect, commit, complaint):
    with pytest.raises(ValueError, match=complaint):
        search_pair(Shop, size, elect, commit)
