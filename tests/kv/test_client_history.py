"""The history of a cluster's clients, and the model of the store against which it is checked.

The step at position n of a run happens at moment 2n. A call that begins after that step has moment 2n + 1.
"""

import pytest

from kv.quiet import QUIET, quiet_cluster, settle, store_after
from raft_lab import Cluster, History, HistoryError, Operation, check_linearizable
from raft_lab.kv import KV, Clients, DeleteRange, KeyValue, Put, Range, Unknown, etcd
from raft_lab.kv.clients.call import Call
from raft_lab.kv.clients.history import LEASES_END, REQUEST, history_of
from raft_lab.kv.clients.process import TimedCall
from raft_lab.kv.protocol.errors import LEASE_NOT_FOUND, NO_LEADER, TIMED_OUT
from raft_lab.kv.protocol.requests import LeaseExpire, LeaseGrant, LeaseKeepAlive, LeaseLeases, LeaseTimeToLive
from raft_lab.kv.protocol.responses import (
    LeaseExpireResponse,
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseLeasesResponse,
    LeaseTimeToLiveResponse,
    PutResponse,
    RangeResponse,
)

PUT = Put("x", "1")


def operations_in(cluster):
    return list(Clients(cluster).history().operations)


def step_that_commits(cluster, index):
    cluster.run_until(lambda: cluster[cluster.leader].commit_index >= index)
    return cluster.now


@pytest.fixture(scope="module")
def path():
    """A run through the steps 0, 2 and 3. Step 1 is on another branch."""
    cluster = quiet_cluster()
    cluster.crash("S3")
    cluster.back()
    cluster.run(1)
    cluster.run(2)
    return cluster.now.path()


# The calls of programs


def test_a_history_has_the_step_and_the_time_of_each_moment(path):
    history = history_of([TimedCall("mia", Call(PUT, 0), called=0)], [], path)

    assert history.steps == (0, 0, 2, 2, 3, 3)
    assert history.times_us == (0, 0, 1000, 1000, 3000, 3000)
    assert history.source == "3 servers, 1 request"


@pytest.mark.parametrize(
    ("outcome", "returned_at_step", "expected"),
    [
        pytest.param(PutResponse(2), 3, {"returned": 4, "result": PutResponse(2)}, id="answered"),
        pytest.param(LEASE_NOT_FOUND, 3, {"returned": 4, "result": LEASE_NOT_FOUND}, id="refused by the store"),
        pytest.param(NO_LEADER, 3, {"returned": 4, "failed": True}, id="no leader"),
        pytest.param(None, None, {}, id="under way"),
        pytest.param(Unknown(PUT), 3, {}, id="unknown"),
        pytest.param(PutResponse(2), 1, {}, id="answered on another branch"),
    ],
)
def test_each_call_becomes_an_operation(path, outcome, returned_at_step, expected):
    timed = TimedCall("mia", Call(PUT, 0, outcome=outcome), called=2, returned=returned_at_step)

    assert history_of([timed], [], path).operations == (Operation("mia", REQUEST, argument=PUT, called=3, **expected),)


def test_a_read_that_timed_out_has_failed(path):
    timed = TimedCall("mia", Call(Range("x"), 0, outcome=TIMED_OUT), called=2, returned=3)

    (read,) = history_of([timed], [], path).operations

    assert read == Operation("mia", REQUEST, argument=Range("x"), called=3, returned=4, failed=True)


def test_reads_that_may_be_stale_are_left_out_and_each_call_comes_after_the_previous_answer():
    store = KV(quiet_cluster(1))
    store.put("x", "1")
    store.get("x", serializable=True)
    store.get("x")

    write, read = store.history().operations

    assert store.history().source.endswith("without 1 serializable read")
    assert (write.argument, read.argument) == (PUT, Range("x"))
    assert write.called < write.returned < read.called < read.returned


def test_a_call_that_its_program_cannot_repeat_is_listed_once_although_it_sent_two_requests():
    cluster, values = quiet_cluster(1), iter(["1"])

    def only_the_first_time():
        for value in values:
            yield Put("x", value)

    Clients(cluster).start(only_the_first_time(), "mia")
    cluster.run(1)
    cluster.back()

    assert [(one.client, one.argument, one.result) for one in operations_in(cluster)] == [("mia", PUT, PutResponse(2))]


