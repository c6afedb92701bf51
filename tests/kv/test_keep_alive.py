"""`keep_alive` is as patient as etcd's Go client, and its handle says when it has stopped."""

import pytest

from kv.quiet import quiet_cluster, settle
from raft_lab.kv import KV
from raft_lab.kv.clients.concurrency import SessionExpired
from raft_lab.kv.protocol.requests import LeaseRevoke

any_client = pytest.mark.parametrize("member", [None, "S2"], ids=["finds the leader", "asks only S2"])


@pytest.fixture
def cluster():
    return quiet_cluster()


def outage(store, seconds):
    for name in store.cluster.servers:
        store.cluster.crash(name)
    store.wait(seconds)
    for name in store.cluster.servers:
        store.cluster.restart(name)
    store.cluster.elect("S3")


@any_client
@pytest.mark.parametrize(
    ("ttl", "outage_s", "survives"), [(5, 3, True), (5, 6, False), (30, 25, True), (30, 31, False)]
)
def test_a_lease_survives_only_an_outage_that_is_shorter_than_its_ttl(cluster, member, ttl, outage_s, survives):
    store = KV(cluster, member=member)
    lease = store.lease(ttl).keep_alive()
    store.put("lock", "Ben", lease=lease)
    store.wait(0.6)

    outage(store, outage_s)
    assert (lease.is_kept_alive, store.get("lock").count) == (survives, 1)
    assert ("gave up" in repr(lease)) is not survives

    store.wait(ttl + 2)
    assert (lease.is_kept_alive, store.get("lock").count) == (survives, int(survives))


def test_the_handle_goes_back_with_its_cluster_and_can_start_again(cluster):
    store = KV(cluster)
    lease = store.lease(2).keep_alive()
    before = cluster.now
    outage(store, 3)
    after = cluster.now

    cluster.goto(before)
    assert (lease.is_kept_alive, repr(lease)) == (True, "<lease 1 of 2 s>")
    cluster.goto(after)
    assert not lease.is_kept_alive

    lease.keep_alive()
    store.wait(5)
    assert (lease.is_kept_alive, repr(lease), lease.keep_alive_once()) == (True, "<lease 1 of 2 s>", 2)
    assert (lease.let_go().is_kept_alive, repr(lease)) == (False, "<lease 1 of 2 s>")


def test_the_handle_learns_at_the_next_renewal_that_its_lease_was_revoked(cluster):
    store = KV(cluster)
    lease = store.lease(3).keep_alive()
    store.wait(0.1)
    store.ask(LeaseRevoke(lease.id))
    assert lease.is_kept_alive

    store.wait(1)
    assert (lease.is_kept_alive, "refused" in repr(lease)) == (False, True)


def test_the_first_renewal_does_not_wait(cluster):
    store = KV(cluster)
    store.put("lock", "Ben", lease=(lease := store.lease(6)))
    store.wait(5)

    lease.keep_alive()
    store.wait(3)

    assert store.get("lock").count == 1


def test_a_member_repeats_a_renewal_that_its_leader_has_lost(cluster):
    store = KV(cluster, member="S2")
    lease = store.lease(3).keep_alive()
    cluster.run_until(lambda: cluster["S1"].log.last_index > cluster["S1"].commit_index)
    cluster.crash("S1")
    for message in cluster.messages:
        cluster.drop(message)
    cluster.elect("S3")
    settle(cluster)

    store.wait(8)

    assert lease.is_kept_alive


def test_a_lock_that_was_lost_inside_its_block_says_so(cluster):
    store = KV(cluster)

    @store.lock("door", ttl=2)
    def work_through_an_outage():
        outage(store, 3)
        store.wait(4)

    with pytest.raises(SessionExpired, match="'door' ended inside"):
        work_through_an_outage()


def test_a_renewal_may_take_longer_than_other_calls(cluster):
    store = KV(cluster)
    lease = store.lease(30).keep_alive()
    store.wait(1)
    for follower in ("S2", "S3"):
        cluster.set_latency("S1", follower, ms=8000)

    store.wait(45)

    assert lease.is_kept_alive


def test_a_client_waits_quietly_for_its_member_that_is_cut_off(cluster):
    store = KV(cluster, member="S2")
    store.lease(10).keep_alive()
    cluster.run_until(lambda: cluster["S1"].log.last_index > cluster["S1"].commit_index)  # the first renewal
    fault = cluster.partition({"S2"})

    store.wait(5)

    assert cluster.now.id - fault.id < 200
