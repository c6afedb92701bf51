"""The client of a real etcd, against mock members: failover, retries, passwords, and watches.

`test_connect.py` and `test_failover.py` check the main cases against real members.
"""

import threading

import pytest

from kv.mock_members import (
    DEADLINE,
    LEARNER,
    LONG_S,
    NO_LEADER,
    NO_USER,
    REFUSED,
    SOCKET_CLOSED,
    TIMED_OUT,
    Failure,
    MockEtcd,
    WatchCall,
)
from raft_lab import ActionRefused, UnknownName
from raft_lab.kv import KV, EtcdError, Event, KeyValue, Pause, Put, Range, Unknown, WatchCreate
from raft_lab.kv.clients.process import Within, one_request
from raft_lab.kv.protocol.requests import LeaseKeepAlive
from raft_lab.kv.protocol.responses import WatchResponse
from raft_lab.kv.remote import failures

A, B, C = "a.invalid:1", "b.invalid:2", "c.invalid:3"
CREATED, COMPACTED = WatchResponse(4, created=True), WatchResponse(canceled=True, compact_revision=9)


@pytest.fixture(autouse=True)
def etcd(monkeypatch):
    return MockEtcd(monkeypatch)


@pytest.fixture
def connect(etcd):
    """Return a function that connects to A, B and C, or to the given members, and forgets the calls for that."""
    stores = []

    def connected(*addresses, **options):
        stores.append(KV.connect(*(addresses or (A, B, C)), **options))
        etcd.asked()
        return stores[-1]

    yield connected
    for store in stores:
        store.close()


@pytest.fixture
def threads(monkeypatch):
    """Let each new thread run to its end before its creator goes on, and return the list of these threads."""
    started, start = [], threading.Thread.start

    def start_and_join(thread):
        started.append(thread)
        start(thread)
        thread.join(LONG_S)

    monkeypatch.setattr(threading.Thread, "start", start_and_join)
    return started


def change_at(revision):
    return WatchResponse(revision, events=(Event("PUT", KeyValue(b"x", mod_revision=revision)),))


# Connecting


@pytest.mark.parametrize(
    ("given", "members"),
    [([A], [A]), ([f"http://{A}/, {B}", f"https://{C}"], [A, B, C]), (["[::1]:65535"], ["[::1]:65535"])],
)
def test_addresses_may_be_written_as_etcdctl_takes_them(etcd, connect, given, members):
    store = connect(*given)

    assert (list(etcd), repr(store)) == (members, f"<KV: etcd at {', '.join(members)}>")


@pytest.mark.parametrize(
    "wrong", ["", "host", ":1", "host:", "host:x", "host:0", "host:65536", "host:99999", "unix:///a:1", "https://a"]
)
def test_what_is_no_address_is_refused_before_any_channel_is_opened(etcd, wrong):
    with pytest.raises(ValueError, match="is no address: it takes host and port"):
        KV.connect(A, wrong)

    assert not etcd


def test_an_address_is_text():
    with pytest.raises(TypeError, match="an address is text"):
        KV.connect(2379)


@pytest.mark.parametrize("wrong", [0, -1, "5", None])
def test_a_timeout_is_a_number_above_zero(wrong):
    with pytest.raises(ValueError, match="timeout is a number of seconds above 0"):
        KV.connect(A, timeout=wrong)


def test_tls_is_used_if_an_address_or_a_certificate_asks_for_it(etcd, connect, tmp_path):
    files = {name: tmp_path / name for name in ("cacert", "cert", "key")}
    for name, file in files.items():
        file.write_bytes(name.encode())
    nothing = dict.fromkeys(["root_certificates", "certificate_chain", "private_key"])

    def tls(*addresses, **options):
        connect(A, *addresses, **options)
        return etcd[A].tls

    assert tls(f"http://{B}") is None
    assert tls(f"https://{B}") == nothing
    assert tls(cacert=files["cacert"]) == nothing | {"root_certificates": b"cacert"}
    assert tls(cert=files["cert"], key=str(files["key"])) == nothing | {
        "certificate_chain": b"cert",
        "private_key": b"key",
    }


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_channels_take_responses_of_any_size_and_notice_a_hanging_member_within_15_seconds(etcd, connect, scheme):
    connect(f"{scheme}://{A}")
    options = etcd[A].options

    assert (options["grpc.max_receive_message_length"], options["grpc.http2.max_pings_without_data"]) == (-1, 0)
    assert options["grpc.keepalive_time_ms"] + options["grpc.keepalive_timeout_ms"] < 15_000
    assert options["grpc.http2.ping_timeout_ms"] == options["grpc.keepalive_timeout_ms"]


