"""The story of the first lesson: copies of a price, without a leader and with one."""

from __future__ import annotations

from raft_lab import AppendEntries, Cluster, Command, Entry
from raft_lab.raft import Applied
from raft_lab.sim import scenarios
from raft_lab.sim.copies import Copy
from sim.told import CLUSTER, S1


def prices(cluster: Cluster) -> dict[str, str]:
    return {name: state.machine.data.get("price", "") for name, state in cluster.world.servers.items()}


def to_the_end(cluster: Cluster) -> Cluster:
    """Go on to the last recorded step."""
    cluster.goto(cluster.branches[-1])
    return cluster


def test_a_crash_takes_the_only_copy() -> None:
    cluster = scenarios.only_copy()
    assert prices(cluster) == {"S1": "10"}
    assert prices(to_the_end(cluster)) == {"S1": ""}
    assert [str(step.sentence) for step in cluster.history[2:]] == [S1.loses_data().text, S1.restarts_empty().text]


def test_two_changes_at_the_same_time_leave_copies_that_differ() -> None:
    cluster = scenarios.three_copies()
    assert prices(cluster) == {"S1": "12", "S2": "15", "S3": "10"}
    assert prices(to_the_end(cluster)) == {"S1": "15", "S2": "12", "S3": "15"}
    assert not cluster.messages
    assert str(cluster.now.sentence).endswith(CLUSTER.copies_differ().text)


def test_a_leader_puts_the_changes_in_one_order_and_its_crash_loses_none() -> None:
    cluster = scenarios.copies_with_leader()
    assert cluster.leader == "S1"
    assert set(prices(cluster).values()) == {"10"}

    cluster.run_until(committed="set price 12")
    assert prices(cluster) == {"S1": "15", "S2": "10", "S3": "10"}  # both changes at once

    cluster.crash("S1")
    cluster.run_until(leader=True)
    cluster.run(100)
    assert cluster.leader == "S3"
    assert prices(cluster) == {"S1": "", "S2": "15", "S3": "15"}


def test_copies_promise_nothing_that_could_be_broken() -> None:
    assert not to_the_end(scenarios.three_copies()).violations


def test_a_copy_has_no_terms_and_no_indexes_and_never_campaigns() -> None:
    cluster = Cluster(2, server=Copy)
    step = cluster.propose("set price 10", "S1").step
    command = Command("set price 10")
    assert step.transition.answers == (Applied(0, command, "10"),)
    assert cluster.messages == [AppendEntries("S1", "S2", 0, 0, 0, (Entry(0, command),), 0)]
    assert cluster.schedule.timers == {}
