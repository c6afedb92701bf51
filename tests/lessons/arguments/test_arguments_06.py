"""The examples with which lesson 06 argues for its rules. Those that need no fault also run on a real etcd."""

from contextlib import closing

import pytest

from kv.quiet import QUIET, settle
from raft_lab import Cluster
from raft_lab.kv import KV, DeleteRange, EtcdError, KVServer, Put, Range, Txn, create_revision, mod_revision, version


@pytest.fixture(params=["simulated", pytest.param("real", marks=[pytest.mark.external, pytest.mark.nightly])])
def store(request, tmp_path):
    """Yield the store of the lesson's picture."""
    if request.param == "simulated":
        yield with_tickets(KV(3))
        return
    from kv.real_etcd import RealEtcd  # it needs gRPC

    with RealEtcd(tmp_path) as etcd, closing(KV.connect(etcd.endpoint, timeout=60)) as client:
        yield with_tickets(client)


def with_tickets(store):
    store.put("seat14", "Ben")
    store.put("seat7", "Mia")
    store.put("seat7", "Dan")
    store.delete("seat14")
    store.put("seat7", "Cleo")
    return store


def owners(store, revision=0):
    return [kv.value for kv in store.get("seat", prefix=True, revision=revision).kvs]


def numbers(store, key):
    [kv] = store.get(key).kvs
    return kv.create_revision, kv.mod_revision, kv.version


def first_news(store, revision):
    """Watch the seats from a revision, and return the first response that has changes or cancels the watch."""
    watch = store.watch("seat", prefix=True, revision=revision)
    for _ in range(300):
        store.wait(0.1)
        for response in watch.responses:
            if response.events or response.canceled:
                return response
    raise AssertionError("the watch is silent")


def test_a_compaction_at_4_keeps_ben_and_one_at_6_cancels_the_watch(store):
    assert owners(store, 3) == [b"Ben", b"Mia"]
    assert owners(store, 5) == [b"Dan"]

    store.compact(4, physical=True)
    assert owners(store, 4) == [b"Ben", b"Dan"]
    with pytest.raises(EtcdError, match="compacted"):
        owners(store, 3)
    assert list(map(str, first_news(store, 5).events)) == ["DELETE seat14", "PUT seat7 = Cleo"]

    store.compact(6, physical=True)
    assert first_news(store, 5).canceled
    assert store.get("seat7").revision == 6
    store.put("seat14", "Noor")
    assert list(map(str, first_news(store, 7).events)) == ["PUT seat14 = Noor"]


def test_a_compaction_at_5_keeps_the_deletion():
    store = with_tickets(KV(3))
    store.compact(5)

    assert list(map(str, first_news(store, 5).events)) == ["DELETE seat14", "PUT seat7 = Cleo"]


def test_a_version_comes_back_but_a_mod_revision_does_not(store):
    store.put("seat14", "Noor")

    assert numbers(store, "seat7") == (3, 6, 3)
    assert numbers(store, "seat14") == (7, 7, 1)
    assert not store.txn(mod_revision("seat14") == 2, DeleteRange("seat14")).succeeded
    assert store.txn(version("seat14") == 1, DeleteRange("seat14")).succeeded


def test_a_change_of_seats_takes_one_revision_and_no_change_takes_none(store):
    assert store.txn([], [DeleteRange("seat7"), Put("seat8", "Cleo")]).revision == 7
    assert store.delete("seat7").revision == 7


def test_a_repeated_transaction_fails(store):
    count = Txn([mod_revision("visits") == store.put("visits", "41").revision], [Put("visits", "42")])
    assert [store.ask(count).succeeded for _ in range(2)] == [True, False]

    sale = Txn([create_revision("seat14") == 0], [Put("seat14", "Ben")], [Range("seat14")])
    store.ask(sale)
    assert store.ask(sale).responses[0].kvs[0].value == b"Ben"


def test_a_transaction_refuses_a_worker_that_has_lost_its_lock(store):
    lease = store.lease(500)
    owns_lock = create_revision("lock") == store.put("lock", "Ben", lease=lease).revision
    assert store.txn(owns_lock, Put("seat1", "Ben")).succeeded
    lease.revoke()
    store.put("lock", "Cleo")

    assert not store.txn(owns_lock, Put("seat14", "Ben")).succeeded


@pytest.mark.parametrize("outage_s", [2, 60])
def test_a_lock_of_5_s_goes_6_s_after_the_next_election(outage_s):
    cluster = Cluster(3, server=KVServer, timing=QUIET)
    cluster.elect("S1")
    settle(cluster)
    store = KV(cluster)
    store.put("lock", "Ben", lease=store.lease(5))
    store.wait(1)
    for name in cluster.servers:
        cluster.crash(name)
    store.wait(outage_s)
    for name in cluster.servers:
        cluster.restart(name)
    cluster.elect("S2")

    store.wait(5.7)
    assert store.get("lock").count == 1
    store.wait(0.9)
    assert store.get("lock").count == 0
