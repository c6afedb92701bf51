"""The examples with which lesson 04 argues, and the bug of 2015 in lesson 09."""

from dataclasses import replace
from itertools import combinations

import pytest

from raft_lab import Cluster, Configuration, Shop
from raft_lab.course.scenes.splits import stages
from raft_lab.course.scenes.splits.picture import splits_picture
from raft_lab.course.scenes.splits.stages import FIVE, THREE
from raft_lab.course.scenes.tour.preparing import order, settle
from raft_lab.raft.state import Follower
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, from_now_on

NEW_THREE = ("S4", "S5", "S6")


def buyers_without_s2_and_s3(cluster):
    return [side.customer for side in stages.DIRECT.play(cluster, frozenset({"S2", "S3"})) if side.has_ticket]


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


@pytest.mark.parametrize("stage", [stages.ENTERING_JOINT, stages.LEAVING_JOINT, stages.AS_REPAIRED])
def test_no_other_candidate_would_have_got_cleo_a_ticket(stage):
    start = Director(stage.start()).lose_all().cluster
    for name, split in splits_picture(stage).stages[0]["splits"].items():
        if not split["sides"][1]["has_ticket"]:
            voters = [server for server in name.split() if start[server].configuration.is_voter(server)]
            assert not any(can_win(start, candidate, *name.split()) for candidate in voters)


def test_after_the_joint_commit_the_old_list_elects_nobody():
    cluster = Director(stages.LEAVING_JOINT.start()).lose_all().cluster

    assert cluster["S3"].configuration.voters == THREE
    assert not can_win(cluster, "S3", "S1", "S2")
    assert can_win(cluster, "S2", "S3", "S4")


def test_a_leader_that_does_not_await_the_joint_commit_sells_twice():
    class Impatient(Shop):
        def append_configuration(self, configuration):
            super().append_configuration(configuration)
            if configuration.is_joint:
                super().append_configuration(replace(configuration, old=frozenset()))

    cluster = scenarios.ready_to_grow(Impatient)
    cluster.reconfigure(voters=FIVE)
    assert buyers_without_s2_and_s3(cluster) == ["Ben", "Cleo"]


class CountsWithCommittedList(Shop):
    def has_quorum(self, servers):
        return self.log.configuration_at(self.commit_index).has_quorum(servers)

    def quorum_min(self, value):
        return self.log.configuration_at(self.commit_index).quorum_min(value)


@pytest.mark.parametrize(("server", "s2_wins"), [(Shop, False), (CountsWithCommittedList, True)])
def test_a_list_must_count_as_soon_as_it_is_stored(server, s2_wins):
    cluster = scenarios.ready_to_grow(server)
    cluster.reconfigure(voters=FIVE)
    committed(cluster)
    for name in ("S2", "S3"):
        cluster.crash(name)
        cluster.restart(name)

    ben, cleo = stages.DIRECT.play(cluster, frozenset({"S2", "S3"}))
    assert ben.has_ticket
    assert cleo.seller.is_leader == s2_wins


def test_a_leader_without_the_joint_entry_brings_the_old_list_back():
    cluster = Director(stages.ENTERING_JOINT.start()).ask("S1", "S4").lose_all().cluster
    assert cluster["S4"].configuration.is_joint

    Director(cluster).elect("S2", "S3").heartbeat("S2")
    assert cluster["S4"].configuration.voters == THREE


def test_leaders_that_step_down_too_early_can_take_turns_without_end():
    class LeavesEarly(Shop):
        def replicate(self):
            if self.configuration.is_voter(self.id):
                super().replicate()
            else:
                self.role = Follower()

    cluster = moving_to_three_new_servers(LeavesEarly)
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


def test_two_single_changes_at_once_sell_twice():
    class Overlapping(Shop):
        def last_change_is_done(self):
            return True

    cluster = scenarios.ready_to_grow(Overlapping)
    for newcomer in ("S4", "S5"):
        cluster.reconfigure(add={newcomer}, single=True)
    assert buyers_without_s2_and_s3(cluster) == ["Ben", "Cleo"]


