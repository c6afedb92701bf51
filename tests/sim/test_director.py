"""A director chooses which messages arrive, and skips what is impossible."""

from dataclasses import replace

import pytest

from raft_lab import ActionRefused, Cluster, Server, Shop
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, led_by_s1, order_for
from sim.summaries import in_flight, logs, roles


def after_timeouts(*names: str, **options) -> Director:
    cluster = Cluster(3, **options)
    for name in names:
        cluster.timeout(name)
    return Director(cluster)


def test_only_the_oldest_matching_message_is_delivered():
    cluster = after_timeouts("S1", "S1", "S3").deliver("S1", "S2").cluster
    assert (cluster.now.id, cluster["S2"].current_term, cluster["S2"].voted_for) == (4, 1, "S1")


@pytest.mark.parametrize(
    "missing", [("S2", "S1"), ("S2", "S3"), ("S3", "S2"), ("S1", "S2", "AppendEntries")], ids=" ".join
)
def test_a_message_that_is_not_in_flight_is_skipped(missing):
    assert after_timeouts("S1").deliver(*missing).cluster.now.id == 1


@pytest.mark.parametrize("obstacle", ["hold", "cut"])
def test_a_message_that_cannot_arrive_is_skipped(obstacle):
    assert after_timeouts("S1").attempt(obstacle, "S1", "S2").deliver("S1", "S2").cluster.now.id == 2


@pytest.mark.parametrize(("options", "deliveries"), [({}, 2), ({"times": 2}, 4), ({"times": 0}, 0)])
def test_asking_delivers_a_request_and_its_reply(options, deliveries):
    assert after_timeouts("S1").ask("S1", "S2", **options).cluster.now.id == 1 + deliveries


def test_messages_are_lost_by_their_recipient_or_all_at_once():
    director = after_timeouts("S1", "S3").lose_to("S2")
    assert in_flight(director.cluster) == ["S1>S3 RequestVote", "S3>S1 RequestVote"]
    assert director.lose_all().cluster.messages == []


@pytest.mark.parametrize("rules", [[], ["pre-vote"], ["slow disk"]], ids=str)
def test_an_election_ends_as_soon_as_the_candidate_leads(rules):
    assert roles(Director(Cluster(3, rules=rules)).elect("S1", "S2").cluster) == "L1 F1 F0"


def test_a_candidate_tries_three_times_unless_it_is_told_otherwise():
    assert roles(Director(Cluster(3)).elect("S1").elect("S2", tries=2).cluster) == "C3 C2 F0"


def test_a_crashed_server_cannot_be_elected():
    with pytest.raises(ActionRefused):
        Director(Cluster(3)).attempt("crash", "S1").elect("S1", "S2")


def test_an_attempt_passes_its_keywords_and_skips_what_is_refused():
    cluster = after_timeouts("S1").attempt("restart", "S1").attempt("delay", "S1", "S2", ms=7).cluster
    assert (cluster.now.id, cluster.now.action.us) == (2, 7000)


def test_followers_learn_of_a_commit_only_from_the_next_heartbeat():
    cluster = led_by_s1(3, Server, seed=9)
    assert ([cluster[name].commit_index for name in cluster], cluster.seed) == ([1, 0, 0], 9)
    committed(cluster, "a", "b")
    assert ([cluster[name].commit_index for name in cluster], logs(cluster)) == ([3, 3, 3], "111 111 111")


@pytest.mark.parametrize(
    ("server", "otherwise", "command"),
    [
        (Shop, "x", "buy 14 Ben"),
        (Server, "x", "x"),
        (Server, "", "set seat14 Ben"),
        (type("TakesOrders", (Server,), {"takes_orders": True}), "x", "set seat14 Ben"),
    ],
)
def test_an_order_becomes_a_command_that_the_servers_know(server, otherwise, command):
    assert order_for(Cluster(1, server=server), "Ben", 14, otherwise=otherwise) == command


def test_a_crashed_server_finishes_no_write():
    cluster = after_timeouts("S1", rules=["slow disk"]).cluster
    crashed = Cluster.at(replace(cluster.world, crashed=frozenset({"S1"})))
    assert (Director(crashed).write().cluster.now.id, Director(cluster).write().cluster.now.id) == (0, 2)
