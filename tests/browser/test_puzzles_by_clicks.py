"""The puzzles and claims can be solved with the mouse, with no more than the controls that their lessons show."""

import re

import pytest

from browser.driver import expect
from browser.notebook import LabOnScreen
from raft_lab import course
from raft_lab.course.scenes import replication
from sim.told import S1, S2, S3, S4, About

pytestmark = pytest.mark.browser


def test_four_double_clicks_deliver_bens_order(plain):
    lab = plain.lab(replication.you_deliver_the_messages())
    for sender, receiver in (("S1", "S2"), ("S1", "S4"), ("S2", "S1"), ("S4", "S1")):
        before = lab.step
        lab.root.locator(f".rl-message[data-from={sender}][data-to={receiver}] .rl-token").dblclick()
        lab.expect_step(before + 1)
    expect(lab.root).to_contain_text("Four messages")


def choose(lab: LabOnScreen, server: str, action: str) -> None:
    """Click a server's card in the large logs, and choose from its menu."""
    before = lab.step
    lab.root.get_by_role("button", name=re.compile(f"^Log of {server},")).first.click()
    lab.root.get_by_role("menuitem", name=action).first.click()
    lab.expect_step(before + 1)


def test_bens_order_is_overwritten_as_in_figure_8(plain):
    lab = plain.lab(course.FIGURE_8_RUN.play(show="large-logs"))
    for _ in range(3):
        lab.press_step()
    expect(lab.root.locator(".rl-stage")).to_contain_text("3 of 5")
    expect(lab.root.locator(".rl-stage")).to_be_visible()
    expect(lab.root.locator(".rl-stage")).to_contain_text("S1 may not commit it yet.")  # without the rule
    choose(lab, "S1", "Crash")
    choose(lab, "S5", "Restart")
    choose(lab, "S5", "Election timeout")
    lab.press("Play")
    expect(lab.root).to_contain_text("Solved, with 3 of 20 actions.", timeout=90_000)
    expect(lab.root.get_by_role("button", name="Play", exact=True)).to_be_visible()


def choose_in_menu(lab: LabOnScreen, server: str, *items: str) -> None:
    lab.server(server).click()
    for item in items:
        lab.root.get_by_role("menuitem", name=item).first.click()


def test_a_server_is_left_behind_and_gets_a_snapshot(plain):
    lab = plain.lab(course.LEFT_BEHIND_RUN.play(show=["logs", "snapshots", "next-event"]))
    choose_in_menu(lab, "S3", "Crash")
    expect(lab.root).to_contain_text(S3.crashes().headline)
    lab.root.get_by_role("button", name="Ben wants seat 14").press("Enter")
    lab.root.get_by_role("menuitem", name="Order seat 14 at S1").click()
    expect(lab.root).to_contain_text("after 2 of 10 actions")
    lab.press("Next event")
    expect(lab.root).to_contain_text("Ben gets his ticket")
    choose_in_menu(lab, "S1", "Compact")
    expect(lab.root).to_contain_text(S1.compacts().headline)
    choose_in_menu(lab, "S3", "Restart")
    expect(lab.root).to_contain_text(S3.restarts().headline)
    lab.press("Next event")
    expect(lab.root).to_contain_text("Solved, with 4 of 10 actions")
    expect(lab.server("S3").locator(".rl-card-snapshot")).to_contain_text("seat 14: Ben")


def skip_to(lab: LabOnScreen, presses: int, words: str) -> None:
    """Press "Next event" a number of times, and check where the lab has arrived."""
    for _ in range(presses):
        step = str(lab.step)
        lab.press("Next event")
        expect(lab.root).not_to_have_attribute("data-step", step)
    expect(lab.root).to_contain_text(words)


def move_the_shop(lab: LabOnScreen) -> None:
    """Solve the puzzle with the mouse, and try to promote the learners too early on the way."""
    expect(lab.root.locator(".rl-desk").get_by_role("button", name="Members…")).to_be_visible()
    lab.press("Members…")
    for name in ("S4", "S5", "S6"):
        lab.press(f"Start server {name}")
        expect(lab.server(name)).to_be_visible()
    lab.press("Apply")
    expect(lab.root).to_contain_text("after 4 of 15 actions")
    skip_to(lab, 1, S1.commits(thing="the new configuration").headline)

    lab.press("Members…")
    for number in range(1, 7):
        lab.root.locator(f'.rl-member[data-member="S{number}"]').click()
    expect(lab.root).to_contain_text("S4, S5, S6 must catch up first.")
    expect(lab.root.get_by_role("button", name="Apply")).to_have_attribute("aria-disabled", "true")
    skip_to(lab, 1, "Apply sends this change to S1")
    lab.press("Apply")
    expect(lab.root).to_contain_text("Old list")
    skip_to(lab, 4, S4.commits(thing="its no-op").headline)

    for name in ("S1", "S2", "S3"):
        lab.server(name).click()
        lab.root.get_by_role("menuitem", name="Crash").click()
        expect(lab.root).to_contain_text(About(name).crashes().headline)
    lab.root.get_by_role("button", name="Order", exact=True).click()
    expect(lab.root).to_contain_text("after 9 of 15 actions")
    skip_to(lab, 1, "Solved, with 9 of 15 actions")


def test_the_shop_moves_to_three_new_servers(plain):
    move_the_shop(plain.lab(course.MOVE_HOUSE_RUN.play(show=["commands", "members", "next-event"])))


def test_a_leader_that_is_cut_off_gives_a_stale_answer(plain):
    lab = plain.lab(course.STALE_READ_RUN.play(show=["commands", "network", "next-event"]))
    expect(lab.root).to_contain_text("a leader answers from memory")
    lab.root.get_by_role("button", name="Partition").click()
    lab.root.get_by_role("button", name="Leader alone").click()
    lab.root.get_by_role("button", name="Apply").click()
    expect(lab.root).to_contain_text("1 of 12 actions")
    for headline in (S2.campaigns().headline, S2.leads().headline):
        lab.press("Next event")
        expect(lab.root).to_contain_text(headline)
    lab.choose("S2", "Order seat 14 for Ben")
    expect(lab.root).to_contain_text("2 of 12 actions")
    while lab.root.locator('[data-client="Ben"]').get_attribute("data-state") != "served":
        lab.press_step()
    lab.choose("S1", "Let Mia ask about seat 14")
    expect(lab.root).to_contain_text("STALE ANSWER")
    expect(lab.root).to_contain_text("Solved, with 3 of 12 actions")


def expect_refutation(lab: LabOnScreen, victim: str) -> None:
    expect(lab.root.locator('[data-solved="refuted"]')).to_contain_text("Refuted at step", timeout=60_000)
    expect(lab.root.locator(".rl-client[data-victim]")).to_have_attribute("data-client", victim, timeout=60_000)


def test_a_refuted_claim_marks_its_victim(plain):
    lab = plain.lab(course.review("09-again"))
    for action in ("Crash", "Restart", "Let Mia ask about seat 14"):
        expect(lab.root.locator(".rl-goal-summary")).to_have_text("Not refuted so far.")
        lab.choose("S2", action)
    expect_refutation(lab, "Mia")

    lab = plain.lab(course.review("09-cities"))
    for server in ("S1", "S2", "S3"):
        lab.choose(server, "Crash")
    lab.root.locator('[data-client="Ben"] [data-face]').last.click()
    lab.root.get_by_role("menuitem", name="Order seat 14 at S4").click()
    expect_refutation(lab, "Ben")
