"""Leases, locks and elections, as the clients of a simulated cluster use them."""

import pytest

from kv.quiet import quiet_cluster, requests_in
from raft_lab.kv import KV, Clients, EtcdError, Event, KeyValue, Put, Range, Unknown, WatchCreate
from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.concurrency import SessionExpired, Turn
from raft_lab.kv.clients.process import Pause, ReadClock, Within
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.requests import LeaseKeepAlive, LeaseLeases
from raft_lab.kv.protocol.responses import LeaseKeepAliveResponse, RangeResponse, WatchResponse


@pytest.fixture
def cluster():
    return quiet_cluster(1)


@pytest.fixture
def store(cluster):
    return KV(cluster)


def queue_of(store, name="door"):
    return [kv.key for kv in store.get(f"{name}/", prefix=True, sort_by="create").kvs]


def join(cluster, lease_id):
    """Let a new client with a new lease ask for the lock "door". Return its process and its lease."""
    lease = KV(cluster).lease(60, id=lease_id)
    process = Clients(cluster).start(concurrency.acquire("door", lease.id))
    cluster.run(1)
    return process, lease


def renewal_times_us(cluster):
    steps = cluster.history
    return [step.schedule.now_us for step in steps if isinstance(getattr(step.action, "op", None), LeaseKeepAlive)]


# Leases


def test_a_handle_has_the_id_and_the_duration_that_the_store_has_granted(store):
    lease = store.lease(1, id=255)

    assert (int(lease), lease.ttl, repr(lease)) == (255, 2, "<lease ff of 2 s>")


def test_a_handle_renews_inspects_and_revokes_its_lease(store):
    lease = store.lease(5)
    store.put("x", lease=lease)
    store.wait(1)
    left = lease.time_to_live()

    assert (left.ttl, left.keys, lease.time_to_live(keys=True).keys) == (4, (), (b"x",))
    assert (lease.keep_alive_once(), lease.time_to_live().ttl) == (5, 5)
    assert (lease.revoke().revision, store.get("x").count, lease.keep_alive_once()) == (3, 0, 0)


def test_a_lease_is_renewed_at_once_and_three_times_per_ttl_while_it_is_kept_alive(cluster, store):
    lease = store.lease(3)
    assert lease.let_go() is lease.keep_alive().keep_alive() is lease
    store.wait(2.5)
    lease.let_go()
    store.wait(1)
    lease.keep_alive()
    store.wait(1.2)
    lease.revoke()

    assert renewal_times_us(cluster) == [0, 1_000_000, 2_000_000, 3_500_000, 4_500_000]
    assert Clients(cluster).processes == []


def test_renewals_go_on_after_errors_until_one_ttl_has_passed_without_an_answer():
    program = concurrency.keep_alive(7, ttl=3)
    renewal, clock = LeaseKeepAlive(7), ReadClock()

    assert (next(program), program.send(0), program.send(0)) == (clock, clock, Within(3_000_000, renewal))
    assert (program.send(LeaseKeepAliveResponse(ttl=3)), program.send(100_000)) == (clock, Pause(1_000_000))
    assert (next(program), program.send(1_100_000)) == (clock, Within(2_000_000, renewal))
    assert (program.throw(EtcdError("UNAVAILABLE", "")), program.send(1_200_000)) == (clock, Pause(500_000))
    assert (next(program), program.send(1_700_000)) == (clock, Within(1_400_000, renewal))
    assert (program.throw(Unknown(renewal)), program.send(3_100_000)) == (clock, clock)
    with pytest.raises(StopIteration, match="NO_ANSWER"):
        program.send(3_100_000)


# The queue


def test_the_first_client_gets_the_lock_with_one_request(cluster):
    first, _ = join(cluster, 0x1F)

    assert first.result == Turn(b"door/1f", 2)
    assert len([call for call in Clients(cluster).asked if call.client == first.name]) == 1