@pytest.mark.parametrize("failure", [REFUSED, TIMED_OUT, Failure("UNIMPLEMENTED", "Method not found!")], ids=repr)
def test_the_first_request_goes_to_the_first_member_that_reports_its_status(etcd, connect, failure):
    etcd[A].failures = [failure]
    etcd[B].status["errors"] = ["memberID:1 alarm:NOSPACE"]

    connect().put("x")

    assert etcd.asked() == [B]


@pytest.mark.parametrize(("scheme", "security"), [("http", "without TLS"), ("https", "with TLS")])
def test_if_no_member_answers_the_error_has_the_reason_and_the_channels_are_closed(etcd, scheme, security):
    etcd[A].failures, etcd[B].failures = [DEADLINE], [REFUSED]

    with pytest.raises(ConnectionError, match=rf"at {A}, {B} \(Connection refused\); is one running there, {security}"):
        KV.connect(f"{scheme}://{A}", B)
    assert [channel.is_closed for channel in etcd.values()] == [True, True]


def test_a_member_that_refuses_the_user_is_not_taken_for_down(etcd):
    etcd[A].failures = [NO_USER]

    with pytest.raises(EtcdError, match="user name is empty"):
        KV.connect(A, B)


def test_a_closed_connection_refuses_every_request(etcd, connect):
    store = connect()
    store.close()

    for ask in (lambda: store.put("x"), lambda: store.watch("x"), store.connection.members):
        with pytest.raises(ActionRefused, match=r"was closed; KV\.connect opens another one"):
            ask()
    assert [channel.is_closed for channel in etcd.values()] == [True] * 3


def test_a_real_etcd_has_no_history_and_sets_its_own_limits(etcd, connect):
    store = connect()
    etcd[A].failures = [Failure("INVALID_ARGUMENT", "etcdserver: too many operations in txn request")]

    with pytest.raises(ActionRefused, match="no history"):
        store.history()
    with pytest.raises(EtcdError, match="too many operations"):
        store.txn(success=[Put(str(number)) for number in range(129)])
    assert etcd.asked() == [A]


# The status of members


def test_the_status_has_what_each_member_reports(etcd, connect):
    store = connect()
    etcd[A].status = {
        "header": {"member_id": 7, "revision": 5},
        "leader": 7,
        "raftTerm": 2,
        "raftIndex": 9,
        "raftAppliedIndex": 8,
    }
    etcd[B].status = {"header": {"member_id": 8, "revision": 4}, "leader": 7, "isLearner": True, "errors": ["a", "b"]}
    etcd[C].failures = [REFUSED]

    leader, learner, down = store.connection.members()

    assert leader == {
        "member": A,
        "is leader": True,
        "is learner": False,
        "raft term": 2,
        "raft index": 9,
        "raft applied index": 8,
        "revision": 5,
        "errors": "",
    }
    assert (learner["is leader"], learner["is learner"], learner["errors"]) == (False, True, "a, b")
    assert (down["member"], down["revision"], down["errors"]) == (C, None, "is down")


@pytest.mark.parametrize(("member_id", "leader", "leads"), [(1, 1, True), (1, 2, False), (0, 0, False)])
def test_a_member_leads_if_it_names_itself(etcd, connect, member_id, leader, leads):
    etcd[A].status = {"header": {"member_id": member_id, "revision": 1}, "leader": leader}

    assert connect(A).connection.members()[0]["is leader"] is leads


