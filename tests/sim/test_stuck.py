"""Why a cluster makes no progress. Each sentence must be true, and doing what it asks for must help."""

from __future__ import annotations

import random
import re

import pytest

from raft_lab import Cluster, Paxos, Server, with_quorums, without
from raft_lab.base.errors import RaftLabError
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.narration.stuck import why_stuck


def led(servers: int = 5) -> Cluster:
    """S1 leads, and everything is committed."""
    cluster = Cluster(servers)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


def most_are_down(cluster: Cluster) -> None:
    for name in ("S2", "S3", "S4"):
        cluster.crash(name)
    cluster.propose("set x 1")


def most_are_paused(cluster: Cluster) -> None:
    for name in ("S2", "S3", "S4"):
        cluster.pause(name)


def the_leader_is_down_too(cluster: Cluster) -> None:
    for name in ("S1", "S2", "S3"):
        cluster.crash(name)


def nobody_has_a_majority(cluster: Cluster) -> None:
    cluster.crash("S1")
    cluster.partition({"S2", "S3"}, {"S4", "S5"})


def the_new_voters_are_down(cluster: Cluster) -> None:
    cluster.reconfigure({"S1", "S4", "S5"})
    cluster.propose("set x 1")
    cluster.crash("S4")
    cluster.crash("S5")


def each_answer_is_late(cluster: Cluster) -> None:
    cluster.crash("S1")
    for one in cluster.servers:
        for other in cluster.servers:
            if one != other:
                cluster.set_latency(one, other, 200)


REASONS = {
    most_are_down: "Entry 2 waits for one of S2, S3 and S4, which are down.",
    most_are_paused: "New entries will need one of S2, S3 and S4, which are paused.",
    the_leader_is_down_too: "An election needs one of S1, S2 and S3, which are down.",
    nobody_has_a_majority: (
        "No server with the latest entries can exchange messages with a majority, so none can win an election."
    ),
    the_new_voters_are_down: "Entry 2 waits for one of S4 and S5, which are down.",
    each_answer_is_late: (
        "The round trip (400 ms) is longer than the longest election timeout (300 ms), so votes come too late."
    ),
}


@pytest.mark.parametrize("trouble", REASONS)
def test_the_reason_is_named_instead_of_waiting(trouble):
    cluster = led()
    trouble(cluster)
    with pytest.raises(ActionRefused, match=re.escape(REASONS[trouble])):
        cluster.run_until(committed="set x 1")
    assert cluster.schedule.now_us < 2_000_000


def test_a_learner_does_not_count():
    cluster = led(2)
    cluster.crash("S2")
    cluster.reconfigure(learners={"S3"})
    with pytest.raises(ActionRefused, match="Entry 2 waits for S2, which is down"):
        cluster.run_until(lambda c: c.world.ghosts.committed.last_index == 2, max_steps=100)


def test_the_entry_of_a_leader_in_the_minority_waits_while_others_go_on():
    cluster = led()
    cluster.partition({"S1", "S2"})
    cluster.propose("set x 1", "S1")
    with pytest.raises(ActionRefused, match="Entry 2 waits for one of S3, S4 and S5, which are cut off from S1"):
        cluster.run_until(committed="set x 1", max_steps=500)
    assert why_stuck(cluster.now) == ""


def test_a_command_that_no_server_has_is_not_waited_for():
    cluster = led()
    cluster.propose("set colour red")
    with pytest.raises(ActionRefused, match="no server has the command 'set color red'"):
        cluster.run_until(committed="set color red")


def test_a_leader_that_no_majority_can_follow_is_named():
    cluster = led()
    the_others = ("S2", "S3", "S4", "S5")
    for name in the_others:
        cluster.crash(name)
        cluster.restart(name)
        cluster.cut("S1", name)
        cluster.cut(name, "S1")
    with pytest.raises(ActionRefused, match=r"transfer_leadership\('S2'\)"):
        led().run_until(leader="S2", max_steps=50)
    for name in the_others[:3]:
        cluster.crash(name)
    with pytest.raises(ActionRefused, match="S1 leads, but no majority knows it"):
        cluster.run_until(leader=True)


class Mine(Server):
    """A user's handlers, which may do anything."""


@pytest.mark.parametrize("server", [Mine, without(Server, "election restriction")])
def test_of_other_handlers_only_the_missing_majority_is_known(server):
    cluster = Cluster(3, server=server)
    cluster.partition({"S1"}, {"S2"}, {"S3"})
    assert why_stuck(cluster.now) == ""
    cluster.crash("S1")
    cluster.crash("S2")
    assert why_stuck(cluster.now) == "An election needs one of S1 and S2, which are down."