# Writes that no program has sent


@pytest.mark.parametrize("command", [PUT, "put x 1"], ids=["request", "words"])
def test_a_proposed_write_lasts_from_just_before_its_step_until_it_is_committed(command):
    cluster = quiet_cluster()
    cluster.run(1)
    cluster.propose(command)
    assert (cluster.now.id, operations_in(cluster)) == (2, [])

    committed = step_that_commits(cluster, 2)
    cluster.run(1)

    assert operations_in(cluster) == [
        Operation("step 2", REQUEST, argument=PUT, called=3, returned=2 * committed.id, result=PutResponse(2))
    ]


def test_proposals_that_change_nothing_are_left_out():
    cluster = quiet_cluster()
    cluster.propose(Put("rejected"), "S2")
    for command in (PUT, Range("x"), DeleteRange("y"), LeaseExpire(), DeleteRange("x"), Range("x")):
        cluster.propose(command)
    settle(cluster)

    assert [(one.argument, one.result.revision) for one in operations_in(cluster)] == [(PUT, 2), (DeleteRange("x"), 3)]


@pytest.mark.parametrize(("winner", "written"), [("S1", [b"a", b"b"]), ("S3", [b"z"])])
def test_a_proposal_whose_entry_another_leader_has_replaced_is_left_out(winner, written):
    cluster = quiet_cluster()
    cluster.propose(Put("a"), "S1")
    cluster.propose(Put("b"), "S1")  # entry 3 of term 1
    cluster.elect("S3", ["S2"])
    cluster.propose(Put("z"), "S3")  # entry 3 of term 2
    for message in cluster.messages:
        cluster.drop(message)

    if winner == "S1":
        cluster.crash("S1")
        cluster.restart("S1")
        cluster.elect("S1", ["S2"])
    settle(cluster)

    assert [operation.argument.key for operation in operations_in(cluster)] == written


# Leases that expire


def test_an_expiry_lasts_from_the_leaders_proposal_until_it_is_committed():
    before = quiet_cluster()
    before.propose(LeaseGrant(2, 7))
    settle(before)
    cluster = Cluster.at(before.world, timing=QUIET, now_us=2_000_000)
    cluster.run(1)
    proposed = cluster.heartbeat("S1")
    committed = step_that_commits(cluster, 3)

    [expiry] = operations_in(cluster)

    assert (expiry.client, expiry.kind, expiry.argument) == ("time", LEASES_END, (7,))
    assert (expiry.called, expiry.returned) == (2 * proposed.parent.id, 2 * committed.id)  # the parent has that time
    assert expiry.result == LeaseExpireResponse(1, (7,))
    assert operations_in(Cluster.at(cluster.world)) == []  # that run begins after the expiry


def test_a_read_that_misses_the_key_of_an_expired_lease_is_linearizable():
    store = KV(quiet_cluster(1))
    store.put("x", "1", lease=store.lease(2))
    store.wait(3)

    assert store.get("x").count == 0
    assert check_linearizable(store.history(), etcd()).linearizable


def test_the_tape_of_a_store_with_leases_gets_no_verdict():
    store = KV(quiet_cluster(1))
    store.put("x", "1", lease=store.lease(2))
    store.get("x")

    with pytest.raises(HistoryError, match=r"store\.history\(\)"):
        check_linearizable(store.cluster)


@pytest.mark.slow
def test_a_history_knows_that_puts_at_a_cut_off_leader_were_not_committed():
    def put(key):
        yield Put(key, "1")

    store = KV(5, seed=0)
    store.put("x", "1")
    cluster, old_leader = store.cluster, store.cluster.leader
    cluster.partition([old_leader])
    for number in range(20):
        Clients(cluster).start(put(f"k{number}"), member=old_leader)
    cluster.run(100)

    history = store.history()
    assert sum(one.unknown for one in history.operations) == len(history.operations) - 1 == 20
    assert history.uncommitted == {one.called for one in history.operations if one.unknown}
    assert check_linearizable(history, etcd(), budget=100)


def test_a_run_that_begins_with_data_is_checked_from_there():
    earlier = KV(quiet_cluster(1))
    earlier.put("x", "1")
    store = KV(Cluster.at(earlier.cluster.world))

    assert store.get("x").count == 1
    assert check_linearizable(store.history(), etcd())


