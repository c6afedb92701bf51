"""A run is told in a few key steps: those on which its outcome depends."""

import re
from contextlib import suppress

import pytest

from bugs.catalogue import CATALOGUE
from bugs.replication import HeartbeatsAlwaysSucceed
from raft_lab import Cluster, HandlerError, Server, Shop, explore, without
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.sim import ActionRefused, actions, scenarios
from raft_lab.sim.narration.key_steps.causes import departs_from_raft, influences
from raft_lab.sim.narration.key_steps.choice import MOST, key_steps
from raft_lab.sim.scenarios import Director


def stops(cluster):
    """Return the steps at which the picture stops."""
    return [cluster.history[key_step.after] for key_step in key_steps(cluster.history[1:])]


def captions(cluster):
    return [key_step.caption for key_step in key_steps(cluster.history[1:])]


def servers_in(text):
    return re.findall(r"S\d", text)


def bens_order_is_overwritten(heartbeats=0):
    """Return a cluster, and the steps that a person would name."""
    cluster = scenarios.led(5, Shop)
    director = Director(cluster)
    for _ in range(heartbeats):
        director.heartbeat("S1")
    order = director.order("Ben", 14, "S1").cluster.now
    copy = cluster.deliver("S1", "S2")
    director.lose_all()
    crash = cluster.crash("S1")
    victory = director.elect("S5", "S2", "S3", "S4").cluster.now
    director.ask("S5", "S3").ask("S5", "S4")
    erasure = cluster.deliver("S5", "S2")
    return cluster, [order, copy, crash, victory, erasure]


@pytest.mark.parametrize("heartbeats", [0, 5])
def test_the_picture_stops_at_the_causes_and_not_at_routine(heartbeats):
    cluster, causes = bens_order_is_overwritten(heartbeats)

    assert stops(cluster) == causes


def test_an_election_names_its_voters_and_the_server_that_refused():
    cluster, _ = bens_order_is_overwritten()

    headline, reason = captions(cluster)[3]
    votes, lack, refusal = reason.split(". ")

    assert servers_in(headline) == ["S5"]
    assert servers_in(votes) == ["S3", "S4"]
    assert servers_in(refusal) == ["S2", "S5"]
    assert "Ben" in lack


def test_a_missing_list_is_named_by_its_own_term():
    cluster = scenarios.led(5)
    cluster.reconfigure(remove={"S5"})
    director = Director(cluster).deliver("S1", "S2").lose_all().elect("S2", "S1", "S3").deliver("S2", "S1").lose_all()

    director.elect("S3", "S4", "S5")

    assert cluster["S1"].log.last_term == 2
    assert re.findall(r"term \d", captions(cluster)[-1].reason) == ["term 1"]


def test_a_lone_election_also_shows_its_timeout_and_a_vote():
    cluster = Director(Cluster(5)).elect("S1", "S2", "S3").cluster

    assert [step.action.actor for step in stops(cluster)] == ["S1", "S2", "S1"]


def test_restarts_in_a_row_are_one_step():
    cluster = scenarios.led(3)
    for name in cluster:
        cluster.crash(name)
        cluster.restart(name)

    [(headline, _)] = captions(cluster)

    assert servers_in(headline) == ["S1", "S2", "S3"]


def test_a_run_of_mere_heartbeats_has_its_last_step():
    cluster = Director(scenarios.led(3)).heartbeat("S1").cluster

    assert stops(cluster) == [cluster.now]
    assert key_steps([]) == []


def test_a_scene_tells_the_run_up_to_its_last_caption():
    cluster = scenarios.led(3)
    cluster.crash("S1")
    Director(cluster).elect("S2", "S3").say("S2 takes over.", "S3 has voted for it.")
    named = cluster.now
    restart = cluster.restart("S1")

    assert stops(cluster) == [named, restart]
    assert captions(cluster)[0] == ("S2 takes over.", "S3 has voted for it.")


def test_a_caption_is_text():
    with pytest.raises(TypeError, match="two texts"):
        Director(Cluster(3)).say(3)


