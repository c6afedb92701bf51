"""A learner becomes a voter only while it keeps up with the majority (dissertation 4.2.1)."""

import pytest

from raft_lab import Cluster, Server

pytestmark = pytest.mark.slow

TROUBLES = {
    "down": lambda cluster: cluster.crash("S3"),
    "paused": lambda cluster: cluster.pause("S3"),
    "cut off": lambda cluster: cluster.cut("S1", "S3"),
    "slow": lambda cluster: cluster.set_latency("S1", "S3", ms=1000),
}


def with_learners(*learners, voters=2, compact_above=None):
    cluster = Cluster(voters, server=type("Tidy", (Server,), {"compact_above": compact_above}))
    cluster.elect("S1")
    cluster.run(100)
    cluster.run_until(cluster.reconfigure(learners=set(learners)))
    cluster.run(200)
    return cluster


def write(cluster, count):
    for number in range(count):
        cluster.run_until(cluster.propose(f"set x {number}"))


def is_refused(cluster, *learners):
    change = cluster.reconfigure(add=set(learners))
    return change.status == "rejected" and "catch up" in change.reply.reason


def test_learners_that_are_down_cannot_stop_the_cluster():
    cluster = with_learners("S3", "S4")
    cluster.crash("S3")
    cluster.crash("S4")
    write(cluster, 20)
    assert is_refused(cluster, "S3", "S4")
    proposal = cluster.propose("set y 1")
    cluster.run(100)
    assert proposal.status == "committed"


@pytest.mark.parametrize("compact_above", [None, 0, 3])
@pytest.mark.parametrize(("writes", "wait_ms"), [(20, 0), (1, 200)])
@pytest.mark.parametrize("trouble", TROUBLES)
def test_a_learner_that_has_fallen_behind_is_refused(trouble, writes, wait_ms, compact_above):
    cluster = with_learners("S3", compact_above=compact_above)
    TROUBLES[trouble](cluster)
    write(cluster, writes)
    cluster.run(wait_ms)
    assert is_refused(cluster, "S3")


def test_a_learner_that_catches_up_again_is_promoted():
    cluster = with_learners("S3")
    cluster.crash("S3")
    write(cluster, 20)
    cluster.restart("S3")
    assert is_refused(cluster, "S3")
    cluster.run(100)
    assert not is_refused(cluster, "S3")


def test_a_learner_that_has_lost_its_disk_is_refused():
    cluster = with_learners("S3")
    cluster.crash("S3")
    cluster.wipe("S3")
    cluster.run(100)
    assert is_refused(cluster, "S3")


def test_a_new_leader_must_hear_from_the_learner_itself():
    cluster = with_learners("S3")
    cluster.crash("S3")
    cluster.run_until(cluster.transfer_leadership("S2"))
    assert is_refused(cluster, "S3")
    cluster.restart("S3")
    cluster.run(200)
    assert not is_refused(cluster, "S3")


@pytest.mark.parametrize(
    ("voters", "latency_ms", "every_ms", "compact_above"),
    [(2, 15, 10, None), (2, 15, 1, None), (1, 15, 1, None), (2, 60, 10, None), (2, 15, 5, 3)],
)
def test_a_healthy_learner_is_ready_at_every_moment_while_writes_go_on(voters, latency_ms, every_ms, compact_above):
    cluster = with_learners("S3", voters=voters, compact_above=compact_above)
    cluster.set_latency("S1", "S3", ms=latency_ms)
    cluster.set_latency("S3", "S1", ms=latency_ms)
    for number in range(40):
        cluster.propose(f"set x {number}")
        cluster.run(every_ms)
        before = cluster.now
        assert not is_refused(cluster, "S3")
        cluster.goto(before)


@pytest.mark.parametrize(("missed", "refused"), [(0, False), (10, False), (11, True)])
def test_without_a_clock_the_leader_counts_entries(missed, refused):
    cluster = with_learners("S3")
    cluster.cut("S1", "S3")
    for number in range(missed):
        cluster.propose(f"set x {number}")
        cluster.deliver_all()
    cluster.heal()
    assert is_refused(cluster, "S3") == refused


@pytest.mark.parametrize("trouble", ["down", "paused", "cut off"])
@pytest.mark.parametrize("burst", [0, 50])
def test_the_user_is_warned_if_the_leader_cannot_know_of_the_trouble_yet(trouble, burst):
    cluster = with_learners("S3")
    TROUBLES[trouble](cluster)
    for number in range(burst):
        cluster.propose(f"set x {number}")
        cluster.run(1)

    with pytest.warns(UserWarning, match="cannot count on {'S3'}"):
        cluster.reconfigure(add={"S3"})


def test_the_user_is_warned_about_a_learner_that_has_just_lost_its_log():
    cluster = with_learners("S3")
    cluster.crash("S3")
    cluster.wipe("S3")

    with pytest.warns(UserWarning, match="cannot count on {'S3'}"):
        cluster.reconfigure(add={"S3"})
