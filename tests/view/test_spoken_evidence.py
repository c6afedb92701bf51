"""A reader without sight gets the evidence for each question, and can ask for the answer right after a guess."""

import re

import pytest

from browser.driver import expect
from raft_lab import Cluster
from raft_lab.course.scenes import clients, compaction, election, kubernetes, replication, start, tour
from view.gallery import Shown

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("fast_animations")]

EVIDENCE = {
    start.two_servers_vote: ["Time left on the timers: S2 has"],
    tour.a_server_without_the_sale: ["S4, follower, term 1, no orders", "S5, follower, term 1, no orders"],
    tour.a_question: ["S1, leader, term 1, no orders", "The network is cut from S1 to S2 and S3."],
    replication.mos_plan: ["S3, follower, term 1, no orders", "S4, follower, term 1, no orders"],
    replication.why_no_leader_loses_the_order: ["the copies on S1, S2, S3", "S4: winner"],
    compaction.a_server_restarts: [
        "It also has the number of applied entries: 4.",
        "entry 3: Cleo, seat 14, too late; entry 4: Mia, seat 7, sold; entry 5: Dan, seat 15, not applied.",
    ],
    compaction.mo_has_a_spare_disk: ["S2, crashed, no orders", "S3, follower, term 1, no orders"],
    compaction.mo_cuts_the_log: ["A crash wipes the memory, but not the disk."],
    compaction.the_snapshot_of_the_talk: ["entry 2: set y 2, term 1; entry 3: set x 3, term 2."],
    clients.mia_asks_first: ["S1, leader, term 1, no orders", "The network is cut from S1 and S2 to S3, S4 and S5."],
    clients.monday: ["Ben orders seat 14. Dan asks about seat 14. Dan gets the reply “free”. Cleo orders seat 14."],
    clients.mias_evening: ["Cleo orders seat 14. Ben gets the reply “ticket”. Mia asks about seat 14."],
    clients.noor_attacks_the_lease: ["lease lasts from 20 to 135 ms", "vote from 10 to 160 ms", "seat 14 at 200 ms"],
    kubernetes.a_pause_uses_up_the_gap: ["Then it is cut off."],
}


def timers_in(shown: Shown) -> dict[str, float]:
    """Return each server's time left, as a screen reader says it."""
    return {server: float(ms) for server, ms in re.findall(r"(S\d) has ([\d.]+) ms", shown.root.aria_snapshot())}


@pytest.mark.parametrize("scene", EVIDENCE)
def test_the_accessible_text_has_the_evidence(lab, scene):
    spoken = Shown(lab.page, scene()).root.aria_snapshot()
    for evidence in EVIDENCE[scene]:
        assert evidence in spoken


def test_the_timers_tell_who_will_lead_but_are_not_announced(lab):
    shown = Shown(lab.page, election.five_servers_start())
    timers = timers_in(shown)
    assert list(timers) == ["S1", "S2", "S3", "S4", "S5"]
    assert min(timers, key=timers.__getitem__) == "S2"
    expect(shown.root.get_by_role("group", name="The cluster")).to_have_accessible_description(re.compile("Time left"))
    expect(shown.root.locator("[aria-live], [role=status], [role=alert]", has_text="Time left")).to_have_count(0)


def test_a_message_says_whose_order_it_carries(lab):
    root = Shown(lab.page, replication.you_deliver_the_messages()).root
    expect(root.get_by_role("button", name="S1 → S2")).to_have_accessible_description("Ben’s order")


def test_messages_that_cannot_be_clicked_are_listed(lab):
    cluster = Cluster(3)
    cluster.timeout("S1")
    assert "A message from S1 to S3 is on its way" in Shown(lab.page, cluster.lab(show="ring")).root.aria_snapshot()


def test_the_spoken_lease_follows_the_sliders(lab):
    root = Shown(lab.page, clients.noor_attacks_the_lease()).root
    root.get_by_role("slider", name="runs slow").fill("50")
    assert "from 20 to 270 ms. At its end, S1’s clock shows 135 ms" in root.aria_snapshot()


def test_the_stack_tells_the_terms_and_the_votes(lab):
    shown = Shown(lab.page, tour.the_same_crash_twice())
    spoken = " ".join(shown.root.aria_snapshot() for _ in shown.moments())
    for evidence in ("leader in term 2", "of term 1", "In the election:"):
        assert evidence in spoken


@pytest.mark.parametrize("scene", [election.five_servers_start, replication.two_logs, compaction.mo_cuts_the_log])
def test_find_out_waits_for_a_guess_and_then_tab_leads_to_it(lab, scene):
    shown = Shown(lab.page, scene())
    expect(shown.root.get_by_role("button", name="Find out")).to_be_disabled()
    expect(shown.root.locator(".rl-ask-tag")).to_contain_text("guess first")
    shown.root.get_by_role("radio").nth(1).press("Space")
    shown.settle()
    lab.page.keyboard.press("Tab")
    expect(shown.root.get_by_role("button", name="Find out")).to_be_focused()


def test_the_keyboard_reaches_the_servers_before_and_after_a_guess(lab):
    shown = Shown(lab.page, election.five_servers_start())
    answer = shown.root.get_by_role("radio").last
    answer.press("Tab")
    expect(shown.root.get_by_role("button", name="S1, follower")).to_be_focused()
    answer.press("Space")
    shown.settle()
    for stop in (shown.root.get_by_role("button", name="Find out"), answer, shown.root.locator("[data-server=S1]")):
        lab.page.keyboard.press("Tab")
        expect(stop).to_be_focused()
