"""A client of one member, which forwards its requests to the leader as etcd's members do."""

import functools
from dataclasses import replace

import pytest

from kv.quiet import ByHand, broken, led_world, on_a_page, quiet_cluster, settle, store_after
from raft_lab import Command
from raft_lab.kv import Put, Range, Txn, Unknown
from raft_lab.kv.clients.forwarding import ForwardingCaller, answer_reaches, how_to_read, is_lost, leader_for, reaches
from raft_lab.kv.protocol.errors import TIMED_OUT
from raft_lab.kv.protocol.requests import LeaseKeepAlive, LeaseLeases
from raft_lab.kv.protocol.responses import PutResponse
from raft_lab.raft.state import Accepted, Applied, ReadDone, Rejected
from raft_lab.sim.actions import Heartbeat, Propose, Read

PUT, STALE_READ = Put("x", "1"), Range("x", serializable=True)
ANSWER_US, PAUSE_US, DEADLINE_US = 300_000, 10_000, 7_000_000


def client_of(member, world=None, **how):
    return ByHand(ForwardingCaller("mia", member, **how), world)


@functools.cache
def stages():
    """Return the worlds through which a write passes as entry 2 of term 1, and then another one as entry 3."""
    cluster = quiet_cluster()
    worlds = {}
    cluster.propose(PUT)
    worlds["appended"] = cluster.world
    cluster.deliver_all()
    worlds["applied by the leader"] = cluster.world
    settle(cluster)
    worlds["applied by all"] = cluster.world
    cluster.propose(PUT)
    settle(cluster)
    worlds["one more"] = cluster.world
    return worlds


@functools.cache
def two_leaders():
    """Return a world in which S3 leads term 2, and S1 has not heard of that."""
    cluster = quiet_cluster()
    cluster.partition({"S1"})
    cluster.elect("S3")
    settle(cluster)
    return broken(cluster.world)


@functools.cache
def s2_without_a_leader():
    cluster = quiet_cluster()
    cluster.timeout("S2")
    return cluster.world


def applied(index):
    return Applied(index, Command(PUT), PutResponse(index))


def accepted_write(client, index=2, term=1):
    call = client.ask(PUT)
    assert client.send() == Propose("S1", PUT)
    client.hear(Accepted(index, term))
    return call


# The way between a member and its leader


@pytest.mark.parametrize(
    ("faults", "leader", "loses_writes", "gets_answers"),
    [
        ({}, "S1", False, True),
        ({"crashed": ["S3"], "cuts": [("S1", "S3"), ("S3", "S2")]}, "S1", False, True),
        ({"paused": ["S1"]}, "S1", False, True),
        ({"crashed": ["S1"]}, None, True, True),
        ({"cuts": [("S2", "S1")]}, None, True, True),
        ({"cuts": [("S1", "S2")]}, None, False, False),
        ({"paused": ["S2"]}, None, False, False),
        ({"crashed": ["S2"]}, None, False, False),
        ({"crashed": ["S1", "S2"]}, None, False, False),
    ],
    ids=str,
)
def test_what_faults_mean_for_the_member_s2(faults, leader, loses_writes, gets_answers):
    world = broken(**faults)

    assert leader_for(world, "S2") == leader
    assert is_lost(world, "S2", PUT) is loses_writes
    assert answer_reaches(world, "S1", "S2") is gets_answers


@pytest.mark.parametrize(
    ("faults", "expected"),
    [({}, True), ({"crashed": ["S2"]}, False), ({"cuts": [("S1", "S2")]}, False), ({"cuts": [("S2", "S1")]}, False)],
    ids=str,
)
def test_to_reach_a_server_it_must_run_and_both_directions_must_work(faults, expected):
    assert reaches(broken(**faults), "S1", "S2") is expected


@pytest.mark.parametrize("member", ["S2", "S9"], ids=["a candidate", "not started yet"])
def test_a_member_that_knows_no_leader_forwards_nothing_and_loses_nothing(member):
    mia = client_of(member, s2_without_a_leader())
    call = mia.ask(PUT)

    assert is_lost(mia.world, member, PUT) is False
    assert (mia.send(), mia.waits_us, call.accepted) == (None, PAUSE_US, 0)


def test_a_leader_that_is_no_longer_in_the_cluster_is_out_of_reach():
    world = replace(led_world(), servers=led_world().servers.without("S1"))

    assert leader_for(world, "S2") is None


def test_a_member_trusts_the_leader_that_it_knows_and_a_client_without_one_gets_the_latest():
    assert [leader_for(two_leaders(), member) for member in ("S1", "S2", None)] == ["S1", "S3", "S3"]
    assert leader_for(broken(two_leaders(), crashed=["S3"]), None) == "S1"
    assert leader_for(broken(crashed=["S1"]), None) is None


def test_an_answer_needs_no_link_if_the_member_gives_it_or_there_is_no_member():
    world = broken(paused=["S1", "S3"], cuts=[("S2", "S1"), ("S2", "S3")])

    assert [answer_reaches(world, "S2", member) for member in (None, "S1", "S2", "S3")] == [True, False, True, False]
    assert answer_reaches(world, "S1", "S1")