@pytest.mark.parametrize(("failure", "revision"), [(None, 2), (NO_LEADER, 0)], ids=repr)
def test_if_the_status_lacks_the_revision_a_local_read_finds_it(etcd, connect, failure, revision):
    store = connect(A)
    store.put("x")
    etcd[A].status, etcd[A].failures = {}, [None, failure]

    assert store.connection.members()[0]["revision"] == revision
    probe, _, _ = etcd.details[-1]
    assert (probe.serializable, probe.count_only) == (True, True)


# Reads and writes


def test_every_call_waits_for_five_seconds_unless_the_user_chooses_otherwise(etcd, connect):
    for options, seconds in (({}, 5), ({"timeout": 0.5}, 0.5)):
        lease = connect(**options).lease(10)

        assert (lease.keep_alive_once(), lease.revoke().revision) == (10, 1)
        assert [timeout for _, timeout, _ in etcd.details] == [seconds] * 3


@pytest.mark.parametrize("request_", [Range("x"), LeaseKeepAlive(7)], ids=str)
def test_reads_and_renewals_go_round_until_a_member_serves_them_and_then_stay_there(etcd, connect, request_):
    store = connect()
    etcd[A].failures, etcd[B].failures, etcd[C].failures = [DEADLINE], [SOCKET_CLOSED] * 2, [LEARNER] * 2

    assert store.ask(request_).revision == 1
    assert (etcd.asked(), etcd.clock.pauses) == ([A, B, C, C, A], [0.1])  # a round begins where the last one ended

    store.ask(request_)
    assert etcd.asked() == [A]


def test_members_that_hang_leave_time_to_renew_a_short_lease_at_another(etcd, connect):
    store = connect()
    etcd[A].failures = [Failure("DEADLINE_EXCEEDED", seconds=1)]
    etcd[B].failures = [Failure("DEADLINE_EXCEEDED", seconds=1)]

    store.run(one_request(Within(3_000_000, LeaseKeepAlive(7))))

    assert [timeout for _, timeout, _ in etcd.details] == [1, 1, 1]
    assert etcd.asked() == [A, B, C]


@pytest.mark.parametrize(("seconds", "attempts"), [(4.5, 2), (5, 2), (5.5, 1)])
def test_a_read_is_repeated_until_more_than_the_timeout_has_passed(etcd, connect, seconds, attempts):
    store = connect(A)
    etcd[A].failures = [Failure("UNAVAILABLE", "Socket closed", seconds)] * 3

    with pytest.raises(EtcdError, match="Socket closed"):
        store.get("x")
    assert etcd.asked() == [A] * attempts


@pytest.mark.parametrize(
    ("three_failures", "text"),
    [
        ((REFUSED, NO_LEADER, TIMED_OUT), "etcdserver: no leader"),
        ((REFUSED, DEADLINE, SOCKET_CLOSED), f"no answer within 0.05 s from any of {A}, {B}, {C}"),
        ((SOCKET_CLOSED, SOCKET_CLOSED, REFUSED), f"no answer (Connection refused) from any of {A}, {B}, {C}"),
    ],
    ids=["etcd's words", "a timeout", "the last reason"],
)
def test_a_read_that_no_member_serves_fails_with_the_most_helpful_reason(etcd, connect, three_failures, text):
    store = connect(timeout=0.05)
    for channel, failure in zip(etcd.values(), three_failures, strict=True):
        channel.failures = [Failure(failure.code().name, failure.text, seconds=1)]

    with pytest.raises(EtcdError) as raised:
        store.get("x")
    assert raised.value == EtcdError("UNAVAILABLE", text)


@pytest.mark.parametrize("request_", [Range("x"), Put("x")], ids=str)
def test_etcds_refusal_is_final(etcd, connect, request_):
    store = connect()
    etcd[A].failures = [Failure("PERMISSION_DENIED", "etcdserver: permission denied")]

    with pytest.raises(EtcdError) as raised:
        store.ask(request_)
    assert (raised.value.code, etcd.asked()) == ("PERMISSION_DENIED", [A])


