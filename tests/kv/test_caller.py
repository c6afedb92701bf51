"""One client with a session: which server it asks, when it asks again, and which answers it believes."""

import pytest

from kv.quiet import ByHand, broken, led_world, on_a_page, store_after
from raft_lab import Command
from raft_lab.kv import Put, Range, Txn, Unknown
from raft_lab.kv.clients.call import Caller
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT
from raft_lab.kv.protocol.requests import LeaseGrant, LeaseTimeToLive, RegisterClient
from raft_lab.kv.protocol.responses import PutResponse
from raft_lab.raft.clients import EXPIRED
from raft_lab.raft.state import Accepted, Applied, ReadDone, Rejected
from raft_lab.sim.actions import Crash, Heartbeat, Propose, Read, TransferLeadership

PUT = Put("x", "1")
ANSWER_US, PAUSE_US, DEADLINE_US = 300_000, 30_000, 7_000_000


@pytest.fixture
def mia():
    return ByHand(Caller("mia", ["S1", "S2", "S3"]))


def applied(seq, reply=None, client="mia"):
    return Applied(9, Command(PUT, client, seq), reply)


def open_session(client):
    request = client.send()
    assert (request.op, request.seq) == (RegisterClient(), 0)
    client.hear(Accepted(8, 1), applied(0, client=request.client))
    return request.client


def write_under_way(client):
    """Return a call whose command the client has just sent in an open session."""
    call = client.ask(PUT)
    open_session(client)
    client.send()
    return call


# Writes and sessions


def test_a_new_client_has_nothing_to_do(mia):
    mia.hear(Accepted(8, 1), action=Propose("S1", PUT))

    assert (mia.caller.call, mia.caller.due_us) == (None, None)


def test_the_first_write_opens_a_session_and_only_writes_are_numbered(mia):
    first = mia.ask(PUT)
    assert (mia.waits_us, open_session(mia), mia.waits_us) == (0, "mia", 0)
    assert mia.send() == Propose("S1", PUT, "mia", 1)
    mia.hear(Accepted(9, 1), applied(1, PutResponse(2)))
    assert (first.outcome, mia.caller.due_us) == (PutResponse(2), None)

    read = mia.ask(Range("x"))
    second = mia.ask(PUT)

    assert mia.send() == Propose("S1", PUT, "mia", 2)
    assert [call.is_read for call in (first, read, second)] == [False, True, False]


def test_a_command_without_an_answer_goes_to_each_server_in_turn_with_the_same_number(mia):
    call = write_under_way(mia)

    again = [(mia.waits_us, mia.send()) for _ in range(3)]

    assert again == [(ANSWER_US, Propose(server, PUT, "mia", 1)) for server in ("S2", "S3", "S1")]
    assert call.asked == {"S1", "S2", "S3"}


@pytest.mark.parametrize(
    "answer",
    [applied(2, client="ann"), applied(2, client="zoe"), applied(1), applied(3), applied(0), ReadDone("", 9, None)],
    ids=["ann's", "zoe's", "an earlier command", "a later command", "a copy of the opening", "a read"],
)
def test_a_write_ignores_the_replies_to_other_requests(mia, answer):
    write_under_way(mia)
    call = mia.ask(Put("x", "2"))
    mia.send()

    mia.hear(answer, action=Heartbeat("S1"))

    assert (call.outcome, mia.waits_us) == (None, ANSWER_US)


def test_only_a_server_that_was_asked_can_answer(mia):
    call = write_under_way(mia)

    mia.hear(applied(1, PutResponse(2)), action=Heartbeat("S2"))

    assert call.outcome is None


def test_a_crash_breaks_the_connection_so_the_restarted_server_cannot_answer(mia):
    call = write_under_way(mia)
    mia.send()

    mia.hear(action=Crash("S1"))
    mia.hear(applied(1, PutResponse(2)), action=Heartbeat("S1"))

    assert (call.outcome, call.asked) == (None, {"S2"})


def test_the_first_reply_ends_the_call_and_later_ones_change_nothing(mia):
    call = write_under_way(mia)
    mia.send()

    mia.hear(applied(1, PutResponse(2)), action=Heartbeat("S1"))  # the first server was only slow
    mia.hear(Rejected("S3"), applied(1, EXPIRED))

    assert (call.outcome, mia.caller.due_us) == (PutResponse(2), None)


def test_after_its_session_has_expired_a_client_sends_the_command_again_under_a_new_name(mia):
    call = write_under_way(mia)

    for old, new in (("mia", "mia.1"), ("mia.1", "mia.2")):
        mia.hear(Accepted(9, 1), applied(1, EXPIRED, old))
        assert (call.outcome, call.accepted, mia.waits_us) == (None, 0, 0)
        assert open_session(mia) == new
        assert mia.send() == Propose("S1", PUT, new, 1)


def test_if_the_session_expires_between_two_copies_of_a_command_the_outcome_is_unknown(mia):
    call = write_under_way(mia)
    mia.hear(Accepted(9, 1))
    mia.send()

    mia.hear(Accepted(10, 2), applied(1, EXPIRED))

    assert isinstance(call.outcome, Unknown)
    assert (call.outcome.request, call.outcome.waited_us, mia.caller.due_us) == (PUT, ANSWER_US, None)


# Finding the leader


@pytest.mark.parametrize("named", [None, "S1"], ids=["no leader", "itself"])
def test_if_a_server_names_no_other_leader_the_client_pauses_and_tries_the_next(mia, named):
    write_under_way(mia)

    mia.hear(Rejected(named))

    assert (mia.waits_us, mia.send().server) == (PAUSE_US, "S2")


