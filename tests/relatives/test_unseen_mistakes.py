"""Each mistake in `unseen_mistakes.py` loses a committed command, in a run in which correct Paxos loses none.

These directed runs are judged by the servers' data, so the harm does not depend on the lab's invariants.
Each run returns the name of its last leader. The last tests check that `fuzz` finds each mistake by itself.
"""

import pytest
from unseen_mistakes import (
    CountsOldVotes,
    ForgetsItsOwnLog,
    ForgetsItsPromise,
    SharesTerms,
    SkipsTheSameCommand,
    TrustsTheLongestLog,
)

from raft_lab import Cluster, Paxos, fuzz
from sim.told import S1, S2

BEN = "set seat14 Ben"
CLEO = "set seat15 Cleo"


def in_flight(cluster, one, other):
    return [message for message in cluster.messages if {message.src, message.dst} == {one, other}]


def talk(cluster, one, other):
    """Deliver the messages between two servers, oldest first, until none is left."""
    while messages := in_flight(cluster, one, other):
        cluster.deliver(messages[0])


def elect(cluster, candidate, voter):
    """Elect a candidate with one other vote. The network loses the rest of what they have sent to each other."""
    for message in in_flight(cluster, candidate, voter):
        cluster.drop(message)
    cluster.timeout(candidate)
    cluster.deliver(candidate, voter)
    cluster.deliver(voter, candidate)
    assert cluster[candidate].is_leader
    for message in in_flight(cluster, candidate, voter):
        cluster.drop(message)


def replicate(cluster, leader, follower):
    cluster.heartbeat(leader)
    talk(cluster, leader, follower)


def lost_data(cluster, leader):
    """Return the data that a server has applied, but that the leader lacks after applying its whole log."""
    assert cluster[leader].is_leader
    assert cluster[leader].last_applied == cluster[leader].log.last_index
    applied = {item for name in cluster for item in cluster[name].machine.data.items()}
    return applied - set(cluster[leader].machine.data.items())


def an_old_leader_returns_with_a_long_log(cluster):
    elect(cluster, "S1", voter="S2")
    cluster.propose(CLEO, "S1")
    cluster.propose("set seat16 Dan", "S1")
    elect(cluster, "S2", voter="S3")
    cluster.propose(BEN, "S2")
    replicate(cluster, "S2", "S3")
    talk(cluster, "S1", "S3")  # S3 refuses the old entries, so S1 steps down
    elect(cluster, "S1", voter="S3")
    replicate(cluster, "S1", "S3")
    return "S1"


def the_candidate_has_the_command_but_its_voter_does_not(cluster):
    elect(cluster, "S1", voter="S2")
    cluster.propose(BEN, "S1")
    replicate(cluster, "S1", "S2")
    elect(cluster, "S2", voter="S3")
    replicate(cluster, "S2", "S3")
    return "S2"


def two_candidates_ask_the_same_voter(cluster):
    elect(cluster, "S1", voter="S3")
    elect(cluster, "S2", voter="S3")
    cluster.propose(BEN, "S1")
    replicate(cluster, "S1", "S3")
    cluster.propose(CLEO, "S2")
    replicate(cluster, "S2", "S3")
    return "S2"


def a_vote_arrives_one_election_late(cluster):
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")  # S2's vote stays in flight
    elect(cluster, "S3", voter="S2")
    cluster.propose(BEN, "S3")
    replicate(cluster, "S3", "S2")
    cluster.timeout("S1")
    talk(cluster, "S1", "S2")
    return "S1"


def a_voter_restarts_and_hears_from_the_old_leader(cluster):
    elect(cluster, "S1", voter="S2")
    elect(cluster, "S3", voter="S2")
    cluster.crash("S2")
    cluster.restart("S2")
    cluster.propose(BEN, "S1")
    replicate(cluster, "S1", "S2")
    cluster.propose(CLEO, "S3")
    replicate(cluster, "S3", "S2")
    return "S3"


def a_command_is_committed_in_a_later_term_than_its_rival(cluster):
    elect(cluster, "S1", voter="S2")
    cluster.propose(BEN, "S1")
    elect(cluster, "S2", voter="S3")
    cluster.propose(CLEO, "S2")
    elect(cluster, "S3", voter="S1")
    replicate(cluster, "S3", "S1")
    talk(cluster, "S2", "S1")  # S1 refuses the old entries, so S2 steps down
    elect(cluster, "S2", voter="S1")
    replicate(cluster, "S2", "S1")
    return "S2"


HARMFUL_RUNS = {
    TrustsTheLongestLog: an_old_leader_returns_with_a_long_log,
    ForgetsItsOwnLog: the_candidate_has_the_command_but_its_voter_does_not,
    SharesTerms: two_candidates_ask_the_same_voter,
    CountsOldVotes: a_vote_arrives_one_election_late,
    ForgetsItsPromise: a_voter_restarts_and_hears_from_the_old_leader,
    SkipsTheSameCommand: a_command_is_committed_in_a_later_term_than_its_rival,
}


@pytest.mark.parametrize(("mistake", "run"), HARMFUL_RUNS.items())
def test_the_mistake_loses_a_committed_command(mistake, run):
    cluster = Cluster(3, server=mistake)
    leader = run(cluster)
    assert lost_data(cluster, leader) == {("seat14", "Ben")}


@pytest.mark.parametrize("run", HARMFUL_RUNS.values())
def test_correct_paxos_loses_nothing_in_the_same_run(run):
    cluster = Cluster(3, server=Paxos)
    leader = run(cluster)
    assert lost_data(cluster, leader) == set()
    assert not cluster.violations


def test_a_leader_that_forgets_its_log_is_said_to_delete_it_and_to_append_a_noop():
    cluster = Cluster(3, server=ForgetsItsOwnLog)
    elect(cluster, "S1", voter="S2")
    replicate(cluster, "S1", "S2")
    cluster.propose(BEN, "S1")
    cluster.timeout("S3")
    cluster.deliver("S3", "S1")
    elect(cluster, "S1", voter="S2")

    [election] = (step.sentence for step in cluster.history if S1.leads(term=4).is_in(step.sentence))
    assert S1.deletes(entries="entry 2").is_in(election)
    assert S1.appends_noop().is_in(election)


def test_a_restart_that_forgets_the_term_names_only_the_term_in_which_the_server_comes_back():
    cluster = Cluster(3, server=ForgetsItsPromise)
    cluster.timeout("S2")
    cluster.crash("S2")
    assert str(cluster.restart("S2").sentence) == S2.restarts(role="follower", term=0, log="no entries").text


# For each mistake: one of the default seeds that finds it, and the promise that this run breaks.
FIRST_FINDINGS = [
    (TrustsTheLongestLog, 4, "Leader Has the Commands"),
    (ForgetsItsOwnLog, 6, "Committed Commands Stay"),
    (SharesTerms, 1, "One Candidate per Term"),
    (CountsOldVotes, 1, "Votes Are Real"),
    (ForgetsItsPromise, 1, "Terms Only Grow"),
    (SkipsTheSameCommand, 5, "Progress"),
]


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize(("mistake", "seed", "promise"), FIRST_FINDINGS)
def test_one_random_run_finds_the_mistake(mistake, seed, promise):
    report = fuzz(mistake, seeds=[seed], progress=False)
    assert [finding.violation.invariant for finding in report.findings] == [promise]


@pytest.mark.nightly
@pytest.mark.parametrize("mistake", HARMFUL_RUNS)
def test_fuzz_finds_the_mistake_at_default_settings(mistake):
    assert fuzz(mistake, progress=False).findings