def test_if_the_only_member_is_a_learner_its_refusal_is_final(etcd, connect):
    store = connect(A)
    etcd[A].failures = [LEARNER]

    with pytest.raises(EtcdError, match="not supported for learner"):
        store.get("x")


@pytest.mark.parametrize("failure", [REFUSED, NO_LEADER, LEARNER], ids=repr)
def test_a_write_goes_to_the_next_member_if_it_has_certainly_not_happened(etcd, connect, failure):
    store = connect(A, B)
    etcd[A].failures = [failure]

    assert [store.put("x").revision, store.put("x").revision] == [2, 3]
    assert etcd.asked() == [A, B, B]


def test_a_write_goes_to_each_member_at_most_once(etcd, connect):
    store = connect()
    for channel in etcd.values():
        channel.failures = [REFUSED]

    with pytest.raises(EtcdError, match=r"no answer \(Connection refused\)"):
        store.put("x")
    assert etcd.asked() == [A, B, C]


def test_a_write_that_may_have_happened_is_not_repeated_and_the_next_one_avoids_that_member(etcd, connect, threads):
    store = connect()
    for channel in etcd.values():
        channel.failures = [SOCKET_CLOSED]

    for _ in range(3):
        with pytest.raises(Unknown):
            store.put("x")

    etcd[A].watch_calls = [WatchCall(CREATED, COMPACTED)]
    assert store.watch("x").server == A
    assert (store.put("x").revision, etcd.asked()) == (2, [A, B, C, A])


@pytest.mark.parametrize(
    ("failure", "waited_us", "why"),
    [
        (Failure("DEADLINE_EXCEEDED", "Deadline Exceeded", 5.3), 5_000_000, ""),
        (Failure("UNKNOWN", "context deadline exceeded", 4.96), 5_000_000, ""),
        (Failure("UNAVAILABLE", "etcdserver: request timed out", 1.23), 1_200_000, "request timed out"),
        (Failure("CANCELLED", "", 0.001), 100_000, "CANCELLED"),
    ],
    ids=repr,
)
def test_an_unknown_outcome_has_the_rounded_wait_and_the_reason(etcd, connect, failure, waited_us, why):
    store = connect()
    etcd[A].failures = [failure]

    with pytest.raises(Unknown) as raised:
        store.put("x")
    assert (raised.value.request, raised.value.waited_us, raised.value.why) == (Put("x"), waited_us, why)


@pytest.mark.parametrize(
    ("code", "text", "is_our_timeout", "reason"),
    [
        ("DEADLINE_EXCEEDED", "Deadline Exceeded", True, "no answer in time"),
        ("UNKNOWN", "context deadline exceeded", True, "no answer in time"),
        ("DEADLINE_EXCEEDED", "etcdserver: request timed out", False, "request timed out"),
        ("CANCELLED", "context canceled", False, "context canceled"),
        ("UNAVAILABLE", "errors resolving: [field:hostname error: not found]", False, "not found"),
    ],
)
def test_the_clients_own_timeout_is_told_from_other_failures(code, text, is_our_timeout, reason):
    error = EtcdError(code, text)

    assert failures.is_our_timeout(error) is is_our_timeout
    assert failures.short_reason(error) == reason


# Passwords


@pytest.mark.parametrize("problem", ["user name is empty", "invalid auth token", "revision of auth store is old"])
def test_a_user_logs_in_when_etcd_asks_for_a_token_and_then_always_sends_it(etcd, connect, problem):
    store = connect(A, user="mia", password="secret")
    etcd[A].failures = [Failure("UNAUTHENTICATED", f"etcdserver: {problem}")]

    assert store.lease(10).keep_alive_once() == 10

    assert [method for _, method in etcd.calls] == ["LeaseGrant", "Authenticate", "LeaseGrant", "LeaseKeepAlive"]
    assert [metadata for _, _, metadata in etcd.details] == [{}, {}, {"token": "mia/secret"}, {"token": "mia/secret"}]


