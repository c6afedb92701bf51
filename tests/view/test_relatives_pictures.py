"""The lab's picture of Paxos and of flexible quorums, in short stories. The random runs of other files cover both."""

from __future__ import annotations

from typing import Any

import pytest

from raft_lab import Cluster, Paxos, PaxosShop, Shop, with_quorums
from raft_lab.raft import Entry
from raft_lab.raft.rules import RULES
from raft_lab.sim.invariants.promised import promised_by
from raft_lab.sim.scenarios import relatives
from raft_lab.sim.tape import Violation
from raft_lab.view import picture
from raft_lab.view.lab.client_requests.disasters import _of_violation
from raft_lab.view.lab.encoding import frames
from raft_lab.view.tables import commit_times
from view.lab_page import LabPage, Recorded
from view.test_frame_truth import unfolded
from view.test_still_picture import words_in


def shown(cluster: Cluster) -> dict[str, Any]:
    return unfolded(cluster)[-1]


def proposed_again() -> Cluster:
    """S1 and S2 store Ben's order from term 1. It is not committed, and S2 has just proposed it again in term 2."""
    cluster = Cluster(3, server=PaxosShop)
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.order("Ben")
    cluster.deliver("S1", "S2")
    for message in cluster.messages:
        cluster.drop(message)
    cluster.timeout("S2")
    cluster.deliver("S2", "S1")
    cluster.deliver("S1", "S2")
    return cluster


# Frames


def test_only_copies_of_the_newest_term_count_for_a_commit() -> None:
    ben = shown(proposed_again())["clients"]["Ben"]
    assert (ben["state"], ben["term"]) == ("waiting", 2)
    assert ben["copies"]["about"] == "Ben’s order of term 2 is on"
    assert ben["copies"]["counts"][0]["have"] == 1


def test_a_committed_order_counts_on_all_servers_that_have_it_each_with_its_term() -> None:
    (count,) = shown(relatives.stale_candidate(PaxosShop))["clients"]["Ben"]["copies"]["counts"]
    assert {member["id"]: member["term"] for member in count["members"]} == {"S1": 1, "S2": 1, "S3": 3}


def test_an_order_under_a_new_term_is_neither_lost_nor_at_risk() -> None:
    cluster = proposed_again()
    cluster.deliver_all()
    assert {state.log.term(2) for state in cluster.world.servers.values()} == {2}
    states = {frame["clients"]["Ben"]["state"] for frame in unfolded(cluster)}
    assert not states & {"lost", "at risk"}


def test_a_run_that_begins_after_the_new_term_still_knows_the_order() -> None:
    cluster = proposed_again()
    cluster.deliver_all()
    copies = shown(Cluster.at(cluster.world))["clients"]["Ben"]["copies"]
    assert (copies["is_committed"], copies["counts"][0]["have"]) == (True, 3)


def test_an_order_that_is_committed_under_a_new_term_has_a_time_of_commit() -> None:
    cluster = proposed_again()
    assert [order.committed_us for order in commit_times(cluster)] == [None]
    cluster.deliver_all()
    assert [order.committed_us is None for order in commit_times(cluster)] == [False]


class KeepsOldTerms(Paxos):
    def choose(self, entries: list[Entry]) -> Entry:
        return max(entries, key=lambda entry: entry.term)


@pytest.mark.parametrize(
    ("server", "label"),
    [
        (Paxos, "Paxos"),
        (PaxosShop, "Paxos"),
        (KeepsOldTerms, "Paxos (your code)"),
        (with_quorums(Shop, elect=4, commit=2), "4 votes elect, 2 copies commit"),
        (with_quorums(PaxosShop, elect=1, commit=1), "Paxos: 1 vote elects, 1 copy commits"),
    ],
)
def test_a_relative_is_named_and_is_not_a_modified_raft(server: type, label: str) -> None:
    cluster = Cluster(5, server=server)
    assert label in words_in(cluster)
    assert picture.text(cluster).splitlines()[1].strip() == label


def test_a_rule_that_was_off_in_paxos_stays_on_the_badge() -> None:
    cluster = Cluster(3, server=Paxos)
    cluster.switch("disk before answer", on=False)
    cluster.switch("disk before answer", on=True)
    assert [frame["modified"] for frame in unfolded(cluster)] == [
        "",
        "without “Save before you send: saving first”",
        "without “Save before you send: saving first” until step 2",
    ]


@pytest.mark.parametrize("server", [Paxos, with_quorums(Paxos, elect=2, commit=2)])
def test_every_promise_of_paxos_has_words_that_do_not_blame_raft(server: type) -> None:
    world = Cluster(3, server=server).world
    for known in promised_by(server):
        disaster = _of_violation(Violation(known.name, "It happened."), world)
        assert disaster.stamp != "PROMISE BROKEN", known.name
        assert "Raft" not in disaster.headline + disaster.reason, known.name


def test_the_lab_offers_exactly_the_rules_that_paxos_has() -> None:
    offered = {rule["name"] for rule in frames.rule_book(Cluster(3, server=Paxos).world)}
    assert offered == {rule.name for rule in RULES if rule.applies_to(Paxos)} | {"Leader stickiness: keeping its term"}
    assert "disk before answer" in offered
    assert not offered & {"election restriction", "current-term commit"}


# In the browser


def test_bens_order_rides_on_the_vote_and_lands_in_the_leaders_log(lab: LabPage) -> None:
    cluster = relatives.stale_candidate(PaxosShop)
    page = lab.show(Recorded(cluster), cursor=cluster.now.parent.id).page
    vote = page.locator('.rl-stage [data-kind="VoteWithEntries"]')
    assert vote.locator('[data-face="Ben"]').count() == 1
    assert vote.locator("> title").text_content() == "S2 → S3: yes, term 3, with entries 1–2"
    lab.button("Step").click()
    assert "Ben" in lab.server("S3").locator(".rl-slip").text_content()
    slip = page.locator('.rl-ledger-row[data-about="S3"] .rl-cell[data-index="2"]')
    assert slip.get_attribute("data-term") == "3"
    assert slip.get_attribute("aria-label").endswith("It came with a vote.")


def test_an_entry_that_gets_a_new_term_is_not_torn_up(lab: LabPage) -> None:
    cluster = proposed_again()
    cluster.deliver("S2", "S1")
    page = lab.show(Recorded(cluster)).page
    assert page.locator(".rl-torn").count() == 0
    assert "was term 1" in page.locator('.rl-ledger-row[data-about="S1"] .rl-cell[data-index="2"]').text_content()
    assert "now in term 2" in lab.text(".rl-changes")
    assert "deleted" not in lab.text(".rl-changes")


def test_three_of_five_votes_are_before_the_line_if_four_elect(lab: LabPage) -> None:
    cluster = Cluster(5, server=with_quorums(Shop, elect=4, commit=2))
    cluster.timeout("S1")
    for voter in ("S2", "S3"):
        cluster.deliver("S1", voter)
        cluster.deliver(voter, "S1")
    lab.show(Recorded(cluster))
    assert lab.server("S1").locator(".rl-majority").get_attribute("data-need") == "4"
    assert lab.text(".rl-quiet-line").strip() == "4 votes elect, 2 copies commit"


def test_menus_of_paxos_have_no_snapshots_and_no_changes_of_members(lab: LabPage) -> None:
    lab.show(Recorded(proposed_again()))
    lab.server("S1").click()
    menu = lab.text(".rl-menu")
    assert "Crash" in menu
    assert "Compact" not in menu
    assert "Remove" not in menu
    assert lab.button("Members…").count() == 0
