"""The examples with which lesson 02 argues happen as it says."""

import pytest

from raft.states import answer, beat, entries, leader, receive, server, terms
from raft_lab import AppendEntries, Cluster, Shop, examine
from raft_lab.course.figure_8 import with_five_servers
from raft_lab.sim import step_notes
from raft_lab.sim.narration.key_steps.choice import key_steps
from raft_lab.sim.scenarios.director import Director, led_by_s1


def logs_of(world):
    return " / ".join(" ".join(map(str, terms(state))) for state in world.servers.values())


def ticket_holders(cluster):
    return [ticket.customer for ticket in cluster.world.customers.tickets()]


def after_entry_1(*new_terms, term, leader_commit=0):
    return AppendEntries("S1", "S2", term, 1, 1, entries(*new_terms, first=2), leader_commit)


def test_a_late_message_leaves_the_confirmed_entry_3_alone():
    confirmed = receive(server(1, id="S2"), after_entry_1(1, 1, term=1))
    assert answer(confirmed).match_index == 3

    assert terms(receive(confirmed.state, after_entry_1(1, term=1)).state) == [1, 1, 1]


def test_a_follower_confirms_and_commits_only_what_was_compared():
    outcome = receive(server(1, 2, 2, id="S2"), after_entry_1(term=4, leader_commit=3))

    assert terms(outcome.state) == [1, 2, 2]
    assert (answer(outcome).match_index, outcome.state.commit_index) == (1, 1)


@pytest.mark.parametrize(("next_index", "replies"), [(1, [True]), (5, [False, True])])
def test_a_wrong_next_index_costs_only_time(next_index, replies):
    s1, s2 = leader(1, 1, 1, 1, next_={"S2": next_index}), server(1, 1, id="S2")

    for success in replies:
        [request] = [message for message in beat(s1).messages if message.dst == "S2"]
        outcome = receive(s2, request)
        assert answer(outcome).success == success
        s1, s2 = receive(s1, answer(outcome)).state, outcome.state

    assert s2.log == s1.log


def test_figure_8_begins_as_the_table_says():
    run = step_notes.prologues[with_five_servers().now].path()
    worlds = [run[key_step.after].world for key_step in key_steps(run[1:])]

    assert [logs_of(world) for world in worlds] == [
        "1 2 / 1 2 / 1 / 1 / 1",
        "1 2 / 1 2 / 1 / 1 / 1",
        "1 2 / 1 2 / 1 / 1 / 1 3",
        "1 2 4 / 1 2 / 1 / 1 / 1 3",
        "1 2 4 / 1 2 / 1 / 1 / 1 3",
    ]
    assert [state.voted_for for state in worlds[1].servers.values()] == ["S1", "S1", "S5", "S5", "S5"]
    assert [state.voted_for for state in worlds[3].servers.values()] == ["S1", "S1", "S1", "S1", None]
    assert [set(world.crashed) for world in worlds[3:]] == [set(), {"S5"}]
    assert not any("Mia" in world.customers.visits for world in worlds)


def test_a_replaced_leader_finishes_bens_sale_but_no_later_one():
    cluster = led_by_s1(3, Shop)
    director = Director(cluster).order("Ben", 14, "S1").deliver("S1", "S3").elect("S3", "S2")
    assert cluster["S3"].is_leader
    assert ticket_holders(cluster) == []

    director.deliver("S3", "S1", "AppendEntriesReply")
    assert ticket_holders(cluster) == ["Ben"]
    assert cluster["S3"].log.entry(2) == cluster["S1"].log.entry(2)

    director.lose_all().order("Cleo", 15, "S1")
    cluster.deliver_all()
    assert ticket_holders(cluster) == ["Ben"]
    assert cluster.violations == []


@pytest.mark.parametrize("of_s4", ["1", "1 2"])
def test_even_with_a_fourth_copy_only_entry_1_is_safe(of_s4):
    examined = examine(f"1 2 4 / 1 2 / 1 2 / {of_s4} / 1 3")

    assert "S5" in examined.winners
    assert list(examined.safe.values()) == [[1]] * 5


@pytest.mark.parametrize(("of_s5", "can_occur"), [("1 3", True), ("1 3 2", False), ("1 3 4", False)])
def test_which_logs_are_possible(of_s5, can_occur):
    assert examine(f"1 2 4 / 1 2 / 1 2 / 1 / {of_s5}").can_occur is can_occur


def test_a_replaced_leaders_late_message_erases_a_committed_entry_but_not_on_the_majority():
    cluster = Cluster(5, server=Shop)
    cluster.elect("S1")
    cluster.deliver_all()
    cluster.order("Ben", seat=14)
    Director(cluster).deliver("S1", "S2").lose_all()
    bens_order = cluster["S2"].log.entry(2)
    cluster.elect("S5", voters=["S3", "S4"])
    late = [message for message in cluster.messages if isinstance(message, AppendEntries)]
    for message in cluster.messages:
        if message in late:
            cluster.hold(message)
        else:
            cluster.drop(message)
    cluster.partition({"S1", "S3", "S4"}, {"S2", "S5"})
    cluster.heartbeat("S1")  # so it hears of term 2
    cluster.deliver_all()
    cluster.elect("S1")
    cluster.deliver_all()
    assert cluster["S1"].commit_index >= 2
    assert cluster["S2"].log.entry(2) == bens_order

    cluster.heal()
    for message in late:
        cluster.deliver(message)

    assert [name for name in cluster if cluster[name].log.entry(2) == bens_order] == ["S1", "S3", "S4"]
    assert not cluster.violations
