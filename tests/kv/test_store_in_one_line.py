"""`KV(3)` is a whole store, and it ignores none of its arguments in silence."""

import pytest

from raft_lab import KV, Cluster, KVServer


def test_a_number_makes_a_new_cluster_of_that_size():
    store = KV(5)
    assert (len(store.cluster.servers), store.cluster[store.cluster.leader].is_leader) == (5, True)

    store.put("x", "1")
    assert KV(store.cluster).get("x").kvs[0].value == b"1"


def test_it_waits_in_either_unit_but_not_in_both():
    store = KV(Cluster(1, server=KVServer))
    store.wait(1)
    store.wait(seconds=0.5)
    store.wait(ms=20)
    with pytest.raises(TypeError):
        store.wait(1, ms=20)

    assert store.cluster.time_ms == 1520


@pytest.mark.parametrize("ttl", [5, 60])
def test_a_ttl_beside_a_lease_is_refused_even_if_it_equals_the_default(ttl):
    store = KV(1)
    lease = store.lease(10)
    store.election("boss", lease)

    with pytest.raises(TypeError, match=f"ttl={ttl}"):
        store.election("boss", lease, ttl=ttl)
    with pytest.raises(TypeError, match=f"ttl={ttl}"), store.lock("door", lease, ttl=ttl):
        pass


def test_tab_offers_the_cluster_but_not_the_connection():
    assert {"cluster", "connection", "line"} & set(dir(KV(1))) == {"cluster"}


def test_a_subclass_can_keep_its_cluster_in_an_attribute():
    class Mine(KV):
        def __init__(self, cluster):
            super().__init__(cluster)
            self.cluster = cluster

    cluster = Cluster(1, server=KVServer)
    assert Mine(cluster).cluster is cluster