def test_if_servers_name_each_other_the_client_pauses_every_second_time(mia):
    write_under_way(mia)
    hops = []

    for named in ("S3", "S1", "S3", None, "S3", "S1"):
        mia.hear(Rejected(named))
        hops.append((mia.waits_us, mia.send().server))

    assert hops == [(0, "S3"), (PAUSE_US, "S1")] * 3


@pytest.mark.parametrize(
    "request_",
    [
        Propose("S1", PUT, "ann", 1),
        Propose("S1", PUT, "zoe", 1),
        Read("S1", "ann#1"),
        Read("S1", "zoe#1"),
        TransferLeadership("S1", "S2"),
    ],
    ids=str,
)
def test_what_a_server_tells_another_client_is_ignored(mia, request_):
    mia.ask(Range("x"))
    mia.send()
    call = write_under_way(mia)

    mia.hear(Accepted(9, 1), Rejected("S3"), action=request_)

    assert (call.accepted, mia.caller.target, mia.waits_us) == (0, "S1", ANSWER_US)


@pytest.mark.parametrize("first", ["S3", "S9"], ids=["crashed", "not started yet"])
def test_a_server_that_refuses_the_connection_costs_one_pause(first):
    mia = ByHand(Caller("mia", [first, "S2"]), broken(crashed=["S3"]))
    call = mia.ask(Range("x"))

    assert (mia.send(), mia.waits_us) == (None, PAUSE_US)
    assert (mia.send().server, call.asked) == ("S2", {"S2"})


def test_a_client_follows_a_redirect_to_a_new_server_and_then_returns_to_those_that_it_knows():
    mia = ByHand(Caller("mia", ["S1", "S2"]))
    mia.ask(Range("x"))
    mia.send()

    mia.hear(Rejected("S3"))

    assert [mia.send().server, mia.send().server] == ["S3", "S1"]


# Reads


@pytest.mark.parametrize(
    ("request_", "how"),
    [
        (Range("x"), "read-index"),
        (Range("x", serializable=True), "local"),
        (Txn(success=[Range("x")]), "read-index"),
        (LeaseTimeToLive(7), "read-index"),
    ],
    ids=["linearizable", "serializable", "transaction", "lease"],
)
def test_a_read_needs_no_session_and_each_attempt_has_its_own_name(mia, request_, how):
    mia.ask(request_)

    assert [mia.send(), mia.send()] == [Read("S1", "mia#1", how), Read("S2", "mia#2", how)]


@pytest.mark.parametrize(
    ("read_id", "is_page", "counts"),
    [
        ("mia#2", False, True),
        ("mia#1", False, False),
        ("zoe#2", False, False),
        ("mia#2", True, True),
        ("mia#1", True, True),
        ("zoe#2", True, False),
    ],
)
def test_only_the_latest_attempt_of_a_read_counts_except_on_a_page(mia, read_id, is_page, counts):
    mia.world = on_a_page(led_world()) if is_page else led_world()
    call = mia.ask(Range("x"))
    mia.send()
    mia.send()

    mia.hear(ReadDone(read_id, 2, store_after(PUT)))

    assert (call.outcome and call.outcome.kvs[0].value) == (b"1" if counts else None)


def test_a_late_answer_to_a_read_does_not_end_the_next_write(mia):
    mia.ask(Range("x"))
    mia.send()
    call = write_under_way(mia)

    mia.hear(ReadDone("mia#1", 2, store_after()))

    assert call.outcome is None


def test_the_time_that_a_lease_has_left_counts_from_the_answer(mia):
    call = mia.ask(LeaseTimeToLive(7))
    mia.send(at_us=4_000_000)

    mia.hear(ReadDone("mia#1", 2, store_after(LeaseGrant(10, 7))))

    assert call.outcome.ttl == 6


# Giving up


@pytest.mark.parametrize(("late_us", "outcome"), [(-1, None), (0, TIMED_OUT), (1, TIMED_OUT)])
def test_a_read_times_out_seven_seconds_after_it_began(mia, late_us, outcome):
    call = mia.ask(Range("x"))

    sent = mia.send(at_us=call.begun_us + DEADLINE_US + late_us)

    assert (call.outcome, sent is None) == (outcome, outcome is not None)


def test_a_write_that_no_server_has_accepted_has_certainly_not_happened(mia):
    call = write_under_way(mia)  # a server has accepted only the command that opens the session

    mia.send(at_us=call.begun_us + DEADLINE_US)

    assert call.outcome == NO_LEADER


def test_a_write_that_is_in_some_log_may_still_happen(mia):
    call = write_under_way(mia)
    mia.hear(Accepted(9, 1))

    mia.send(at_us=call.begun_us + DEADLINE_US)

    assert isinstance(call.outcome, Unknown)
    assert (call.outcome.request, call.outcome.waited_us, call.outcome.why) == (PUT, DEADLINE_US, "")


@pytest.mark.parametrize(
    ("details", "says"), [((), "0 s"), ((1_500_000,), "1.5 s"), ((100_000, "Socket closed"), "0.1 s (Socket closed)")]
)
def test_an_unknown_outcome_says_how_long_the_client_waited_and_why_it_stopped(details, says):
    assert str(Unknown(PUT, *details)).startswith(f"no answer to put x 1 within {says}: it may have happened")
