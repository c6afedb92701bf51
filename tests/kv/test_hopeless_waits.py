"""A wait that nothing can end is refused soon, with its cause. A wait that can end is not."""

import pytest

from raft_lab import ActionRefused
from raft_lab.kube import Electors
from raft_lab.kv import KV, Clients, DeleteRange, Pause, WatchCreate
from raft_lab.kv.clients.concurrency import acquire

pytestmark = pytest.mark.slow


@pytest.fixture
def store():
    store = KV(3)
    store.wait(0.1)
    return store


def take_lock(store):
    with store.lock("path"):
        pass


def campaign(store):
    store.election("path").campaign("Ada")


def refusal_of(wait, store):
    steps_before = len(store.cluster.tape)
    with pytest.raises(ActionRefused) as refused:
        wait(store)
    assert len(store.cluster.tape) - steps_before < 3000
    return str(refused.value)


def a_follower(store):
    return next(name for name in store.cluster.servers if name != store.cluster.leader)


@pytest.mark.parametrize("wait", [take_lock, campaign])
def test_a_key_without_a_lease_is_named(store, wait):
    store.put("path/1", "value")
    store.put("path/2", lease=store.lease(300))

    assert "path/1 is ahead in the queue, and has no lease" in refusal_of(wait, store)
    assert store.get("path/", prefix=True).count == 2


def test_it_is_also_named_behind_another_waiter_and_beside_pods(store):
    store.put("path/plain")
    Electors(store.cluster).start("pod-a")
    Clients(store.cluster).start(acquire("path", store.lease(10).keep_alive().id))
    store.wait(0.2)

    assert "path/plain is ahead" in refusal_of(take_lock, store)


@pytest.mark.parametrize("ttl", [3, 3600])
def test_a_holder_that_keeps_its_lease_alive_is_named(store, ttl):
    with KV(store.cluster).lock("path", ttl=ttl) as turn:
        assert f"{turn.key.decode()} is ahead in the queue, and its lease is kept alive" in refusal_of(take_lock, store)
        assert store.get("path/", prefix=True).count == 1


def test_a_lease_that_outlasts_the_call_is_named(store):
    store.put("path/1", lease=store.lease(86_400))

    assert "lasts another 86,39" in refusal_of(take_lock, store)


@pytest.mark.parametrize(
    ("fault", "cause"),
    [
        (lambda cluster, member: cluster.partition({member}), "is cut off from the leader"),
        (lambda cluster, member: cluster.crash(member), "has crashed"),
        (lambda cluster, _: cluster.partition({"S1"}, {"S2"}, {"S3"}), "no server can reach enough voters"),
    ],
)
def test_a_fault_that_keeps_the_change_away_is_named(store, fault, cause):
    member = a_follower(store)
    store.put("x", lease=store.lease(2))
    client = KV(store.cluster, member=member)
    watch = client.watch("x")
    fault(store.cluster, member)

    assert cause in refusal_of(lambda client: client.ask(watch), client)


def test_a_program_that_waits_for_a_key_that_nobody_writes_is_refused(store):
    def wait_for_x():
        yield (yield WatchCreate("x"))

    assert "No other program is running" in refusal_of(lambda store: store.run(wait_for_x()), store)


def test_a_lock_waits_for_a_lease_that_expires(store):
    store.put("path/1", lease=store.lease(6))

    take_lock(store)

    assert store.cluster.time_ms > 6000


def test_a_lock_waits_for_a_holder_whose_renewals_no_longer_arrive(store):
    member = a_follower(store)
    store.put("path/1", lease=KV(store.cluster, member=member).lease(9).keep_alive())
    store.wait(0.5)
    store.cluster.crash(member)

    take_lock(store)

    assert store.cluster.time_ms > 9000


def test_a_lock_waits_for_a_program_that_deletes_the_key_later(store):
    def delete_later():
        yield Pause(5_000_000)
        yield DeleteRange("path/1")

    store.put("path/1")
    Clients(store.cluster).start(delete_later())

    take_lock(store)

    assert store.cluster.time_ms > 5000
