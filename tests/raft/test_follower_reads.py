"""The rule "follower reads": a follower answers strong reads with the leader's help (dissertation 6.4)."""

import pytest

from raft_lab import Cluster, ReadIndex, check_linearizable, explore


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
    read = cluster.read("S2")
    cluster.deliver("S2", "S1")
    cluster.cut("S1", "S2")
    cluster.deliver("S3", "S1")
    cluster.compact("S1")
    cluster.deliver_all()
    assert read.status == "pending", "a majority has confirmed that S1 leads, but S2 needs its snapshot"
    for message in cluster.messages:
        cluster.drop(message)
    cluster.heal()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert read.data == {"x": "new"}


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
