"""Who is who in the rarer captions with two servers. `explain` checks the server that acts and the sender."""

from raft_lab import Cluster, PrimaryAndBackup, Server, Shop, with_quorums, with_rules
from raft_lab.raft.messages import RequestVote, RequestVoteReply
from raft_lab.sim.actions import Mend, Partition, Propose, Read, TransferLeadership, Wait
from sim.narration.prepared import append, candidate, confirmation, explain, follower, leader, servers, world
from sim.told import CLUSTER, S1, S2

FLEXIBLE = with_quorums(Server, elect=2, commit=2)


def test_of_two_leaders_the_one_that_is_cut_off_has_to_wait():
    before = world(
        leader("S1", 2, "2:b", commit=1),
        follower("S2", 2, "2:b"),
        leader("S3", 1, "1:a"),
        cuts="31 32",
        server=FLEXIBLE,
    )
    assert (
        explain(before, Wait(1)).reason == S1.two_leaders_one_quorum(committed="“b”", other="S3", pending="“a”").reason
    )


def test_a_leader_that_steps_down_copies_the_log_of_the_sender():
    later = explain(world(leader("S2", 3, "3:a")), append("S1", "S2", 4, "4:b"))
    assert later.reason == S2.deletes(when="steps_down", term_now=4, sender="S1", stored="“b”").reason
    rival = explain(world(leader("S2", 3, "1:a"), server=FLEXIBLE), append("S1", "S2", 3, "3:b"))
    assert rival.reason == S2.deletes(when="because_rival", rival="S1").reason


def test_a_leader_that_steps_down_votes_for_the_candidate():
    told = explain(world(leader("S2", 3)), RequestVote("S1", "S2", 4, 0, 0))
    assert told.reason == S2.steps_down(when="votes", term_now=4, candidate="S1").reason


def test_each_group_of_a_joint_configuration_has_its_own_votes():
    told = explain(world(candidate("S2", 3, "1:{123}{245}", votes="4"), size=5), RequestVoteReply("S1", "S2", 3, True))
    assert told.reason == S2.leads_joint(old_votes="S1 and S2", votes="S2 and S4").reason


def test_a_leader_that_is_no_voter_commits_by_the_copy_of_the_only_voter():
    def confirmed(log):
        return explain(world(leader("S2", 3, log), follower("S1", 3, log)), confirmation("S1", "S2", 3, 1)).reason

    assert confirmed("3:a 3:{1}") == S2.commits_alone(holders="S1").reason
    assert confirmed("3:Ben 3:{1}") == S2.client_hears(when="commits_alone", holders="S1", command="Ben's order").reason


def test_a_follower_turns_to_its_leader():
    before = world(follower("S2", 3, of="S1"), server=with_rules(Shop, "follower reads"))
    assert explain(before, Propose("S2", "a")).reason == S2.refuses_propose(when="names_leader", leader="S1").reason
    assert (
        explain(before, Propose("S2", "buy 14 Ben")).reason == S2.client_asks(when="names_leader", leader="S1").reason
    )
    assert (
        explain(before, Read("S2", "ask 14 Noor")).reason == S2.customer_asks(when="passes_read_on", leader="S1").reason
    )


def test_a_refused_handover_names_the_server_that_was_to_take_over():
    told = explain(world(), TransferLeadership("S2", "S3"))
    assert told.headline == S2.refuses_transfer_leadership(to="S3").headline


def test_the_primary_sends_its_sale_to_the_backup():
    told = explain(Cluster(2, server=PrimaryAndBackup).world, Propose("S1", "buy 14 Ben"))
    assert told.reason == S1.client_hears(when="sends_sale", to="S2").reason


def test_a_mended_link_has_a_direction():
    assert explain(world(cuts="12 21"), Mend("S1", "S2")).reason == CLUSTER.mend(src="S1", dst="S2").reason


def test_the_sides_of_a_partition_keep_their_order():
    for before in (world(down="3"), world(follower("S1", 1, "1:{1}")), world(server=FLEXIBLE)):
        told = explain(before, Partition((servers("1"), servers("23"))))
        assert told.reason == CLUSTER.partition(one_side="S1", other_side="S2 and S3").reason