# The model

X = KeyValue(b"x", b"1", create_revision=2, mod_revision=2, version=1, lease=7)
SETUP = [
    (LeaseGrant(10, 7), LeaseGrantResponse(1, 7, 10)),
    (LeaseGrant(20, 8), LeaseGrantResponse(1, 8, 20)),
    (Put("x", "1", lease=7), PutResponse(2)),
]


def operation(request, result=None, called=0):
    kind = LEASES_END if isinstance(request, tuple) else REQUEST
    returned = None if result is None else called + 1
    return Operation("mia", kind, argument=request, called=called, returned=returned, result=result)


def is_possible_after_the_setup(*calls):
    operations = [operation(*call, called=2 * number) for number, call in enumerate([*SETUP, *calls])]
    return check_linearizable(History(operations), etcd()).linearizable


@pytest.mark.parametrize(
    ("request_", "response", "is_possible"),
    [
        (Range("x"), RangeResponse(2, (X,), count=1), True),
        (Range("y"), RangeResponse(3), False),
        (Put("y"), PutResponse(3), True),
        (Put("y"), PutResponse(4), False),
        (Put("y", lease=9), LEASE_NOT_FOUND, True),
        (Put("y", lease=8), LEASE_NOT_FOUND, False),
        (LeaseTimeToLive(7, keys=True), LeaseTimeToLiveResponse(1, 7, 3, 10, (b"x",)), True),
        (LeaseTimeToLive(7, keys=True), LeaseTimeToLiveResponse(2, 7, 10, 10, ()), False),
        (LeaseTimeToLive(7), LeaseTimeToLiveResponse(2, 7, 10, 11), False),
        (LeaseTimeToLive(7), LeaseTimeToLiveResponse(2, 6, 10, 10), False),
        (LeaseTimeToLive(7), LEASE_NOT_FOUND, False),
        (LeaseLeases(), LeaseLeasesResponse(1, (8, 7)), True),
        (LeaseLeases(), LeaseLeasesResponse(2, (7,)), False),
        (LeaseLeases(), LeaseLeasesResponse(2, (7, 9)), False),
        (LeaseKeepAlive(7), LeaseKeepAliveResponse(1, 7, 10), True),
        (LeaseKeepAlive(7), LeaseKeepAliveResponse(2, 7, 0), True),
        (LeaseKeepAlive(7), LeaseKeepAliveResponse(2, 7, 1), False),
        (LeaseKeepAlive(9), LeaseKeepAliveResponse(2, 9, 10), False),
    ],
)
def test_the_model_compares_responses_but_ignores_the_time_that_leases_have_left(request_, response, is_possible):
    assert is_possible_after_the_setup((request_, response)) is is_possible


def test_a_write_without_an_answer_may_have_happened_or_not():
    possible = [is_possible_after_the_setup((Put("y"),), (Range("z"), RangeResponse(at))) for at in (2, 3, 4)]

    assert possible == [True, True, False]


@pytest.mark.parametrize(
    ("expired", "read", "is_possible"),
    [
        ((8, 7), RangeResponse(3), True),
        ((8, 7), RangeResponse(2, (X,), count=1), False),
        ((8,), RangeResponse(2, (X,), count=1), True),
        ((9,), RangeResponse(2, (X,), count=1), False),
    ],
)
def test_only_leases_that_exist_can_expire_and_their_keys_go_with_them(expired, read, is_possible):
    assert is_possible_after_the_setup((expired, LeaseExpireResponse(1, expired)), (Range("x"), read)) is is_possible


def test_the_model_tells_the_checker_which_operations_only_read():
    assert [etcd().reads(operation(request)) for request in (Range("x"), PUT, (7,))] == [True, False, False]


def test_the_model_tells_the_checker_when_the_store_has_passed_a_responses_revision():
    at_revision_3 = store_after(PUT, PUT)
    reads = [operation(Range("y"), RangeResponse(revision)) for revision in (2, 3, 4)]

    assert [etcd().too_late(at_revision_3, read) for read in reads] == [True, False, False]
    assert etcd().too_late(at_revision_3, operation((7,), LeaseExpireResponse(2, (7,)))) is False
