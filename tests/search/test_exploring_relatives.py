"""`explore` checks what a class promises, and takes no shortcut that would miss a run of Paxos or of other quorums."""

import pytest

from bugs.paxos import IgnoresTheVotes, KeepsOldTerms, PrefersItsOwn
from check import naive
from raft_lab import Bounds, Cluster, Paxos, PaxosShop, Server, Shop, explore, with_quorums, without
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.raft.relatives.promises import NOTHING_LOST
from raft_lab.sim.copies import Copy
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.relatives import rivals


@pytest.mark.slow
def test_paxos_keeps_its_promises_in_every_run_from_two_rivals():
    report = explore(rivals(Paxos), term=5, messages=4)
    assert (report.counterexample, report.failure, report.difference) == (None, "", None)
    assert report.hit == {"term", "messages"}  # it did not stop early
    assert report.states > 20_000
    assert str(report).splitlines()[2:] == [
        "Checked: Same Commands, Leader Has the Commands, Committed Commands Stay, Enough Copies, "
        "A Quorum Has the Commands, Followers Have the Commands, One Command per Term, One Candidate per Term, "
        "26 of Raft's invariants.",
        "Not checked, because Paxos does not promise them: Log Terms, State Machine Safety, Leader Completeness, "
        "Log Matching, Progress Is True, Committed Stays, Commit Rule, A Quorum Has It.",
    ]


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("invariants", [None, NOTHING_LOST], ids=["all", "nothing lost"])
@pytest.mark.parametrize("mistake", [IgnoresTheVotes, PrefersItsOwn, KeepsOldTerms])
def test_a_leader_that_chooses_wrongly_is_found(mistake, invariants):
    report = explore(rivals(mistake), term=5, messages=4, invariants=invariants)
    assert report.difference is None
    assert report.counterexample.violation.invariant in ("Leader Has the Commands", "A Quorum Has the Commands")
    assert len(report.counterexample.actions) == 8
    assert report.counterexample.cluster().violations


@pytest.mark.slow
def test_raft_can_be_asked_for_the_invariants_of_consensus():
    assert explore(rivals(Server), term=4, messages=3, invariants=NOTHING_LOST).counterexample is None
    careless = without(Server, "election restriction")
    found = explore(rivals(careless), term=5, messages=4, invariants=NOTHING_LOST).counterexample
    assert found.violation.invariant == "Leader Has the Commands"


@pytest.mark.parametrize(
    ("server", "name", "complaint"),
    [
        (Paxos, "Log Matching", "Paxos is not Raft"),
        (PaxosShop, "Log Matching", "PaxosShop is not Raft"),
        (with_quorums(Server, elect=3, commit=1), "Elected by a Majority", "ask for 'Elected by a Quorum'"),
        (type("Mine", (Server,), {"promises": {"One Vote"}}), "Log Matching", "add that name to its promises"),
    ],
)
def test_an_invariant_that_is_not_promised_cannot_be_asked_for(server, name, complaint):
    with pytest.raises(ValueError, match=complaint):
        explore(Cluster(3, server=server), invariants=[name])


def test_the_report_does_not_reassure_if_nothing_was_checked():
    lines = str(explore(Cluster(3, server=Copy), single_steps=False)).splitlines()
    assert "there is no verdict" in lines[0]
    assert lines[-2:] == ["Checked: nothing.", "Not checked: Raft's invariants, because Copy promises none of them."]


def test_the_report_on_raft_lists_no_promises():
    result, about_progress = str(explore(Cluster(3), term=1)).splitlines()
    assert result.endswith("no invariant is broken.")
    assert about_progress.startswith("A search does not judge progress.")


@pytest.mark.parametrize("server", [Server, Shop])
def test_other_quorums_are_not_compared_with_raft(server):
    report = explore(Cluster(3, server=with_quorums(server, elect=3, commit=1)), term=1, commands=0)
    assert (report.counterexample, report.difference) == (None, None)


@pytest.mark.parametrize("server", [OwnTerms, Paxos, PaxosShop, with_quorums(OwnTerms, elect=1, commit=3)])
def test_servers_that_own_their_terms_are_not_interchangeable(server):
    cluster = Cluster(3, server=server)
    assert explore(cluster, depth=2, single_steps=False).symmetry == 1
    with pytest.raises(ValueError, match="chooses its own terms"):
        explore(cluster, symmetry=True)


def committed_by_s1(server) -> Cluster:
    return Director(Cluster(3, server=server)).elect("S1", "S2", "S3").heartbeat("S1").cluster


FAULTS = {"commands": 1, "crashes": 1, "duplicates": 1, "reads": 1, "heartbeats": 1}
REFUSED = {"compactions": 1, "reconfigurations": 1, "single_changes": 1}
SEARCHES = {
    "rivals": (lambda: rivals(Paxos), Bounds(term=5, messages=3, depth=8)),
    "faults": (lambda: committed_by_s1(Paxos), Bounds(term=3, messages=3, depth=4, **FAULTS)),
    "refused moves": (lambda: committed_by_s1(Paxos), Bounds(term=2, messages=3, depth=5, **REFUSED)),
    "one vote": (lambda: rivals(with_quorums(Paxos, elect=1, commit=3)), Bounds(term=5, messages=5, depth=6)),
    "one copy": (
        lambda: committed_by_s1(with_quorums(Server, elect=3, commit=1)),
        Bounds(term=2, messages=3, depth=5, commands=1, **REFUSED),
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", SEARCHES)
def test_it_sees_what_a_search_without_shortcuts_sees(name):
    make, bounds = SEARCHES[name]
    seen, report = naive.search(make(), bounds), explore(make(), bounds=bounds)
    assert (report.states, report.transitions, report.depth) == (len(seen.states), seen.transitions, seen.depth)
    assert (report.counterexample, seen.broken) == (None, [])
    assert report.states > 30


@pytest.mark.slow
def test_it_finds_one_of_the_shortest_runs_that_a_search_without_shortcuts_finds():
    cluster, bounds = rivals(KeepsOldTerms), Bounds(term=5, messages=4)
    assert explore(cluster, bounds=bounds).counterexample.actions in naive.search(cluster, bounds).broken


def test_the_report_does_not_claim_to_have_tried_what_the_servers_refuse():
    report = explore(committed_by_s1(Paxos), depth=1, **REFUSED)
    assert [getattr(report.bounds, name) for name in REFUSED] == [0, 0, 0]
    assert "Not tried, because these servers refuse them: compactions, reconfigurations, single_changes." in str(report)