def test_s1_returns_in_term_3_unless_s2_has_committed_in_its_own_term():
    cluster = stages.AS_PUBLISHED.start()
    _, cleo = stages.AS_PUBLISHED.play(cluster, frozenset({"S1", "S4", "S5"}))
    assert (cleo.seller.id, cleo.seller.current_term) == ("S1", 3)

    cluster.partition({"S1", "S5"})
    order("Ben", "S2", cluster)
    cluster.heal()
    assert not can_win(cluster, "S1", "S2", "S3", "S4", "S5")


@pytest.mark.parametrize(("rules", "keeps_leading"), [([], False), (["leader stickiness"], True)])
def test_a_removed_server_unseats_the_leader_without_stickiness(rules, keeps_leading):
    cluster = scenarios.led(3, Shop)
    cluster.swap(Shop, rules=rules)
    cluster.reconfigure(remove={"S3"})
    assert committed(cluster)["S3"].configuration.is_voter("S3")

    cluster.timeout("S3")
    cluster.deliver_all()
    assert cluster["S1"].is_leader == keeps_leading


def test_the_servers_that_commit_cleos_order_are_drawn_with_her_leaders_list():
    _, cleo = stages.AS_PUBLISHED.play(stages.AS_PUBLISHED.start(), frozenset({"S1", "S4", "S5"}))

    assert cleo.has_ticket
    assert {server.configuration for server in cleo.servers} == {cleo.seller.configuration}


class CountsItsOwnCopy(Shop):
    def quorum_min(self, value):
        voters = self.configuration.voters
        if self.configuration.old or self.id in voters:
            return super().quorum_min(value)
        return sorted(map(value, voters | {self.id}), reverse=True)[len(voters) // 2]


@pytest.mark.parametrize(("server", "buyers"), [(Shop, []), (CountsItsOwnCopy, ["Ben"])])
def test_a_removed_leader_that_counts_itself_commits_what_two_of_three_remaining_servers_lack(server, buyers):
    cluster = scenarios.led(4, server)
    cluster.reconfigure(voters=["S2", "S3", "S4"])
    director = Director(cluster)
    for follower in ("S2", "S3", "S4"):
        director.ask("S1", follower)
    assert not cluster["S1"].configuration.old
    cluster.order("Ben", seat=14, server="S1")
    for follower in ("S3", "S4"):  # they get the new list, but not the order, and their replies are lost
        cluster.deliver(next(m for m in cluster.messages if m.dst == follower and "Ben" not in str(m)))
    director.lose_all()
    cluster.partition({"S1", "S2"})
    cluster.heartbeat("S1")
    cluster.deliver_all()

    assert [ticket.customer for ticket in cluster.world.customers.tickets()] == buyers
    assert can_win(cluster, "S3", "S4")
    assert "Ben" not in str(cluster["S3"].log)


@pytest.mark.parametrize(
    ("rules", "is_sold"),
    [
        ([], True),
        (["leader stickiness"], False),
        (["pre-vote", "leader stickiness"], False),
        (["leader stickiness", "check-quorum"], True),
        (["pre-vote", "leader stickiness", "check-quorum"], True),
    ],
)
def test_stickiness_without_check_quorum_closes_the_shop_if_s1_reaches_only_s2(rules, is_sold):
    cluster = Cluster(5, server=Shop, rules=rules)
    cluster.elect("S1")
    cluster.run(100)
    cluster.crash("S5")
    for other in ("S3", "S4"):
        cluster.cut("S1", other)
        cluster.cut(other, "S1")
    cluster.run(3000)

    bens_order = cluster.order("Ben", seat=14)
    cluster.run(500)

    assert bens_order.is_answered == is_sold
