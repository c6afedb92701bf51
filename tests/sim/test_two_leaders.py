"""If a broken Raft has two leaders of one term, both are named."""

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
    assert cluster.leader == "S1 and S2"
    assert "S1 and S2 lead term 1" in repr(cluster)


def test_the_table_names_both_even_if_one_is_cut_off():
    cluster = with_two_leaders()
    cluster.partition(["S1"])
    assert list(cluster.tables.leaders.leader) == ["nobody", "S1", "S1 and S2"]


def test_a_call_that_needs_one_server_asks_for_a_choice():
    cluster = with_two_leaders()
    with pytest.raises(UnknownName, match="S1 and S2 lead the same term"):
        cluster.crash(cluster.leader)
    cluster.crash("S1")
    assert cluster.leader == "S2"


def test_a_request_without_a_server_goes_to_the_first():
    cluster = with_two_leaders()
    cluster.propose("set x 1")
    assert [cluster[name].log.last_index for name in ("S1", "S2")] == [2, 1]


def test_waiting_for_the_second_of_them_is_over_at_once():
    cluster = with_two_leaders()
    cluster.deliver("S2", "S3")
    step = cluster.now
    cluster.run_until(leader="S2")
    assert cluster.now is step


def test_the_lab_says_why_nothing_is_committed():
    cluster = with_two_leaders()
    cluster.partition({"S1"}, {"S2"}, {"S3"})
    with pytest.raises(ActionRefused, match="Entry 1 waits"):
        requests.run_until(cluster, "commit")