# Writes


def test_a_write_is_answered_only_when_the_member_has_applied_it():
    mia = client_of("S2")
    call = accepted_write(mia)
    assert (call.accepted, mia.waits_us) == (1, DEADLINE_US)

    mia.world = stages()["applied by the leader"]
    mia.hear(applied(2), action=Heartbeat("S1"))
    assert (call.outcome, mia.waits_us) == (None, 1000)
    assert (mia.send(), call.outcome, mia.waits_us) == (None, None, 1000)

    mia.world = stages()["applied by all"]
    assert (mia.send(), call.outcome, mia.caller.due_us) == (None, PutResponse(2), None)


@pytest.mark.parametrize(
    ("member", "stage"), [("S1", "applied by the leader"), (None, "applied by the leader"), ("S2", "one more")]
)
def test_a_write_is_answered_at_once_if_no_member_is_behind(member, stage):
    mia = client_of(member)
    call = accepted_write(mia)
    mia.world = stages()[stage]

    mia.hear(applied(2))

    assert (call.outcome, mia.caller.due_us) == (PutResponse(2), None)


@pytest.mark.parametrize(
    ("own_entry", "applied_index"),
    [((2, 1), 3), ((3, 1), 2), ((2, 2), 2), ((4, 1), 4)],
    ids=["a later entry", "an earlier entry", "another leader's entry", "an entry that is not committed"],
)
def test_a_write_is_recognized_by_the_index_and_term_of_its_entry(own_entry, applied_index):
    mia = client_of("S1")
    call = accepted_write(mia, *own_entry)
    mia.world = stages()["one more"]

    mia.hear(applied(applied_index))

    assert (call.outcome, mia.waits_us) == (None, DEADLINE_US)


@pytest.mark.parametrize(("index", "outcome"), [(2, PutResponse(2)), (3, None), (-1, None)])
def test_a_client_believes_a_page_that_applies_too_early_if_the_entry_is_in_its_log(index, outcome):
    mia = client_of(None)
    call = accepted_write(mia)
    mia.world = on_a_page(stages()["appended"])

    mia.hear(applied(index))

    assert call.outcome == outcome


def test_an_accepted_write_is_never_sent_again_and_ends_as_unknown():
    mia = client_of("S2")
    call = accepted_write(mia)
    mia.world = stages()["one more"]  # the member has applied that index, but the leader's reply never came

    assert (mia.send(at_us=call.begun_us + DEADLINE_US - 1), call.outcome, mia.waits_us) == (None, None, 1)
    assert mia.send() is None
    assert isinstance(call.outcome, Unknown)
    assert (call.outcome.waited_us, call.outcome.why, mia.caller.due_us) == (DEADLINE_US, "", None)


def test_a_rejected_write_is_sent_again_after_a_pause():
    mia = client_of("S2")
    mia.ask(PUT)
    mia.send()
    assert mia.waits_us == ANSWER_US

    mia.hear(Rejected("S3"))

    assert (mia.waits_us, mia.send()) == (PAUSE_US, Propose("S1", PUT))


def test_the_answers_to_an_equal_write_of_another_client_are_ignored():
    mia = client_of("S2")
    call = mia.ask(PUT)
    mia.send()

    mia.hear(Rejected("S3"), Accepted(2, 1), action=Propose("S1", PUT))

    assert (call.accepted, mia.waits_us) == (0, ANSWER_US)


def test_the_next_call_does_not_take_the_reply_to_the_previous_one():
    mia = client_of("S1", stages()["applied by all"])
    accepted_write(mia)
    mia.hear(applied(2))

    second = accepted_write(mia, index=3)
    mia.world = stages()["one more"]
    mia.send(at_us=2000)

    assert second.outcome is None


def test_a_call_that_has_ended_stays_as_it_is():
    mia = client_of("S1", stages()["applied by all"])
    mia.hear(applied(2), action=Heartbeat("S1"))  # before the first call
    call = accepted_write(mia)
    mia.send(at_us=call.begun_us + DEADLINE_US + 1)

    mia.hear(Rejected(None), applied(2))

    assert (type(call.outcome), mia.caller.due_us) == (Unknown, None)


def test_a_write_to_a_crashed_leader_is_lost_even_if_the_next_leader_comes_in_time():
    mia = client_of("S2", broken(crashed=["S1"]))
    call = mia.ask(PUT)
    assert (mia.send(), mia.waits_us) == (None, DEADLINE_US)

    mia.world = two_leaders()
    assert [mia.send(at_us=2000), mia.send()] == [None, None]
    assert (type(call.outcome), call.outcome.why) == (Unknown, "")


