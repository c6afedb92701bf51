"""A switch does what it says, also beside another one. If it needs another one, it says so."""

import random
from dataclasses import replace
from itertools import combinations

import pytest

from raft_lab import RULES, Cluster, RaftLabError, Server, Shop, as_server, with_quorums, without
from raft_lab.course.lessons.replication.pictures.mos_shop import MosShop5
from raft_lab.kv import KVServer
from raft_lab.one_page import Raft
from raft_lab.raft.rules import rule
from raft_lab.sim import scenarios
from raft_lab.sim.saved.class_table import SERVERS, load_class
from raft_lab.view.lab.encoding.frames import rule_book


def elects_an_empty_log(cluster):
    cluster.timeout("S3")
    cluster.deliver_all()
    return cluster.leader == "S3"


LOGS = "1 1 / 1 1 / -"
SHARING = {("election restriction", "later term before longer log"): elects_an_empty_log}
"""The pairs of switches that replace one method, with the stronger one first, and what only that one allows."""


def by_argument(first, second):
    return Cluster(logs=LOGS, without=[first, second])


def by_function(first, second):
    return Cluster(logs=LOGS, server=without(without(Server, first), second))


def by_subclass(first, second):
    return Cluster(logs=LOGS, server=without(type("Mine", (without(Server, first),), {}), second))


def by_switch(first, second):
    cluster = Cluster(logs=LOGS)
    cluster.switch(first, on=False)
    cluster.switch(second, on=False)
    return cluster


def by_share_line(first, second):
    return Cluster.from_share(by_switch(first, second).share())


def test_every_pair_that_shares_a_method_is_tested_here():
    pairs = {(a.name, b.name) for a, b in combinations(RULES, 2) if a.methods.keys() & b.methods.keys()}
    assert pairs == set(SHARING)


@pytest.mark.parametrize("turn_off", [by_argument, by_function, by_subclass, by_switch, by_share_line])
@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize("pair", SHARING)
def test_the_stronger_switch_wins_in_both_orders(pair, order, turn_off):
    assert SHARING[pair](turn_off(*pair[::order]))


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize("pair", SHARING)
def test_the_weaker_switch_remains_when_the_stronger_is_undone(pair, order):
    stronger, weaker = pair
    cluster = by_switch(*pair[::order])
    cluster.switch(stronger, on=True)
    assert cluster.world.behaviour is without(Server, weaker)
    assert not SHARING[pair](cluster)


# --- Switches and our classes' own methods ---


@pytest.mark.slow
def test_we_know_each_of_our_overrides_that_a_switch_replaces():
    ours = [*map(load_class, SERVERS), with_quorums(Server, elect=2, commit=2), as_server(Raft, KVServer)]
    replaced = {
        (owner.__name__, method)
        for server in ours
        for each in RULES
        if each.applies_to(server)
        for method in each.methods
        for owner in server.__mro__
        if method in vars(owner) and owner not in Server.__mro__
    }
    still_called = {("KVServer", "crashed"), ("PrimaryAndBackup", "crashed")}
    breaks_that_very_rule = {("Suspect1", "log_is_up_to_date"), ("Suspect2", "conflicts"), ("Suspect3", "may_commit")}
    assert replaced == still_called | breaks_that_very_rule


@pytest.mark.slow
@pytest.mark.parametrize("more", [(), ("no-op",)])
def test_a_member_of_etcd_that_forgets_its_vote_still_rebuilds_its_store(more):
    cluster = Cluster(3, server=KVServer)
    cluster.elect("S1")
    cluster.propose("put x 1")
    cluster.run(200)
    state = cluster["S2"]
    forgetful = without(type("Mine", (without(KVServer, "durable vote"),), {}), *more)
    assert state.voted_for
    assert forgetful.crashed(state) == replace(KVServer.crashed(state), voted_for=None)


