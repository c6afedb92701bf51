"""The examples with which lesson 02 argues happen as it says."""

from dataclasses import replace

import pytest

from raft.states import answer, beat, leader, receive, server, terms
from raft_lab import AppendEntries, Cluster, Shop
from raft_lab.course.lessons.replication.checks.figure_8 import with_five_servers
from raft_lab.sim import step_notes
from raft_lab.sim.narration.key_steps.choice import key_steps
from raft_lab.sim.scenarios.director import Director, led_by_s1


def logs_of(world):
    return " / ".join(" ".join(map(str, terms(state))) for state in world.servers.values())


def ticket_holders(cluster):
    return [ticket.customer for ticket in cluster.world.customers.tickets()]


class SkipsTheCheckForHeartbeats(Shop):
    def on_append_entries(self, m):
        if not m.entries and m.prev_log_index <= self.log.last_index:
            m = replace(m, prev_log_term=self.log.term(m.prev_log_index))
        super().on_append_entries(m)


@pytest.mark.parametrize(("without", "is_repaired"), [([], True), (["no-op"], False)])
def test_only_a_leader_without_a_no_op_relies_on_the_check_of_heartbeats(without, is_repaired):
    logs = {"S1": [(2, "buy 14 Ben")], "S2": [(1, "buy 14 Cleo")], "S3": []}
    cluster = Cluster(3, server=SkipsTheCheckForHeartbeats, logs=logs, without=without)

    Director(cluster).elect("S1", "S3").heartbeat("S1")

    assert cluster["S1"].role.progress["S2"].match_index >= 1
    assert (cluster["S2"].log == cluster["S1"].log) is is_repaired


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


def test_a_follower_commits_only_as_far_as_the_message_reaches_and_never_less():
    request = AppendEntries("S1", "S2", 1, 3, 1, server(1, 1, 1, 1, 1).log.after(3), 7)
    follower = server(*[1] * 7, id="S2")

    assert receive(follower, request).state.commit_index == 5
    assert receive(replace(follower, commit_index=6), request).state.commit_index == 6