@pytest.mark.parametrize(
    ("user", "refusals", "methods"),
    [
        ("", [NO_USER], ["Put"]),
        ("mia", [Failure("PERMISSION_DENIED", "etcdserver: permission denied")], ["Put"]),
        ("mia", [NO_USER, Failure("INVALID_ARGUMENT", "etcdserver: authentication failed")], ["Put", "Authenticate"]),
        ("mia", [NO_USER, None, NO_USER], ["Put", "Authenticate", "Put"]),
    ],
    ids=["no user", "no permission", "wrong password", "refused again"],
)
def test_a_client_logs_in_at_most_once_and_only_if_that_can_help(etcd, connect, user, refusals, methods):
    store = connect(A, user=user)
    etcd[A].failures = list(refusals)

    with pytest.raises(EtcdError, match=refusals[-1].text):
        store.put("x")
    assert [method for _, method in etcd.calls] == methods


# Programs


def test_a_program_gets_responses_and_errors_and_waits_in_real_time(etcd, connect, monkeypatch):
    def program():
        try:
            yield Put("x", "1")
        except Unknown:
            nothing = yield Pause(250_000)
        return nothing, (yield Range("x")).count

    store, waits = connect(), []
    etcd[A].failures = [SOCKET_CLOSED]
    monkeypatch.setattr(threading.Event, "wait", lambda _, seconds: waits.append(seconds))

    assert store.run(program()) == (None, 0)
    store.wait(3)
    assert waits == [0.25, 3]


@pytest.mark.parametrize("by", ["stop", "close"])
def test_a_program_in_the_background_ends_in_the_middle_of_its_pause(etcd, connect, by):
    began, ended, threads = threading.Event(), threading.Event(), []

    def sleeper():
        try:
            threads.append(threading.current_thread())
            began.set()
            yield Pause(3_600_000_000)
            threads.clear()
        finally:
            ended.set()

    connection, program = connect().connection, sleeper()
    handle = connection.begin(program)
    assert began.wait(LONG_S)

    connection.stop(handle) if by == "stop" else connection.close()

    assert ended.wait(LONG_S)
    assert [thread.daemon for thread in threads] == [True]  # it cannot keep Python from exiting


@pytest.mark.parametrize(
    ("error", "closes", "is_reported"),
    [(EtcdError("UNAVAILABLE", ""), False, False), (ValueError(), True, False), (ValueError(), False, True)],
    ids=["etcd's error", "a closed channel", "a mistake"],
)
def test_a_program_in_the_background_reports_only_its_own_mistakes(
    connect, threads, monkeypatch, error, closes, is_reported
):
    def failing():
        yield Range("x")
        if closes:
            store.close()
        raise error

    store, reported = connect(), []
    monkeypatch.setattr(threading, "excepthook", reported.append)

    store.connection.begin(failing())

    assert (len(threads), bool(reported)) == (1, is_reported)


# Watches


def test_a_watch_continues_at_the_next_member_with_the_first_missing_revision(etcd, connect, threads):
    calls = [
        WatchCall(CREATED, SOCKET_CLOSED),
        WatchCall(CREATED, change_at(6), NO_LEADER),
        WatchCall(CREATED, change_at(8), None),  # this stream ends without an error, so the watch stays there
        WatchCall(CREATED, COMPACTED, change_at(9)),
    ]
    etcd[B].watch_calls, etcd[C].watch_calls, etcd[A].watch_calls = calls[:1], calls[1:2], calls[2:]

    watch = connect().watch("x", prev_kv=True, member=B)

    assert [call.request for call in calls] == [WatchCreate("x", start_revision=n, prev_kv=True) for n in (0, 5, 7, 9)]
    assert (watch.responses, watch.ended, watch.server) == ([change_at(6), change_at(8), COMPACTED], True, A)
    assert [call.metadata for call in calls] == [{}] * 4  # like a plain watch in Go, it does not ask for a leader
    assert (etcd.clock.pauses, etcd.asked()) == ([0.1] * 3, [])
    assert [list(call.later_requests) for call in calls] == [[]] * 4  # each stream was closed
    assert [(thread.daemon, thread.is_alive()) for thread in threads] == [(True, False)]


def test_a_watch_begins_at_the_member_in_use(etcd, connect, threads):
    etcd[A].failures, etcd[B].watch_calls = [REFUSED], [WatchCall(CREATED, COMPACTED)]

    assert connect().watch("x").server == B