@pytest.mark.parametrize(("request_", "served"), [(PUT, False), (LeaseKeepAlive(7), True)], ids=["unserved", "renewal"])
def test_renewals_and_the_writes_of_unserved_clients_wait_for_the_next_leader(request_, served):
    mia = client_of("S2", broken(crashed=["S1"]), served=served)
    mia.ask(request_)
    assert (mia.send(), mia.waits_us) == (None, PAUSE_US)

    mia.world = two_leaders()
    assert mia.send() == Propose("S3", request_)


def test_a_write_stays_with_a_paused_leader_although_the_member_learns_of_a_new_one():
    mia = client_of("S2", broken(paused=["S1"]))
    call = mia.ask(PUT)
    assert (mia.send(), mia.waits_us, call.accepted) == (None, PAUSE_US, 1)

    mia.world = broken(two_leaders(), paused=["S1"])
    assert (mia.send(), mia.waits_us) == (None, PAUSE_US)

    mia.world = two_leaders()
    assert mia.send() == Propose("S3", PUT)


def test_a_write_does_not_wait_for_a_leader_that_pauses_after_it_has_rejected_the_write():
    mia = client_of("S2")
    mia.ask(PUT)
    mia.send()
    mia.hear(Rejected("S3"))

    mia.world = broken(two_leaders(), paused=["S1"])

    assert mia.send() == Propose("S3", PUT)


def test_like_etcds_client_it_cannot_know_that_a_write_has_reached_no_leader():
    mia = client_of("S2", s2_without_a_leader())
    call = mia.ask(PUT)

    mia.send(at_us=call.begun_us + DEADLINE_US - 5)
    assert mia.waits_us == 5  # the last pause ends at the deadline
    mia.send()

    assert isinstance(call.outcome, Unknown)
    assert (call.outcome.waited_us, call.outcome.why) == (DEADLINE_US, "context deadline exceeded")


# Reads


@pytest.mark.parametrize(
    ("request_", "how"),
    [
        (Range("x"), "read-index"),
        (STALE_READ, "local"),
        (Txn(), "local"),
        (Txn(success=[STALE_READ], failure=[STALE_READ]), "local"),
        (Txn(success=[STALE_READ], failure=[Range("x")]), "read-index"),
        (Txn(success=[Range("x")], failure=[STALE_READ]), "read-index"),
        (Txn(success=[STALE_READ, PUT]), "read-index"),
        (LeaseLeases(), "read-index"),
    ],
    ids=str,
)
def test_a_read_is_local_only_if_all_of_it_may_be_stale(request_, how):
    assert how_to_read(request_) == how


@pytest.mark.parametrize(
    ("member", "request_", "crashed", "sent"),
    [
        ("S3", Range("x"), [], Read("S1", "mia#1", "read-index")),
        ("S3", STALE_READ, [], Read("S3", "mia#1", "local")),
        ("S3", STALE_READ, ["S1", "S2"], Read("S3", "mia#1", "local")),
        (None, STALE_READ, ["S1"], Read("S2", "mia#1", "local")),
        ("S3", Range("x"), ["S1"], None),
        ("S3", STALE_READ, ["S3"], None),
        (None, STALE_READ, ["S1", "S2", "S3"], None),
    ],
    ids=str,
)
def test_a_stale_read_goes_to_the_member_and_any_other_to_the_leader(member, request_, crashed, sent):
    mia = client_of(member, broken(crashed=crashed))
    mia.ask(request_)

    assert (mia.send(), mia.waits_us) == (sent, ANSWER_US if sent else PAUSE_US)


@pytest.mark.parametrize(("waiting", "is_repeated"), [(["ann#1", "mia#1"], False), (["ann#1", "zoe#1"], True)])
def test_a_read_is_repeated_only_if_the_leader_has_forgotten_it(waiting, is_repeated):
    mia, cluster = client_of("S2"), quiet_cluster()
    mia.ask(Range("x"))
    mia.send()
    for name in waiting:
        cluster.read("S1", name=name)
    mia.world = cluster.world

    assert mia.send() == (Read("S1", "mia#2") if is_repeated else None)


def test_a_new_read_does_not_wait_for_one_that_the_client_has_given_up():
    mia, cluster = client_of("S2"), quiet_cluster()
    first = mia.ask(Range("x"))
    cluster.perform(mia.send())
    mia.world = cluster.world
    mia.send(at_us=first.begun_us + DEADLINE_US)

    mia.ask(Range("x"))

    assert (first.outcome, mia.send()) == (TIMED_OUT, Read("S1", "mia#2"))


@pytest.mark.parametrize(
    ("read_id", "cuts", "value"),
    [("mia#1", [], b"1"), ("mia#1", [("S1", "S2")], None), ("ann#1", [], None), ("zoe#1", [], None)],
    ids=str,
)
def test_a_read_ends_when_its_own_answer_reaches_the_member(read_id, cuts, value):
    mia = client_of("S2")
    call = mia.ask(Range("x"))
    mia.send()
    mia.world = broken(cuts=cuts)

    mia.hear(ReadDone(read_id, 2, store_after(PUT)))

    assert (call.outcome and call.outcome.kvs[0].value) == value
