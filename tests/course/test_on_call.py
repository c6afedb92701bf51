"""In lesson 03's night on call, it matters when the reader starts each server."""

from __future__ import annotations

import pytest

from raft_lab import Cluster
from raft_lab.earlier.scenes.compaction import _reopening, you_are_on_call


@pytest.fixture
def cluster() -> Cluster:
    return you_are_on_call().cluster


@pytest.mark.parametrize("servers", [("S1", "S2"), ("S2", "S1"), ("S2",)])
def test_starting_s2_at_once_elects_a_leader_without_the_order(cluster: Cluster, servers: tuple[str, ...]) -> None:
    for server in servers:
        cluster.restart(server)
    cluster.run_until(leader=True)

    assert [broken.invariant for _, broken in cluster.violations] == ["Leader Completeness"]
    assert _reopening(cluster).summary.startswith("S3 has won an election without Ben's order.")
    assert "click the start of the timeline" in _reopening(cluster).summary


@pytest.mark.parametrize("compacts", [False, True])
def test_s2_may_start_once_s3_has_the_order(cluster: Cluster, compacts: bool) -> None:
    cluster.restart("S1")
    cluster.run(1000)
    if compacts:
        cluster.compact("S1")
    assert not _reopening(cluster).solved

    cluster.restart("S2")

    assert _reopening(cluster).solved
    assert not cluster.violations


def test_s2_may_start_first_while_s3_is_off(cluster: Cluster) -> None:
    cluster.crash("S3")
    cluster.restart("S1")
    cluster.restart("S2")
    cluster.run(1000)
    cluster.restart("S3")

    assert _reopening(cluster).solved


def test_a_lucky_election_does_not_count(cluster: Cluster) -> None:
    cluster.restart("S1")
    cluster.restart("S2")
    cluster.timeout("S1")
    cluster.deliver_all()

    assert not _reopening(cluster).solved
    assert _reopening(cluster).summary.startswith("Too risky")
    assert [is_reached for _, is_reached in _reopening(cluster).milestones] == [True, True, False]