def forgotten_vote():
    """S2 votes for S1, restarts, and votes for S3. S5 starts an election of which nobody hears."""
    cluster = Cluster(5, server=without(Server, "durable vote"))
    director = Director(cluster).elect("S1", "S2", "S4").lose_all()
    cluster.timeout("S5")
    cluster.crash("S2")
    return cluster, director


def test_the_step_that_differs_from_raft_is_found():
    cluster, _ = forgotten_vote()

    assert [step.action for step in cluster.history if departs_from_raft(step)] == [actions.Crash("S2")]


class Counter(Server):
    def apply(self, data, command):
        return {"count": data.get("count", 0) + 1}, "ok"


@pytest.mark.parametrize("server", [Server, Counter])
def test_neither_the_clock_nor_another_state_machine_is_a_difference(server):
    cluster = Cluster(3, server=without(server, "durable vote"))
    cluster.run(500)
    cluster.run_until(cluster.propose("set x 1"))

    assert not any(map(departs_from_raft, cluster.history))


def test_a_victory_is_not_told_after_the_winner_has_stepped_down():
    cluster = Cluster(3, rules=["check-quorum"])
    victory = Director(cluster).elect("S1", "S2").cluster.now
    while cluster["S1"].is_leader:
        cluster.check_quorum("S1")
    Director(cluster).lose_all()

    assert stops(cluster) == [victory, cluster.now]


def test_a_step_of_which_no_concerned_server_hears_is_no_cause():
    cluster, _ = forgotten_vote()

    causes = [step.action for step in influences(cluster.history[1:])]

    assert actions.Timeout("S1") in causes
    assert actions.Timeout("S5") not in causes


def test_of_four_wrong_votes_those_that_the_winner_counts_are_told():
    cluster = scenarios.led(5, without(Server, "election restriction"))
    cluster.crash("S5")
    cluster.propose("set x 1")
    cluster.deliver_all()
    Director(cluster).lose_all()
    cluster.restart("S5")
    cluster.timeout("S5")
    votes = {voter: cluster.deliver("S5", voter) for voter in ("S1", "S2", "S3", "S4")}
    cluster.deliver("S1", "S5")
    cluster.deliver("S2", "S5")

    assert [voter for voter, vote in votes.items() if vote in stops(cluster)] == ["S1", "S2"]


def test_both_false_confirmations_behind_a_commit_are_told():
    cluster = scenarios.led(5, HeartbeatsAlwaysSucceed)
    cluster.propose("set x 1")
    Director(cluster).lose_all()
    cluster.heartbeat("S1")
    confirmations = {cluster.deliver("S1", "S2"), cluster.deliver("S1", "S3")}
    cluster.deliver("S2", "S1")
    cluster.deliver("S3", "S1")

    assert confirmations <= set(stops(cluster))


def test_a_found_run_stops_where_the_rule_was_missed():
    run = explore(Cluster(3, server=without(Server, "one vote per term")), term=1).counterexample.cluster()

    mistakes = [step for step in run.history if departs_from_raft(step)]

    assert mistakes
    assert set(mistakes) <= set(stops(run))


def random_run(server, seed):
    """Return a cluster after 200 random actions, or before a handler fails."""
    run = RandomRun(seed, server)
    cluster = Cluster.at(run.start, timing=run.settings.timing)
    with suppress(HandlerError, ActionRefused):
        for _, action, _ in run.steps(200):
            cluster.perform(action)
    return cluster


@pytest.mark.slow
@pytest.mark.sample(10)
@pytest.mark.parametrize("bug", CATALOGUE, ids=repr)
def test_any_run_of_a_faulty_server_can_be_told(bug):
    for seed in range(3):
        cluster = random_run(bug.server, f"{bug!r} {seed}")
        for length in range(1, len(cluster.history), 25):
            told = key_steps(cluster.history[1 : length + 1])

            numbers = [key_step.after for key_step in told]
            assert numbers == sorted(set(numbers))
            assert numbers[-1] == length
            assert len(told) <= MOST
            for _, (headline, reason) in told:
                assert headline.endswith(".")
                assert not re.search(r"<the|None(?! of)|^ |  | \.", f"{headline} {reason}")
