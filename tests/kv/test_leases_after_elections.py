"""A new leader starts every lease again, on the engine and on a page."""

import pytest

from kv.quiet import QUIET, settle
from raft_lab import Cluster, Command, Timing, as_server, check_linearizable
from raft_lab.kv import KV, KVServer, etcd
from raft_lab.kv.protocol.requests import LeaseExtend, LeaseGrant, LeaseKeepAlive
from raft_lab.one_page import Raft


class Subclass(KVServer):
    volatile = {"own_field": 0}


@pytest.fixture(params=[KVServer, Subclass, as_server(Raft, KVServer)], ids=["engine", "subclass", "page"])
def cluster(request):
    cluster = Cluster(3, server=request.param, timing=QUIET)
    cluster.elect("S1")
    settle(cluster)
    yield cluster
    assert not cluster.violations


def requests_of_the_last_term(state):
    values = [entry.value for _, entry in state.log if entry.term == state.current_term]
    return [value.op for value in values if isinstance(value, Command)]


def test_a_lease_gets_its_full_time_and_one_second_and_then_ends(cluster):
    store = KV(cluster)
    store.put("worker", "alive", lease=store.lease(3))
    store.wait(2)
    cluster.elect("S2")
    store.wait(3.5)
    assert store.get("worker").count == 1
    store.wait(1.1)
    assert store.get("worker").count == 0
    assert check_linearizable(store.history(), etcd()).linearizable


@pytest.mark.parametrize("grant", [LeaseGrant(2), "lease grant 2"], ids=repr)
@pytest.mark.parametrize("restarts_all", [False, True])
def test_a_leader_extends_a_lease_whose_grant_it_has_not_applied(cluster, grant, restarts_all):
    cluster.propose(grant)
    cluster.deliver_all()
    for name in cluster.servers if restarts_all else ["S1"]:
        cluster.crash(name)
        cluster.restart(name)
    cluster.run(5000)
    assert not cluster["S2"].machine.data.leases
    cluster.elect("S2")
    cluster.run(2000)
    assert len(cluster["S2"].machine.data.leases) == 1


def test_no_expiry_and_no_renewal_comes_before_the_extension(cluster):
    cluster.propose(LeaseGrant(2, id=7))
    settle(cluster)
    cluster.crash("S1")
    cluster.run(5000)
    cluster.timeout("S2")
    cluster.run_until(lambda: cluster["S2"].is_leader)
    cluster.heartbeat("S2")
    renewal = cluster.propose(LeaseKeepAlive(7))
    settle(cluster)
    assert requests_of_the_last_term(cluster["S2"]) == [LeaseExtend(), LeaseKeepAlive(7)]
    assert renewal.result.ttl == 2


def test_a_lease_stays_ended_if_the_new_leader_inherits_its_expiry(cluster):
    cluster.propose(LeaseGrant(2))
    settle(cluster)
    grant_index = cluster["S2"].log.last_index
    cluster.run_until(lambda: cluster["S2"].log.last_index > grant_index)
    cluster.crash("S1")
    assert cluster["S2"].machine.data.leases
    cluster.elect("S2")
    settle(cluster)
    assert not cluster["S2"].machine.data.leases


def test_without_leases_a_new_leader_adds_no_command(cluster):
    cluster.propose("put lease grant")
    cluster.propose("no command of etcdctl")
    cluster.deliver_all()
    cluster.elect("S2")
    settle(cluster)
    assert requests_of_the_last_term(cluster["S2"]) == []


def test_a_page_that_refuses_commands_at_first_is_asked_again():
    class Careful(Raft):
        def on_client_request(self, command):
            if self.log[self.commit_index].term == self.current_term:
                super().on_client_request(command)
            else:
                self.host.redirect(None)

    cluster = Cluster(3, server=as_server(Careful, KVServer), timing=QUIET)
    cluster.elect("S1")
    KV(cluster).lease(2)
    cluster.elect("S2")
    settle(cluster)
    assert requests_of_the_last_term(cluster["S2"]) == [LeaseExtend()]


@pytest.mark.parametrize("renewal", [LeaseKeepAlive(7), "lease keep-alive --once 7"], ids=repr)
def test_no_leader_revives_a_lease_whose_renewal_was_refused(cluster, renewal):
    store = KV(cluster)
    store.wait(ms=100)  # so that the lease expires between two heartbeats
    store.put("worker", "alive", lease=store.lease(2, id=7))
    store.wait(2.1)
    assert 7 in cluster["S1"].machine.data.leases

    refused = cluster.propose(renewal)
    cluster.deliver_all()
    cluster.crash("S1")
    cluster.elect("S2")

    assert (refused.result.ttl, store.ask(LeaseKeepAlive(7)).ttl, store.get("worker").count) == (0, 0, 0)
    assert check_linearizable(store.history(), etcd()).linearizable


def test_a_refusal_is_final_even_if_the_grant_had_not_been_committed(cluster):
    cluster.partition({"S1"})
    cluster.propose(LeaseGrant(2, id=7))
    cluster.run(2100)
    refused = cluster.propose(LeaseKeepAlive(7))
    cluster.heal()
    settle(cluster)

    assert (refused.result.ttl, dict(cluster["S1"].machine.data.leases)) == (0, {})


@pytest.mark.parametrize("server", [KVServer, as_server(Raft, KVServer)], ids=["engine", "page"])
@pytest.mark.parametrize(("earlier", "present"), [(2, 1), (0.5, 1), (1, 2), (1, 0.5)])
def test_only_the_clock_of_the_present_leader_ends_a_lease(server, earlier, present):
    speeds = {"S1": earlier, "S2": present}
    timing = Timing(latency_ms=(1, 1), heartbeat_ms=200, election_timeout_ms=(1e6, 2e6), speeds=speeds)
    store = KV(cluster := Cluster(3, server=server, timing=timing))
    cluster.elect("S1")
    store.wait(8)
    store.put("inherited", lease=store.lease(3))
    cluster.crash("S1")
    cluster.elect("S2")
    store.put("new", lease=(lease := store.lease(2)))

    store.wait(0.5 / present)
    assert lease.time_to_live().ttl == 1
    keys_every_2_s = []
    for _ in range(3):
        keys_every_2_s.append([kv.key for kv in store.get("", prefix=True).kvs])
        store.wait(2 / present)

    assert keys_every_2_s == [[b"inherited", b"new"], [b"inherited"], []]
    assert check_linearizable(store.history(), etcd()).linearizable
