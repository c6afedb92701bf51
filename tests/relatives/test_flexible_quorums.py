"""Quorums of two sizes, and how `with_quorums` combines with everything else that makes a class."""

import pickle

import numpy as np
import pytest

from raft_lab import Cluster, Paxos, PaxosShop, Server, Shop, with_quorums, with_rules, without
from raft_lab.raft.derived_classes import modified
from raft_lab.raft.quorums import Quorums
from raft_lab.sim.scenarios import Director

both_algorithms = pytest.mark.parametrize("algorithm", [Server, Paxos])


class Patient(with_quorums(Paxos, elect=3, commit=2)):
    def on_silence(self):
        pass


class OtherMachine(Paxos):
    another_machine = True


def led(algorithm: type[Server], elect: int, commit: int, *rules: str) -> Cluster:
    cluster = Cluster(5, server=with_quorums(algorithm, elect=elect, commit=commit), rules=rules)
    return Director(cluster).elect("S1", "S2", "S3", "S4", "S5").heartbeat("S1").cluster


@both_algorithms
@pytest.mark.parametrize("rules", [[], ["pre-vote"]])
@pytest.mark.parametrize(("voters", "leader"), [(["S2", "S3"], None), (["S2", "S3", "S4"], "S1")])
def test_an_election_needs_exactly_its_size(algorithm, rules, voters, leader):
    cluster = Cluster(5, server=with_quorums(algorithm, elect=4, commit=2), rules=rules)
    Director(cluster).elect("S1", *voters, tries=1)
    assert (cluster.leader, cluster["S1"].current_term) == (leader, 0 if rules and not leader else 1)


@both_algorithms
@pytest.mark.parametrize(("elect", "commit", "works"), [(4, 2, True), (3, 3, False)])
def test_commits_reads_and_check_quorum_need_the_commit_quorum(algorithm, elect, commit, works):
    cluster = led(algorithm, elect, commit, "check-quorum")
    cluster.check_quorum("S1")
    cluster.partition({"S1", "S2"})
    proposal, read = cluster.propose("set x 1"), cluster.read()
    cluster.deliver_all()
    cluster.check_quorum("S1")
    assert (proposal.status == "committed", read.status == "done", cluster["S1"].is_leader) == (works, works, works)


@both_algorithms
def test_a_lease_needs_only_the_commit_quorum(algorithm):
    cluster = led(algorithm, 4, 2, "leader stickiness")
    cluster.partition({"S1", "S2"})
    cluster.run(1000)
    assert cluster.read("S1", how="lease").status == "done"


def test_waiting_for_a_leader_needs_no_majority():
    cluster = Cluster(5, server=with_quorums(Paxos, elect=2, commit=4))
    for name in ("S3", "S4", "S5"):
        cluster.crash(name)
    cluster.timeout("S1")
    cluster.deliver_all()
    elected = cluster.now
    cluster.run_until(leader="S1")
    assert cluster.now is elected


def test_quorums_and_rules_combine_in_any_order():
    def sized(server):
        return with_quorums(server, elect=3, commit=2)

    rules_first = sized(with_rules(without(Shop, "durable vote"), "pre-vote"))
    cluster = Cluster(4, server=sized(Shop), rules=["batching"])
    cluster.switch("durable vote", on=False)
    cluster.switch("pre-vote", on=True)
    cluster.switch("batching", on=False)
    assert rules_first is without(sized(with_rules(Shop, "pre-vote")), "durable vote") is cluster.world.behaviour


def test_new_sizes_replace_the_old_ones():
    assert with_quorums(with_quorums(Shop, elect=1, commit=1), elect=3, commit=2) is with_quorums(
        Shop, elect=3, commit=2
    )
    assert with_quorums(Patient, elect=2, commit=3).quorums == Quorums(2, 3)


def test_sizes_may_come_from_numpy():
    assert with_quorums(Shop, elect=np.int64(3), commit=np.int64(2)) is with_quorums(Shop, elect=3, commit=2)


@pytest.mark.parametrize(
    "server",
    [
        with_quorums(Server, elect=3, commit=2),
        with_rules(with_quorums(PaxosShop, elect=3, commit=2), "pre-vote"),
        Patient,
        with_quorums(Patient, elect=2, commit=3),
    ],
)
def test_pickle_finds_the_same_class(server):
    assert pickle.loads(pickle.dumps(server)) is server


@pytest.mark.parametrize(
    ("server", "words"),
    [
        (Paxos, "Multi-Paxos"),
        (without(PaxosShop, "read-index round"), "Multi-Paxos, without read-index round"),
        (with_quorums(Shop, elect=1, commit=1), "1 vote to elect, 1 copy to commit"),
        (with_quorums(PaxosShop, elect=2, commit=3), "Multi-Paxos, 2 votes to elect, 3 copies to commit"),
        (Patient, "handlers of Patient, 3 votes to elect, 2 copies to commit"),
        (OtherMachine, "handlers of OtherMachine"),
    ],
)
def test_the_lab_says_how_a_class_differs_from_raft(server, words):
    assert modified(server) == words


def test_the_code_of_a_run_names_its_sizes():
    cluster = Cluster(4, server=with_quorums(PaxosShop, elect=2, commit=3))
    cluster.switch("pre-vote", on=True)
    cluster.timeout("S1")
    names = {}
    exec(f"from raft_lab import Cluster, PaxosShop, with_quorums\n{cluster.code()}", names)
    assert (names["cluster"].world, names["cluster"].world.behaviour) == (cluster.world, cluster.world.behaviour)
