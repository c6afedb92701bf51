"""If a broken Raft has two leaders of one term, `leaders` lists both, and `leader` refuses to choose."""

import pytest

from raft_lab import Cluster, KVServer, Server, without
from raft_lab.sim import ActionRefused, UnknownName
from raft_lab.view.lab import requests


def with_two_leaders(server=Server):
    cluster = Cluster(3, server=without(server, "one vote per term"))
    cluster.timeout("S1")
    cluster.timeout("S2")
    for candidate in ("S1", "S2"):
        cluster.deliver(candidate, "S3")
        cluster.deliver("S3", candidate)
    return cluster


@pytest.mark.parametrize("server", [Server, KVServer])
def test_the_cluster_names_both(server):
    cluster = with_two_leaders(server)
    assert cluster.leaders == ["S1", "S2"]
    assert "S1 and S2 lead term 1" in repr(cluster)


def test_the_table_names_both_even_if_one_is_cut_off():
    cluster = with_two_leaders()
    cluster.partition(["S1"])
    assert list(cluster.tables.leaders.leader) == ["nobody", "S1", "S1 and S2"]


def test_the_leader_is_refused_until_only_one_is_left():
    cluster = with_two_leaders()
    with pytest.raises(UnknownName, match=r"S1 and S2 lead the same term.*cluster\.leaders"):
        cluster.reconfigure(learners={cluster.leader})
    assert cluster.servers == ("S1", "S2", "S3")
    cluster.crash("S1")
    assert (cluster.leader, cluster.leaders) == ("S2", ["S2"])
    cluster.crash("S2")
    assert (cluster.leader, cluster.leaders) == (None, [])


def test_a_request_without_a_server_goes_to_the_first():
    cluster = with_two_leaders()
    cluster.propose("set x 1")
    assert [cluster[name].log.last_index for name in ("S1", "S2")] == [2, 1]


@pytest.mark.parametrize("name", ["S1", "S2"])
def test_waiting_for_one_of_them_is_over_at_once(name):
    cluster = with_two_leaders()
    step = cluster.now
    cluster.run_until(leader=name, max_steps=5)
    assert cluster.now is step


@pytest.mark.parametrize("leader", [False, "S3"])
def test_waiting_for_something_else_takes_its_time(leader):
    cluster = with_two_leaders()
    cluster.partition({"S1"}, {"S2", "S3"})
    assert cluster.run_until(leader=leader, at_most_ms=100) is None


def test_the_lab_says_why_nothing_is_committed():
    cluster = with_two_leaders()
    cluster.partition({"S1"}, {"S2"}, {"S3"})
    with pytest.raises(ActionRefused, match="Entry 1 waits"):
        requests.run_until(cluster, "commit")
