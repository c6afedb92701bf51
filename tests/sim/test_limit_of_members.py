"""The limit of servers counts members, and not those that have been removed."""

import pytest

from raft_lab import Cluster
from raft_lab.sim import ActionRefused
from raft_lab.sim.actions.requests import MAX_SERVERS, MAX_SERVERS_EVER

pytestmark = pytest.mark.slow


def test_removed_learners_make_room_and_the_run_can_be_saved(tmp_path):
    cluster = Cluster(3)
    cluster.elect("S1")
    for number in range(MAX_SERVERS):
        cluster.run_until(cluster.reconfigure(learners=[f"L{number}"]))
        cluster.run_until(cluster.reconfigure(remove=f"L{number}"))
    assert len(cluster.servers) == MAX_SERVERS + 3
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").world == cluster.world


def test_a_full_cluster_can_replace_a_voter():
    cluster = Cluster(MAX_SERVERS)
    cluster.elect("S1")
    cluster.run_until(cluster.reconfigure(remove="S2"))
    cluster.run_until(cluster.reconfigure(learners=["new"]))
    assert len(cluster["S1"].configuration.members) == MAX_SERVERS
    with pytest.raises(ActionRefused, match="at most 25 servers as members"):
        cluster.reconfigure(learners=["new", "S2"])


def test_all_servers_together_have_a_limit_too():
    cluster = Cluster(3)
    for number in range(MAX_SERVERS_EVER - 3):
        cluster.boot(f"L{number}")
    with pytest.raises(ActionRefused, match="including those that it has removed"):
        cluster.boot("last")