def test_each_client_watches_only_the_one_before_it_and_waits_for_all_earlier_ones(cluster):
    (_, first), (_, second), (third, _) = [join(cluster, lease_id) for lease_id in (9, 8, 7)]
    watches = Clients(cluster).watches
    assert [watch.request for watch in watches] == [
        WatchCreate("door/9", start_revision=4),
        WatchCreate("door/8", start_revision=5),
    ]

    second.revoke()
    cluster.run(1)
    assert (third.done, watches[1].ended, watches[2].request.key) == (False, True, b"door/9")

    first.revoke()
    cluster.run(1)
    assert third.result == Turn(b"door/7", 4)


@pytest.mark.parametrize("comes_back", [False, True], ids=["its key is gone", "its key is a new one"])
def test_a_client_that_has_lost_its_place_while_waiting_does_not_get_the_lock(cluster, store, comes_back):
    (_, first), (second, lease) = join(cluster, 1), join(cluster, 0x1F)
    lease.revoke()
    if comes_back:
        store.put("door/1f")

    first.revoke()

    with pytest.raises(SessionExpired, match="lease 1f was over before it was the turn of door/1f"):
        Clients(cluster).finish(second)


def test_a_waiting_client_keeps_its_place_when_its_value_changes(cluster, store):
    (_, first), (second, _) = join(cluster, 1), join(cluster, 2)
    store.put("door/2", "new", ignore_lease=True)

    first.revoke()

    assert Clients(cluster).finish(second) == Turn(b"door/2", 3)


def test_a_name_need_not_be_text_even_in_an_error(cluster, store):
    store.put(b"\xff/first")
    process = Clients(cluster).start(concurrency.acquire(b"\xff", (lease := store.lease(60, id=1)).id))
    cluster.run(1)
    lease.revoke()
    store.delete(b"\xff/first")

    with pytest.raises(SessionExpired, match=r"\\xff/1"):
        Clients(cluster).finish(process)


@pytest.mark.parametrize(
    ("response", "looks_again"),
    [
        (WatchResponse(events=(Event("PUT", KeyValue(b"door/1")),)), False),
        (WatchResponse(events=(Event("PUT", KeyValue(b"door/1")), Event("DELETE", KeyValue(b"door/1")))), True),
        (WatchResponse(canceled=True, compact_revision=9), True),
    ],
    ids=["put", "deleted", "compacted"],
)
def test_a_waiting_client_looks_at_the_queue_again_after_a_deletion_or_a_compaction(response, looks_again):
    program = concurrency.wait_for_earlier_keys(b"door/", revision=5)
    look = next(program)
    watch = BaseWatch(program.send(RangeResponse(6, (KeyValue(b"door/1"),))))
    assert (look.limit, look.max_create_revision, watch.request.start_revision) == (1, 4, 7)
    assert program.send(watch) is watch

    assert (program.send((response,)), watch.ended) == (look if looks_again else watch, looks_again)


# Locks


def test_a_lock_has_its_own_lease_which_is_kept_alive_and_then_revoked(cluster, store):
    with store.lock("door", ttl=2) as turn:
        store.wait(3)
        assert queue_of(store) == [turn.key]

    assert (queue_of(store), store.ask(LeaseLeases()).leases, Clients(cluster).processes) == ([], (), [])


def test_a_lock_leaves_the_lease_that_it_was_given_as_it_is(cluster, store):
    lease = store.lease(5, id=7)

    with store.lock("door", lease) as turn:
        assert (turn, store.get("door/7").kvs[0].lease, Clients(cluster).processes) == (Turn(b"door/7", 2), 7, [])

    assert (queue_of(store), lease.time_to_live().ttl) == ([], 5)


def test_after_an_error_the_lock_is_free_and_its_lease_is_left_to_expire(cluster, store):
    with pytest.raises(ZeroDivisionError), store.lock("door"):
        _ = 1 / 0

    [lease] = cluster["S1"].machine.data.leases.values()
    assert (queue_of(store), lease.ttl, Clients(cluster).processes) == ([], 10, [])


def test_a_holder_that_has_lost_the_lock_does_not_release_a_later_turn(store):
    lease = store.lease(5, id=7)

    @store.lock("door", lease)
    def lose_the_turn_and_join_again():
        store.delete("door/7")
        store.put("door/7")

    with pytest.raises(SessionExpired, match="'door'"):
        lose_the_turn_and_join_again()

    assert queue_of(store) == [b"door/7"]


