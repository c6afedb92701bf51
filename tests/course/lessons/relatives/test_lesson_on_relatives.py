"""What lesson 11 says is what its runs show, and its exercise has a run against every wrong choice."""

from itertools import islice

import pytest

from raft_lab import PaxosShop, Shop
from raft_lab.course import CHOOSE
from raft_lab.course.lessons.relatives.checks.disputes import disputes
from raft_lab.course.scenes import relatives
from raft_lab.sim.scenarios.relatives import one_cut_link
from raft_lab.sim.switches.switching import switched


def ticket_holders(cluster):
    return [ticket.customer for ticket in cluster.world.customers.tickets()]


@pytest.mark.nightly
def test_every_other_choice_than_the_right_one_takes_a_seat_away():
    for dispute in islice(disputes(seed=0), 0, None, 7):
        for customer in {customer for _, customer in dispute.orders} - {dispute.ticket_holder}:
            run = dispute.run_with(customer)
            voters = [run.start.servers[f"S{number + 1}"] for number in range(len(dispute.orders))]

            assert [server.log.entry(2) for server in voters] == dispute.entries
            assert [ticket.customer for ticket in run.start.customers.tickets()] == [dispute.ticket_holder]
            assert run.violation.reason.startswith(f"{dispute.ticket_holder} is turned away at the door")
            assert run.cluster()["S1"].log.entry(2).value.op == f"buy 14 {customer}"


def test_the_draft_cheats_ben_in_eight_steps_and_the_verdict_folds_the_rule_away():
    verdict = CHOOSE.check(lambda entries: entries[0])

    assert verdict.harm == "Ben is turned away at the door: S1 does not know his ticket for seat 14."
    log = verdict.counterexample.cluster()["S1"].log
    assert sum("buy 14 Cleo" in str(entry) for entry in log.after(0)) == 1
    assert "highest" in verdict.rule
    assert "highest" not in verdict.summary + verdict.looked


def test_counting_the_entries_is_refuted_with_five_servers():
    verdict = CHOOSE.check(lambda entries: max(entries, key=lambda entry: (entries.count(entry), entry.term)))

    assert len(verdict.counterexample.start.servers) == 5


@pytest.mark.parametrize(("shop", "leader", "term"), [(Shop, "S2", 1), (PaxosShop, "S3", 3)])
def test_after_the_crash_only_paxos_gives_bens_order_a_new_term(shop, leader, term):
    cluster = relatives._until_cleo_is_answered(shop)

    assert (cluster.leader, str(cluster[leader].log.entry(2))) == (leader, f"buy 14 Ben (term {term})")
    assert ticket_holders(cluster) == ["Ben"]


@pytest.mark.slow
def test_the_grid_agrees_with_the_reasons_that_it_gives():
    grid = relatives.mark_the_pairs()

    assert len(grid.pairs) == 16
    for pair in grid.pairs:
        assert pair["paxos_loses"] == (pair["elect"] + pair["commit"] <= 4)
        assert pair["raft_loses"] == (pair["paxos_loses"] or 2 * pair["elect"] <= 4)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2, 3])
def test_only_raft_settles_over_a_cut_link(seed):
    raft, paxos = (list(one_cut_link(shop, seed=seed).world.ghosts.leader_of.values()) for shop in (Shop, PaxosShop))

    assert raft[-1] == "S2"
    assert raft.count("S2") == 1
    assert len(paxos) > 5
    assert set(paxos) == {"S1", "S3"}


@pytest.mark.slow
def test_raft_loses_a_few_sales_while_it_settles_and_paxos_keeps_selling():
    assert [len(ticket_holders(one_cut_link(shop))) for shop in (Shop, PaxosShop)] == [17, 20]


@pytest.mark.parametrize(("rule", "keeps_its_leader"), [("leader stickiness", True), ("pre-vote", False)])
def test_paxos_needs_stickiness_to_keep_its_leader_over_a_cut_link(rule, keeps_its_leader):
    leaders = list(one_cut_link(switched(PaxosShop, on=[rule])).world.ghosts.leader_of.values())

    assert (leaders == ["S3"]) is keeps_its_leader


@pytest.mark.slow
def test_the_cut_link_ends_with_as_many_changes_of_leader_as_its_words_say():
    picture = relatives.one_cut_link_twice().picture
    ending = picture["moments"][-1]
    raft, paxos = (
        sum(leader["step"] <= last_step for leader in side["leaders"][1:])
        for side, last_step in zip(picture["sides"], ending["steps"], strict=True)
    )

    assert ending["words"] == f"Changes of leader: {raft} in Raft and {paxos} in Paxos"
