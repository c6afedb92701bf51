"""What Paxos and flexible quorums leave out is refused with its cause, and changes nothing."""

import pytest

from raft_lab import ActionRefused, Cluster, Paxos, PrimaryAndBackup, Server, with_quorums, without
from raft_lab.raft import RaftLabError
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, RAFTS_HANDLERS, SNAPSHOTS
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.relatives.fixed_members import FixedMembers
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.raft.rules import RULES, rule
from raft_lab.sim import actions, scenarios

FLEXIBLE = with_quorums(Server, elect=3, commit=1)


def led(server: type[Server]) -> Cluster:
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


@pytest.mark.parametrize("server", [Paxos, FLEXIBLE])
@pytest.mark.parametrize(
    "change",
    [
        lambda cluster: cluster.reconfigure(learners={"S4"}),
        lambda cluster: cluster.boot("S4"),
        lambda cluster: cluster.perform(actions.Reconfigure("S1", frozenset({"S1", "S2"}))),
    ],
)
def test_the_members_cannot_change(server, change):
    cluster = led(server)
    before = cluster.now
    with pytest.raises(ActionRefused, match="fixed members, because"):
        change(cluster)
    assert cluster.now is before


def test_only_paxos_has_no_snapshots():
    with pytest.raises(ActionRefused, match="no snapshots, because each vote carries the whole log"):
        led(Paxos).compact("S1")
    assert led(FLEXIBLE).compact("S1").world.servers["S1"].log.first_index == 2


def test_paxos_cannot_compact_by_itself():
    class Tidy(Paxos):
        compact_above = 5

    with pytest.raises(ValueError, match="Tidy sets compact_above, but the lab's Paxos has no snapshots"):
        Cluster(3, server=Tidy)


def test_a_rule_that_a_class_does_not_have_cannot_be_switched():
    with pytest.raises(RaftLabError, match="Paxos has no rule 'one vote per term' to switch: in Paxos, each term"):
        Cluster(3, server=Paxos, without=["one vote per term"])
    with pytest.raises(RaftLabError, match="has no rule 'election restriction'"):
        led(Paxos).switch("election restriction", on=True)
    with pytest.raises(RaftLabError, match="fixed members"):
        with_quorums(without(Server, "separate majorities"), elect=2, commit=2)


def test_which_rules_each_class_has():
    assert all(each.applies_to(Server) for each in RULES)
    assert all(each.applies_to(Paxos) for each in RULES if each.optional)
    assert rule("election restriction").applies_to(FLEXIBLE)
    assert not rule("election restriction").applies_to(with_quorums(Paxos, elect=2, commit=2))


@pytest.mark.parametrize("server", [FixedMembers, Paxos])
def test_everything_that_is_left_out_exists(server):
    assert set(server.leaves_out) <= {SNAPSHOTS, RAFTS_HANDLERS, CHANGES_OF_MEMBERS, *(each.name for each in RULES)}


@pytest.mark.parametrize("size", [0, -1, 2.0, "2", True, None, [2]])
def test_a_size_is_a_positive_whole_number(size):
    with pytest.raises(RaftLabError, match="commit is a number of servers"):
        with_quorums(Server, elect=2, commit=size)


def test_quorums_are_chosen_for_a_class():
    with pytest.raises(RaftLabError, match="chosen for a class"):
        with_quorums(Cluster(3), elect=2, commit=2)


def test_a_size_cannot_exceed_the_cluster():
    with pytest.raises(ValueError, match="elect=3 needs at least 3 servers, but this cluster has only 2"):
        Cluster(2, server=FLEXIBLE)


def test_sizes_that_the_servers_would_ignore_are_refused():
    class Claims(Server):
        quorums = Quorums(1, 1)

    with pytest.raises(ValueError, match="still counts majorities"):
        Cluster(3, server=Claims)
    with pytest.raises(ValueError, match="does not use the lab's quorums"):
        Cluster(2, server=with_quorums(PrimaryAndBackup, elect=1, commit=1))


@pytest.mark.parametrize(("old", "new"), [(Server, Paxos), (Paxos, Server), (Server, FLEXIBLE), (FLEXIBLE, Server)])
def test_running_servers_keep_their_algorithm_and_their_sizes(old, new):
    with pytest.raises(ActionRefused, match="start a new cluster"):
        led(old).swap(new)


def test_terms_cannot_be_divided_during_a_change_of_members():
    with pytest.raises(ActionRefused, match="this cluster has a change of members"):
        scenarios.moving_house().swap(OwnTerms)


def test_a_misspelled_promise_is_refused_when_the_cluster_is_made():
    class Mine(Paxos):
        promises = frozenset({"Same Comands"})

    with pytest.raises(ValueError, match="Did you mean 'Same Commands'"):
        Cluster(3, server=Mine)