def test_a_lock_can_decorate_a_function_and_be_taken_again(store):
    @store.lock("door")
    def look():
        return len(queue_of(store))

    store.put("x")  # no warning: the lock is in use

    assert [look(), look(), len(queue_of(store))] == [1, 1, 0]


def test_a_lock_says_whether_it_is_held_and_how_to_take_it(store):
    lock = store.lock("door")
    with lock:
        assert repr(lock) == "<lock 'door': held>"

    assert repr(lock).startswith("<lock 'door': not held")
    with pytest.raises(AttributeError, match=r"a lock has no 'acquire'.* with store\.lock"):
        lock.acquire()


def test_a_lock_that_was_never_taken_warns_once_before_the_next_write(store):
    lock = store.lock("door")
    store.get("x")
    with store.lock("other"):
        store.put("x")  # the client holds some lock, so it knows how to take one

    with pytest.warns(UserWarning, match="The lock 'door' has not been taken") as warnings:
        store.put("x")
    store.put("x")

    assert (len(warnings), lock.name) == (1, "door")


def test_a_lock_that_is_thrown_away_warns(store):
    with pytest.warns(UserWarning, match="The lock 'door' has not been taken"):
        store.lock("door")


@pytest.mark.parametrize("method", ["lock", "election"])
def test_a_number_in_place_of_a_lease_is_refused(store, method):
    with pytest.raises(TypeError, match="write ttl=10"):
        getattr(store, method)("door", 10)


def test_a_lock_that_was_lost_is_an_error_at_the_end_of_its_block(store):
    def outlast_the_lease():
        with store.lock("door", store.lease(2)):
            store.wait(4)

    @store.lock("door")
    def delete_the_key():
        store.delete("door/", prefix=True)

    for lose_the_lock in (outlast_the_lease, delete_the_key):
        with pytest.raises(SessionExpired, match="another client may have taken"):
            lose_the_lock()


# Elections


def test_a_candidate_leads_from_its_campaign_until_it_resigns(store):
    election = store.election("boss", store.lease(5, id=7))
    assert (election.leader(), election.turn, election.proclaim("early")) == (None, None, False)
    assert "not a candidate" in repr(election)

    assert election.campaign("mia") == election.turn == Turn(b"boss/7", 2)
    assert repr(election) == "<election 'boss': this client won it at revision 2>"
    assert election.proclaim("still mia") is True
    assert election.leader() == KeyValue(b"boss/7", b"still mia", create_revision=2, mod_revision=3, version=2, lease=7)

    assert [election.resign(), election.turn, election.leader(), election.resign()] == [True, None, None, False]


@pytest.mark.parametrize(("again", "shown"), [("second", b"second"), ("", b"first")])
def test_a_leader_that_campaigns_again_keeps_its_turn(store, again, shown):
    election = store.election("boss", store.lease(5, id=7))
    turn = election.campaign("first")
    election.proclaim("first")
    store.put("boss/0", "the next candidate")
    asked = len(requests_in(store.connection.cluster))

    assert election.campaign(again) == turn
    assert len(requests_in(store.connection.cluster)) - asked == (2 if again else 1)
    assert (election.leader().value, election.leader().lease) == (shown, 7)


def test_a_leader_whose_lease_has_ended_has_nothing_to_proclaim_or_to_give_up(store):
    election = store.election("boss")
    election.campaign("mia")

    election.lease.revoke()

    assert (election.lease.ttl, election.proclaim("back"), election.resign()) == (60, False, False)


def test_a_leader_forgets_its_turn_when_it_learns_that_it_leads_no_longer(store):
    election = store.election("boss")
    election.campaign("mia")
    election.lease.revoke()

    assert (election.proclaim("back"), election.turn) == (False, None)
    assert "won" not in repr(election)


def test_resigning_removes_the_key_of_an_interrupted_campaign(store):
    election = store.election("boss", store.lease(5, id=7))
    store.ask(Put("boss/7", "mia", lease=7))

    assert (election.resign(), store.ask(Range("boss/7")).count) == (False, 0)
