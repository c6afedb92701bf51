"""A new leader starts every lease again, on the engine and on a page."""

import pytest

from kv.quiet import QUIET, settle
from raft_lab import Cluster, Command, as_server, check_linearizable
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
