"""The same faults in Raft and in Paxos end as the stories say. See `sim/summaries.py` for the notation."""

import pytest

from raft_lab import Cluster, Shop, with_quorums, with_rules
from raft_lab.sim.actions import Drop
from raft_lab.sim.scenarios import relatives
from raft_lab.sim.shop.paxos import PaxosShop
from relatives.stories import ben_loses_his_seat, half_proposed_again
from sim.summaries import commands, logs, proposed, roles

BEN, CLEO = "buy 14 Ben", "buy 14 Cleo"


def tickets(cluster: Cluster) -> list[str]:
    return [name for name in ("Ben", "Cleo") if cluster.world.customers.tickets(name)]


def named(cluster: Cluster) -> list[Cluster]:
    """Return the states at the steps that have names."""
    steps = [cluster.tape[number] for number in sorted(cluster.tape.names)]
    assert not any(isinstance(step.action, Drop) for step in steps)
    return [Cluster.at(step.world) for step in steps]


@pytest.mark.parametrize(
    ("server", "last_roles", "last_logs"),
    [
        (Shop, "-1 F2 C2", "11 11 1"),
        (PaxosShop, "-1 F3 L3", "11 11 133"),  # S3 may use only every third term
        (with_rules(Shop, "pre-vote"), "-1 F1 P1", "11 11 1"),
    ],
    ids=["Raft", "Paxos", "pre-vote"],
)
def test_a_stale_candidate_is_refused_in_raft_and_gets_the_order_in_paxos(server, last_roles, last_logs):
    cluster = relatives.stale_candidate(server)
    start = named(cluster)[0]
    assert (roles(start), logs(start), tickets(start), start.messages) == ("-1 F1 F1", "11 11 1", ["Ben"], [])
    assert (roles(cluster), logs(cluster), proposed(cluster)) == (last_roles, last_logs, [BEN])
    assert (cluster.now.action.message.src, cluster.now.action.message.dst) == ("S2", "S3")
    assert cluster.now.id in cluster.tape.names


def test_rivals_have_different_orders_at_the_same_index():
    cluster = relatives.rivals(PaxosShop)
    assert (roles(cluster), logs(cluster), cluster.world.behaviour) == ("F3 F3 F3", "1 - 3", PaxosShop)
    assert (commands(cluster, "S1"), commands(cluster, "S3")) == ([BEN], [CLEO])


def test_in_figure_8_raft_overwrites_an_order_that_a_majority_has():
    cluster = relatives.figure_8_of_three(Shop)
    assert [(roles(moment), logs(moment)) for moment in named(cluster)] == [
        ("L1 F2 L2", "11 1 122"),
        ("L3 F3 L2", "113 1 122"),
        ("L3 F3 L2", "113 11 122"),
        ("-3 F4 L4", "113 11 1224"),
        ("-3 F4 L4", "113 1224 1224"),
    ]
    assert (proposed(cluster), commands(cluster, "S2"), tickets(cluster)) == ([BEN, CLEO], [CLEO], ["Cleo"])
    assert (cluster["S2"].commit_index, cluster.messages) == (4, [])
    assert logs(Cluster.at(cluster.tape[max(cluster.tape.names)].parent.world)) != logs(cluster)


def test_in_figure_8_paxos_commits_that_order_and_keeps_it():
    cluster = relatives.figure_8_of_three(PaxosShop)
    halfway = named(cluster)[2]
    assert (halfway["S1"].commit_index, halfway["S2"].log.last_index) == (2, 2)
    assert (commands(cluster, "S2")[0], tickets(cluster)) == (BEN, ["Ben"])


@pytest.mark.parametrize(("server", "after_the_crash"), [(Shop, "11 11 -"), (PaxosShop, "31 31 333")])
def test_an_order_survives_a_leader_that_proposes_only_half_of_the_log_again(server, after_the_crash):
    cluster = half_proposed_again(server)
    restarted, crashed, _ = named(cluster)
    assert (roles(restarted), logs(restarted), tickets(restarted)) == ("F1 F1 F0", "11 11 -", ["Ben"])
    assert (restarted["S2"].commit_index, restarted.messages) == (0, [])
    assert (logs(crashed), crashed.world.crashed) == (after_the_crash, {"S3"})
    assert (cluster.leader, commands(cluster, "S1"), tickets(cluster)) == ("S2", [BEN, CLEO], ["Ben"])
    assert (cluster["S1"].commit_index, cluster.messages) == (4, [])


def test_with_one_cut_link_raft_settles_on_the_server_that_reaches_both_others():
    cluster = relatives.one_cut_link(Shop, orders=8, seed=1)
    cut, end = named(cluster)
    assert (roles(cut), cut.world.cuts, cut["S1"].commit_index) == ("F1 F1 L1", {("S1", "S3"), ("S3", "S1")}, 1)
    assert (end.leader, cluster.time_ms, cluster.seed) == ("S2", 800, 1)
    assert proposed(cluster)[:2] == ["buy 1 Ben", "buy 2 Cleo"]
    assert proposed(cluster)[-1] == "buy 8 Cleo"


@pytest.mark.parametrize(
    ("server", "elect", "commit", "winners"),
    [
        (Shop, 2, 2, ["Ben", "Cleo"]),  # an election can miss a commit
        (Shop, 3, 1, ["Ben", "Cleo"]),
        (Shop, 2, 3, ["Ben", "Cleo"]),  # two servers can lead one term
        (Shop, 3, 2, ["Ben"]),
        (PaxosShop, 2, 2, ["Ben", "Cleo"]),
        (PaxosShop, 3, 2, ["Ben"]),
        (PaxosShop, 2, 3, ["Cleo"]),  # candidates never share a term, so elections need not overlap
    ],
)
def test_two_customers_get_one_seat_only_with_unsafe_quorums(server, elect, commit, winners):
    cluster = ben_loses_his_seat(with_quorums(server, elect=elect, commit=commit))
    assert (len(cluster.servers), tickets(cluster), set(proposed(cluster))) == (4, winners, {BEN, CLEO})
    assert cluster.messages == []
    assert cluster[cluster.leader].commit_index == cluster[cluster.leader].log.last_index
