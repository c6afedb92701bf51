"""The rule "follower reads": a follower answers strong reads with the leader's help (dissertation 6.4)."""

import pytest

from raft_lab import Cluster, ReadIndex, Server, check_linearizable, explore, with_rules
from raft_lab.kv import KVServer


def a_cluster(servers=3, **options):
    """S1 leads, and every server has applied x = old."""
    cluster = Cluster(servers, seed=1, **({"rules": "follower reads"} | options))
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.propose("set x old")
    cluster.deliver_all()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    return cluster


def a_new_leader_writes_x(cluster):
    """Only S2 still follows S1. The others elect S3, which commits x = new."""
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    cluster.timeout("S3")
    cluster.deliver_all()
    cluster.propose("set x new", "S3")
    cluster.deliver_all()


def until_s2_may_answer(cluster):
    """Deliver messages until one tells S2 that it can answer a read. Return this message."""
    while True:
        for message in cluster.messages:
            if getattr(message, "reads", ()):
                return message
        cluster.deliver(cluster.messages[0])


def test_a_follower_asks_the_leader_and_answers_from_its_own_copy():
    cluster = a_cluster()
    cluster.propose("set x new")
    read = cluster.read("S2")
    assert [m.dst for m in cluster.messages if isinstance(m, ReadIndex)] == ["S1"]
    assert read.status == "pending"
    cluster.deliver_all()
    assert read.data == {"x": "new"}
    assert check_linearizable(cluster).linearizable


def test_a_follower_of_a_deposed_leader_does_not_answer():
    cluster = a_cluster(5)
    a_new_leader_writes_x(cluster)
    read = cluster.read("S2")
    cluster.deliver_all()
    assert read.status == "pending"
    cluster.heal()
    cluster.heartbeat("S3")
    cluster.deliver_all()
    assert read.status == "unknown", "S1 has stepped down, so the client must ask again"


def test_without_the_heartbeat_round_a_follower_serves_a_stale_read():
    cluster = a_cluster(5, without="read-index round")
    a_new_leader_writes_x(cluster)
    read = cluster.read("S2")
    cluster.deliver_all()
    assert read.data == {"x": "old"}
    assert [violation.invariant for _, violation in cluster.violations] == ["Fresh Reads"]
    assert not check_linearizable(cluster).linearizable


def test_a_follower_without_the_rule_names_the_leader():
    read = a_cluster(rules=()).read("S2")
    assert read.status == "rejected"
    assert read.reply.leader_id == "S1"


def test_a_duplicated_read_confirmation_is_harmless():
    cluster = a_cluster()
    cluster.read("S2")
    cluster.duplicate(until_s2_may_answer(cluster))
    cluster.deliver_all()
    assert not cluster.violations
    assert check_linearizable(cluster).linearizable


def test_after_a_crash_the_client_gets_no_answer():
    cluster = a_cluster()
    read = cluster.read("S2")
    until_s2_may_answer(cluster)
    cluster.crash("S2")
    cluster.restart("S2")
    cluster.deliver_all()
    assert read.status == "unknown"
    assert not cluster.violations


def test_a_follower_that_needs_a_snapshot_gets_it_first():
    cluster = a_cluster()
    cluster.propose("set x new")
    cluster.deliver("S1", "S3")
    cluster.deliver("S3", "S1")  # so the readIndex is that of x = new, which S2 lacks
    read = cluster.read("S2")
    cluster.deliver("S2", "S1")
    cluster.cut("S1", "S2")
    cluster.compact("S1")
    cluster.deliver_all()
    assert read.status == "pending", "a majority has confirmed that S1 leads, but S2 needs its snapshot"
    for message in cluster.messages:
        cluster.drop(message)
    cluster.heal()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert read.data == {"x": "new"}


@pytest.mark.parametrize("s2_compacts", [False, True])
def test_a_follower_that_has_the_read_index_does_not_wait_for_a_newer_snapshot(s2_compacts):
    cluster = a_cluster()
    if s2_compacts:
        cluster.compact("S2")
    read = cluster.read("S2")
    cluster.deliver("S2", "S1")
    cluster.propose("set x new")
    cluster.deliver([m for m in cluster.messages if m.dst == "S3"][-1])
    for message in [m for m in cluster.messages if m.src == "S1"]:
        cluster.drop(message)
    # S1 commits and compacts in the very step that confirms the read.
    cluster.swap(with_rules(type("Tidy", (Server,), {"compact_above": 0}), "follower reads"))
    cluster.deliver("S3", "S1")
    cluster.deliver(until_s2_may_answer(cluster))
    assert cluster["S1"].log.snapshot.last_included_index > cluster["S2"].log.last_index
    assert read.data == {"x": "old"}
    assert not cluster.violations
    assert check_linearizable(cluster).linearizable


@pytest.mark.slow
@pytest.mark.parametrize("was_cut_off", [False, True])
@pytest.mark.parametrize("limit", [None, 0, 3])
@pytest.mark.parametrize(("server", "write"), [(Server, "set"), (KVServer, "put")])
def test_a_distant_follower_answers_while_writes_and_snapshots_go_on(server, write, limit, was_cut_off):
    cluster = Cluster(3, server=type("Tidy", (server,), {"compact_above": limit}), rules=["follower reads"])
    cluster.elect("S1")
    cluster.run(100)
    if was_cut_off:
        cluster.cut("S1", "S3")
        for number in range(5):
            cluster.propose(f"{write} y {number}")
        cluster.run(30)
        cluster.heal()
    cluster.set_latency("S1", "S3", ms=60)
    cluster.set_latency("S3", "S1", ms=60)
    reads = []
    for number in range(60):
        if number < 20:
            reads.append(cluster.read("S3"))
        cluster.propose(f"{write} x {number}")
        cluster.run(10)
    assert {read.status for read in reads} == {"done"}
    assert not cluster.violations
    assert all(step.sentence.text for step in cluster.history)


def test_a_server_that_was_removed_gets_no_answer():
    cluster = a_cluster()
    read = cluster.read("S2")
    cluster.reconfigure(remove={"S2"})
    cluster.deliver_all()
    assert read.status == "unknown"


@pytest.mark.slow
def test_no_short_run_violates_an_invariant():
    may_answer = {"may answer": lambda world: any(getattr(m, "reads", ()) for m in world.network)}
    limits = {"term": 2, "log": 4, "reads": 1, "commands": 1, "crashes": 1, "duplicates": 1, "depth": 8}
    report = explore(a_cluster(2), reach=may_answer, **limits)
    assert report.reached == {"may answer": True}
    assert report.counterexample is None
