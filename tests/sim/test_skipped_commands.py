"""A command that is committed, but that its session never applies, is no success."""

import pytest

from raft_lab import Cluster, KVServer, RaftLabError, Server, Shop, without


def with_session(server=Server):
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    cluster.run_until(cluster.propose("hello", client="ada"))
    return cluster


def send(cluster, *commands):
    """Send numbered commands without waiting in between, and let them all commit."""
    writes = [cluster.propose(op, client="ada", seq=seq) for op, seq in commands]
    cluster.run(100)
    assert {write.status for write in writes} == {"committed"}
    return writes


def test_other_commands_with_a_used_number_are_false():
    cluster = with_session()
    writes = send(cluster, ("set x 1", 1), ("set y 2", 1), ("set x 3", 2), ("set z 4", 1))
    assert [bool(write) for write in writes] == [True, False, True, False]
    assert [write.result for write in writes] == ["1", None, "3", None]
    assert cluster["S1"].machine.data == {"x": "3"}


def test_repeats_are_true_even_after_later_commands():
    assert all(send(with_session(), ("add x 1", 1), ("add x 1", 1), ("add x 2", 2), ("add x 1", 1)))


def test_an_overtaken_command_is_false_however_often_it_is_sent():
    writes = send(with_session(), ("add x 1", 2), ("add x 1", 1), ("add x 1", 1))
    assert [bool(write) for write in writes] == [True, False, False]


@pytest.mark.parametrize(("server", "op"), [(Server, "set x 1"), (Shop, "buy 14 Ben")])
def test_a_command_that_only_opens_the_session_is_false(server, op):
    writes = send(with_session(server), (op, 0), ("hello again", 0))
    assert [bool(write) for write in writes] == [False, True]


def test_an_order_does_not_get_the_ticket_of_another():
    _, second = send(with_session(Shop), ("buy 14 Ben", 1), ("buy 15 Ben", 1))
    assert (bool(second), second.result) == (False, None)


def test_a_request_that_the_store_refuses_is_false():
    writes = send(with_session(KVServer), ("put x 1", 1), ("put y 1 --lease=99", 2), ("put z 1", 2))
    assert [bool(write) for write in writes] == [True, False, False]


def test_waiting_for_it_says_why_it_was_not_applied():
    cluster = with_session()
    send(cluster, ("set x 1", 1))
    with pytest.raises(RaftLabError, match=r"never applied.*seq=1"):
        cluster.run_until(cluster.propose("set y 2", client="ada", seq=1))


def test_it_stays_false_after_a_snapshot_and_without_the_old_steps():
    cluster = with_session()
    send(cluster, ("set x 1", 1))
    cluster.compact("S1")
    cluster.let_go(1)
    writes = send(cluster, ("set y 2", 1), ("set x 1", 1))
    cluster.let_go(1)
    assert [bool(write) for write in writes] == [False, True]


def test_servers_without_sessions_apply_it():
    cluster = with_session(without(Server, "sessions"))
    assert all(send(cluster, ("set x 1", 1), ("set y 1", 1)))
    assert cluster["S1"].machine.data == {"x": "1", "y": "1"}