def in_trouble(chooser: random.Random) -> Cluster:
    """Return a cluster after random faults, membership changes and commands."""
    cluster = Cluster(chooser.randint(2, 5), seed=chooser.randrange(1000))
    for number in range(12):
        name, group = chooser.choice(cluster.servers), chooser.sample(cluster.servers, 2)
        moves = [
            lambda: cluster.run(chooser.randint(1, 400)),
            lambda name=name: cluster.crash(name),
            lambda group=group: cluster.partition(group),
            lambda number=number: cluster.propose(f"set x {number}"),
            lambda group=group: cluster.reconfigure(group),
        ]
        try:
            chooser.choice(moves)()
        except RaftLabError:
            continue  # impossible now
    return cluster


def follow(cluster: Cluster, why: str, chooser: random.Random) -> None:
    """Restart as many servers as the sentence asks for, or repair the network."""
    if "exchange" in why or "cut off" in why:
        cluster.heal()
    for count, names in re.findall(r"(?:(one|\d) of )?((?:S\d(?:, | and )?)+)", re.split(": |, which", why)[0]):
        servers = re.findall(r"S\d", names)
        needed = {"one": 1, "": len(servers)}.get(count) or int(count)
        for server in chooser.sample(servers, needed):
            if server in cluster.world.crashed:
                cluster.restart(server)


def goes_on(cluster: Cluster, seconds: int) -> bool:
    """Return whether a new entry is committed when clients keep asking."""
    begun = cluster.world.ghosts.committed.last_index
    for number in range(seconds):
        cluster.run(1000)
        if cluster.leaders:
            cluster.propose(f"set y {number}")
    return cluster.world.ghosts.committed.last_index > begun


@pytest.mark.sample(5)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(15))
def test_a_cluster_is_stuck_exactly_as_long_as_a_reason_is_given(seed):
    chooser = random.Random(seed)
    cluster = in_trouble(chooser)
    cluster.run(1000)
    while why := why_stuck(cluster.now):
        assert not goes_on(Cluster.resume(cluster.world, cluster.schedule), 2), why
        follow(cluster, why, chooser)
        cluster.run(1000)
    assert goes_on(cluster, 5)


# --- Paxos and flexible quorums ------------------------------------------------------------------------


def test_an_election_and_a_commit_wait_for_different_numbers_of_servers():
    cluster = Cluster(5, server=with_quorums(Server, elect=4, commit=2))
    cluster.timeout("S1")
    cluster.deliver_all()
    for name in ("S3", "S4", "S5"):
        cluster.crash(name)
    assert why_stuck(cluster.now) == ""
    cluster.crash("S1")
    assert why_stuck(cluster.now) == "An election needs 3 of S1, S3, S4 and S5, which are down."


def test_paxos_does_not_need_a_candidate_with_the_latest_entries():
    cluster = Cluster(3, server=Paxos)
    cluster.partition({"S1"}, {"S2"}, {"S3"})
    assert why_stuck(cluster.now) == "No server can exchange messages with a majority, so none can win an election."


RELATIVES = [
    Paxos,
    with_quorums(Server, elect=4, commit=2),
    with_quorums(Server, elect=3, commit=4),
    with_quorums(Paxos, elect=2, commit=4),
]


@pytest.mark.sample(5)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
@pytest.mark.parametrize("server", RELATIVES, ids=lambda server: server.__name__)
def test_a_relative_is_stuck_as_long_as_a_reason_is_given(server, seed):
    chooser = random.Random(seed)
    cluster = Cluster(5, seed=seed, server=server)
    cluster.run(chooser.choice([1, 400]))
    for name in chooser.sample(cluster.servers, chooser.randint(2, 4)):
        cluster.crash(name)
    if seed % 2:
        cluster.partition(chooser.sample(cluster.servers, 2))
    cluster.run(1000)
    while why := why_stuck(cluster.now):
        assert not goes_on(Cluster.resume(cluster.world, cluster.schedule), 2), why
        follow(cluster, why, chooser)
        cluster.run(1000)
    quorums = server.quorums
    if quorums.are_majorities or quorums.elect >= quorums.commit:  # otherwise, elections may go on without commits
        assert goes_on(cluster, 3)


@pytest.mark.parametrize("is_elected", [True, False])
def test_handing_over_is_suggested_only_if_another_server_leads(is_elected):
    cluster = Cluster(3)
    if is_elected:
        cluster.timeout("S1")
        cluster.run(100)
    with pytest.raises(ActionRefused) as refused:
        cluster.run_until(leader="S2", max_steps=1)
    assert ("transfer_leadership('S2')" in str(refused.value)) == is_elected