@pytest.mark.parametrize("member", [f"http://{C}", f" {C}/"])
def test_the_member_of_a_watch_is_written_as_for_connect(etcd, connect, threads, member):
    etcd[C].watch_calls = [WatchCall(CREATED, COMPACTED)]

    assert connect().watch("x", member=member).server == C


@pytest.mark.parametrize("member", ["S1", "d.invalid:4", 1])
def test_a_watch_at_an_unknown_member_is_refused(connect, member):
    with pytest.raises(UnknownName, match=f"{A}, {B}, {C}"):
        connect().watch("x", member=member)


def test_a_watch_renews_the_users_token_first(etcd, connect, threads):
    store = connect(A, user="mia", password="secret")
    etcd[A].failures, etcd[A].watch_calls = [NO_USER], [call := WatchCall(CREATED, COMPACTED)]

    store.connection.watch(WatchCreate("x"), None, needs_leader=True)

    assert call.metadata == {"hasleader": "true", "token": "mia/secret"}


@pytest.mark.parametrize(
    ("refusals", "says"),
    [
        ([], "no answer within 0.001 s"),
        ([SOCKET_CLOSED, REFUSED], r"no answer \(Connection refused\)"),
        ([REFUSED, NO_LEADER, REFUSED], "etcdserver: no leader"),
    ],
    ids=["silence", "the last reason", "etcd's words"],
)
def test_a_watch_that_no_member_accepts_fails_with_the_most_helpful_reason(etcd, connect, threads, refusals, says):
    etcd[A].watch_calls = list(calls := [WatchCall(refusal) for refusal in refusals])

    with pytest.raises(EtcdError, match=says):
        connect(A, timeout=0.001).watch("x")
    assert all(call.is_canceled for call in calls[-1:])
    assert len(etcd.clock.pauses) == len(refusals)  # its thread ends at once when the channel is closed


def test_a_program_waits_until_its_watch_has_something_new(etcd, connect):
    def program():
        watch = yield WatchCreate("x")
        for revision in (5, 6):
            call.items.put(change_at(revision))
            received.append((yield watch))
        watch.cancel()

    etcd[A].watch_calls, received = [call := WatchCall(CREATED)], []

    connect(timeout=LONG_S).connection.begin(program())

    assert call.thread_ends()
    assert (received, call.is_canceled) == ([(change_at(5),), (change_at(6),)], True)


def test_a_listener_hears_of_each_response_until_it_is_removed(etcd, connect):
    etcd[A].watch_calls = [call := WatchCall(CREATED)]
    store, seen = connect(timeout=LONG_S), []
    watch = store.watch("x")

    def listener():
        seen.append(watch.revision)
        if len(seen) == 2:
            stop()

    stop = store.connection.follow(watch, listener)
    for response in (change_at(5), change_at(6), change_at(7), COMPACTED):
        call.items.put(response)

    assert call.thread_ends()
    assert seen == [5, 6]


@pytest.mark.parametrize("by", ["cancel", "close"])
def test_a_watch_that_was_canceled_or_whose_connection_was_closed_tries_no_other_member(etcd, connect, by):
    etcd[A].watch_calls, etcd[B].watch_calls = [call := WatchCall(CREATED)], [unused := WatchCall(CREATED, COMPACTED)]
    store = connect(timeout=LONG_S)
    watch = store.watch("x")

    watch.cancel() if by == "cancel" else store.close()
    call.items.put(SOCKET_CLOSED)

    assert call.thread_ends()
    assert not unused.opened.is_set()


def test_a_watch_that_is_canceled_during_a_failover_also_cancels_its_new_stream(etcd, connect):
    etcd[A].watch_calls, etcd[B].watch_calls = [old := WatchCall(CREATED)], [new := WatchCall()]
    watch = connect(timeout=LONG_S).watch("x")
    new.before_opening = watch.cancel

    old.items.put(SOCKET_CLOSED)

    assert new.thread_ends()
    assert new.is_canceled
