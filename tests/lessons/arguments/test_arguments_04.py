"""The examples with which lesson 04 argues in words, and those of lesson 09 about single-server changes."""

from itertools import combinations

import pytest

from raft_lab import Cluster, Configuration, Shop, without
from raft_lab.course.lessons.membership.pictures import stages
from raft_lab.course.lessons.membership.pictures.splits import splits_picture
from raft_lab.course.lessons.membership.pictures.stages import FIVE, THREE
from raft_lab.course.staging.preparing import order, settle
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, from_now_on

NEW_THREE = ("S4", "S5", "S6")


def can_win(cluster, candidate, *voters):
    return Director(from_now_on(cluster)).elect(candidate, *voters).cluster[candidate].is_leader


def moving_to_three_new_servers(server):
    cluster = scenarios.led(3, server)
    cluster.reconfigure(learners=NEW_THREE)
    committed(cluster).reconfigure(voters=NEW_THREE)
    return cluster


@pytest.mark.parametrize(
    ("stage", "double_sales"),
    [
        (stages.DIRECT, ["S2 S3"]),
        (stages.ENTERING_JOINT, []),
        (stages.LEAVING_JOINT, []),
        *((phase, []) for phase in stages.PHASES),
        (stages.AS_PUBLISHED, ["S1 S3 S5", "S1 S4 S5"]),
        (stages.AS_REPAIRED, []),
    ],
)
def test_which_splits_sell_twice_and_that_the_drawn_counts_explain_each_ticket(stage, double_sales):
    splits = splits_picture(stage).stages[0]["splits"]

    assert [name for name, split in splits.items() if split["is_sold_twice"]] == double_sales
    for split in splits.values():
        for number, side in enumerate(split["sides"]):
            ticks = {row["counts"][number]["is_enough"] for row in split["lists"] if row["counts"][number]}
            assert side["has_ticket"] == (ticks == {True})
        buyers = [side["customer"] for side in split["sides"] if side["has_ticket"]]
        if not split["is_sold_twice"]:
            assert split["headline"].endswith(
                f"Only {buyers[0]} gets a ticket." if buyers else "Neither side can sell."
            )


@pytest.mark.slow
@pytest.mark.parametrize("stage", [*stages.PHASES, stages.AS_REPAIRED])
def test_no_other_candidate_would_have_got_cleo_a_ticket(stage):
    start = Director(stage.start()).lose_all().cluster
    for name, split in splits_picture(stage).stages[0]["splits"].items():
        if not split["sides"][1]["has_ticket"]:
            voters = [server for server in name.split() if start[server].configuration.is_voter(server)]
            assert not any(can_win(start, candidate, *name.split()) for candidate in voters)


def test_no_phase_lets_both_the_old_list_and_the_new_list_win():
    leaders = [phase.start()["S1"] for phase in stages.PHASES]
    winners = [phase["winners"] for phase in splits_picture(*stages.PHASES, are_phases=True).stages]

    assert [leader.configuration.is_joint for leader in leaders] == [True, True, False, False]
    assert [leader.commit_index >= leader.log.configuration_index for leader in leaders] == [False, True, False, True]
    assert winners == ["old list or both lists", "both lists", "both lists or new list", "new list"]


def test_after_the_joint_commit_the_old_list_elects_nobody():
    cluster = Director(stages.LEAVING_JOINT.start()).lose_all().cluster

    assert cluster["S3"].configuration.voters == THREE
    assert not can_win(cluster, "S3", "S1", "S2")
    assert can_win(cluster, "S2", "S3", "S4")


def test_leaders_that_step_down_too_early_can_take_turns_without_end():
    cluster = moving_to_three_new_servers(without(Shop, "A removed leader"))
    cluster.deliver_all()
    for old_server in ("S2", "S1", "S2", "S1"):
        assert cluster.leader is None
        cluster.elect(old_server)
        cluster.deliver_all()
    assert all(cluster[name].configuration.is_joint for name in NEW_THREE)


def test_the_removed_leader_can_be_the_only_server_that_can_win():
    cluster = moving_to_three_new_servers(Shop)
    settle(cluster, until=lambda: not cluster["S1"].configuration.is_joint)
    Director(cluster).lose_all().attempt("crash", "S1").attempt("restart", "S1")
    without_s3 = ("S1", "S2", *NEW_THREE)

    assert [name for name in without_s3 if can_win(cluster, name, *without_s3)] == ["S1"]


def test_a_successor_with_the_joint_entry_commits_past_it_and_finishes_the_move():
    cluster = moving_to_three_new_servers(Shop)
    joint_index = cluster["S1"].log.configuration_index
    Director(cluster).deliver("S1", "S2").lose_all().attempt("crash", "S1")
    cluster.elect("S2")
    cluster.deliver_all()

    assert joint_index not in {step.world.servers["S2"].commit_index for step in cluster.history}
    assert cluster["S4"].configuration == Configuration(NEW_THREE)


def test_a_successor_without_the_joint_entry_overwrites_it():
    cluster = moving_to_three_new_servers(Shop)
    Director(cluster).deliver("S1", "S4").lose_all().attempt("crash", "S1")
    assert cluster["S4"].configuration.is_joint

    cluster.elect("S2")
    cluster.run(200)

    assert cluster["S4"].configuration == Configuration(THREE, learners=NEW_THREE)


def test_the_joint_entry_needs_the_old_majority_even_if_four_of_six_run():
    cluster = moving_to_three_new_servers(Shop)
    settle(cluster, until=lambda: all(cluster[name].configuration.is_joint for name in cluster.servers))

    assert not can_win(cluster, "S4", "S3", "S5", "S6")
    assert can_win(cluster, "S4", "S2", "S3", "S5")


def can_decide_apart(old, new):
    everyone = set(old) | set(new)
    groups = (set(group) for size in range(len(everyone)) for group in combinations(everyone, size))
    return any(
        Configuration(old).has_quorum(group) and Configuration(new).has_quorum(everyone - group) for group in groups
    )


def test_majorities_share_a_server_if_the_lists_differ_by_one_voter():
    names = [f"S{number}" for number in range(1, 8)]

    assert not any(can_decide_apart(names[:size], names[: size + 1]) for size in range(1, 7))
    assert can_decide_apart(THREE, FIVE)
    assert can_decide_apart(THREE, {"S1", "S2", "S4"})


def test_the_servers_that_commit_cleos_order_are_drawn_with_her_leaders_list():
    _, cleo = stages.AS_PUBLISHED.play(stages.AS_PUBLISHED.start(), frozenset({"S1", "S4", "S5"}))

    assert cleo.has_ticket
    assert {server.configuration for server in cleo.servers} == {cleo.seller.configuration}


def test_without_the_joint_entry_a_replacement_takes_two_entries():
    entries = []
    for struck in ([], ["Joint consensus: both lists"]):
        cluster = Cluster(3, server=Shop, without=struck)
        cluster.elect("S1")
        cluster.crash("S3")
        cluster.run_until(cluster.reconfigure(learners={"S4"}))
        cluster.run_until(cluster.reconfigure(add={"S4"}, remove={"S3"}))
        entries.append(sum(isinstance(entry.value, Configuration) for _, entry in cluster["S1"].log))

    assert entries == [3, 2]


def test_a_majority_with_the_no_op_of_s2_refuses_s1():
    cluster = stages.AS_REPAIRED.start()
    cluster.partition({"S1", "S5"})
    order("Ben", "S2", cluster)
    cluster.heal()

    assert not can_win(cluster, "S1", "S2", "S3", "S4", "S5")