@pytest.mark.slow
def test_a_shop_that_waits_for_five_copies_still_does_so_without_the_commit_rule():
    cluster = Cluster(5, server=MosShop5, without=["current-term commit"])
    cluster.elect("S1")
    cluster.run(100)
    cluster.crash("S5")
    order = cluster.order("Ben", seat=14)
    cluster.run(200)
    assert not order.is_answered


def test_flexible_quorums_refuse_the_switch_that_would_replace_them():
    with pytest.raises(RaftLabError):
        without(with_quorums(Server, elect=2, commit=2), "separate majorities")
    with pytest.raises(RaftLabError):
        with_quorums(without(Server, "separate majorities"), elect=2, commit=2)


# --- Switches that need another setting ---


@pytest.mark.parametrize("each", [each for each in RULES if each.caveat], ids=lambda each: each.name)
def test_a_switch_tells_its_caveat_until_the_other_one_is_switched(each):
    cluster = Cluster(3)
    assert each.caveat in cluster.switch(each.name, on=False).sentence.text
    assert each.caveat not in cluster.switch(each.name, on=True).sentence.text
    assert each.caveat in [shown["caveat"] for shown in rule_book(cluster.world)]
    for other in each.shows_with:
        assert other in each.caveat
        cluster = Cluster(3)
        cluster.switch(other, on=rule(other).optional)
        assert each.caveat not in cluster.switch(each.name, on=False).sentence.text


def states_while_leaders_crash(seed, rules, without):
    cluster, dice = Cluster(5, server=Shop, seed=seed, rules=rules, without=without), random.Random(seed)
    for seat in range(1, 9):
        cluster.run_until(leader=True)
        leader = cluster.leader
        cluster.order("Ben", seat=seat)
        cluster.run(dice.randint(1, 20))
        cluster.crash(leader)
        cluster.run(dice.randint(150, 300))
        cluster.restart(leader)
    return [(step.world.servers, step.world.network) for step in cluster.history]


@pytest.mark.slow
@pytest.mark.parametrize("name", [each.name for each in RULES if each.shows_with])
def test_a_switch_changes_an_ordinary_run_only_beside_one_that_it_names(name):
    def changes_a_run(on, off):
        runs = states_while_leaders_crash
        return any(runs(seed, on, [*off, name]) != runs(seed, on, off) for seed in range(5))

    assert not changes_a_run([], [])
    for other in rule(name).shows_with:
        assert changes_a_run([other], []) if rule(other).optional else changes_a_run([], [other])


def test_an_old_leader_that_does_not_step_down_leads_until_the_new_leaders_heartbeat():
    cluster = scenarios.led(3, without(Server, "step down on a higher term"))
    cluster.partition({"S1"})
    cluster.timeout("S2")
    cluster.deliver_all()
    scenarios.Director(cluster).lose_all()
    cluster.heal()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert [(cluster[name].is_leader, cluster[name].current_term) for name in ("S1", "S2")] == [(True, 2), (True, 2)]
    cluster.heartbeat("S2")
    cluster.deliver_all()
    assert not cluster["S1"].is_leader


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rules", "sells"),
    [
        ([], True),
        (["leader stickiness"], False),
        (["pre-vote", "leader stickiness"], False),
        (["leader stickiness", "check-quorum"], True),
        (["pre-vote", "leader stickiness", "check-quorum"], True),
    ],
)
def test_stickiness_without_check_quorum_can_close_the_shop(rules, sells):
    """S5 is down, and the leader S1 reaches only S2. S2, S3 and S4 are a healthy majority."""
    cluster = Cluster(5, server=Shop, rules=rules)
    cluster.elect("S1")
    cluster.run(100)
    cluster.crash("S5")
    for other in ("S3", "S4"):
        cluster.cut("S1", other)
        cluster.cut(other, "S1")
    cluster.run(10_000)
    order = cluster.order("Ben", seat=14)
    cluster.run(500)
    assert order.is_answered == sells
