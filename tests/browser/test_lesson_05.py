"""Lesson 05 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen
from browser.walking import Lesson
from sim.told import S2

pytestmark = pytest.mark.browser

DRAFT = "            fresh = True\n"
SOLUTION = """\
            confirmed = self.quorum_min(self.acked_round) >= read.round
            fresh = confirmed and self.has_committed_in_its_term()
"""


def drag(history: Locator, customer: str, share: float) -> None:
    """Drag a customer's point to a share of the bar's length. Below 0 or above 1, the mouse leaves the bar."""
    lane = history.locator(f'.pic-lane[data-customer="{customer}"]')
    lane.get_by_role("slider").hover()
    bar = lane.locator(".pic-bar").bounding_box()
    assert bar is not None
    history.page.mouse.down()
    history.page.mouse.move(bar["x"] + share * bar["width"], bar["y"], steps=3)
    history.page.mouse.up()


def solve_monday(history: Locator) -> None:
    verdict = history.locator(".rl-caption")
    expect(verdict).to_contain_text("2 of 4 replies fit")
    history.get_by_role("button", name="I think it is impossible").click()
    expect(verdict).to_contain_text("It is possible")
    drag(history, "Ben", 0.6)
    expect(verdict).to_contain_text("Noor got “sold”, but at this point the server would say “free”")
    noor = history.get_by_role("slider", name="Noor asks about seat 14")
    noor.press("End")
    expect(noor).to_have_attribute("aria-valuetext", "Place 4 of 4. The reply fits.")
    expect(verdict).to_contain_text("✓ Linearizable")


def give_up_on_mias_evening(history: Locator) -> None:
    verdict = history.locator(".rl-caption")
    drag(history, "Ben", 1.5)
    drag(history, "Mia", -3)
    expect(verdict).to_contain_text("Cleo got “sold out”")
    history.get_by_role("button", name="I think it is impossible").click()
    expect(verdict).to_contain_text("✗ Not linearizable")
    history.get_by_role("button", name="Ben ✓ → Mia ✗ → Cleo ✓").click()
    expect(history.locator('.pic-card[data-customer="Mia"]')).to_contain_text("2. Mia asks")


def reproduce_the_stale_read(lab: LabOnScreen) -> None:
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


def attack_the_lease(picture: Locator) -> None:
    verdict = picture.locator(".rl-caption")
    expect(verdict).to_contain_text("Safe: the lease ends before")
    picture.get_by_role("slider", name="set ahead").press("End")
    expect(verdict).to_contain_text("Still safe.")
    picture.get_by_role("slider", name="late").press("End")
    expect(verdict).to_contain_text("S1 gets no lease")
    picture.get_by_role("slider", name="late").press("Home")
    picture.get_by_role("slider", name="runs slow").fill("20")
    expect(verdict).to_contain_text("The lease outlasts the promise")
    picture.get_by_role("slider", name="runs slow").press("End")
    expect(verdict).to_contain_text("A stale read")


def choose(lab: LabOnScreen, label: str, result: str) -> None:
    task = lab.root.get_by_role("region", name="Task")
    task.get_by_role("button", name=label, exact=True).click()
    expect(task).to_contain_text(result, timeout=120_000)


def let_dan_try_again(picture: Locator) -> None:
    picture.get_by_role("slider").fill("5")
    expect(picture).to_contain_text("PAID TWICE")
    picture.get_by_role("button", name="Number the orders").click()
    expect(picture).to_contain_text("only repeats its answer")


def begin_the_opening_night(lab: LabOnScreen) -> None:
    choose(lab, "Open the shop", "Where do you send Cleo?")
    expect(lab.root.locator('[data-client="Cleo"]')).to_be_visible()
    choose(lab, "To S1", "Now both wait.")
    choose(lab, "To S2", "Cleo has seat 14.")


def test_a_student_sees_both_customers_harmed_and_repairs_the_shop(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "05-client-access")

    expect(lesson.cell("l5-first-lab")).to_contain_text("with the rules so far")
    expect(lesson.cell("l5-first-lab")).not_to_contain_text("read-index")
    lesson.expect_wrong_guess("l5-first-lab", "Nothing, because", "Seat 14 is free")
    expect(lesson.cell("l5-first-lab")).to_contain_text("STALE ANSWER")
    solve_monday(lesson.cell("l5-monday"))
    give_up_on_mias_evening(lesson.cell("l5-evening-history"))
    reproduce_the_stale_read(lesson.lab_in("l5-stale-puzzle"))

    first = lesson.cell("l5-build-answer").locator(".jp-OutputArea-output:visible").first
    expect(first).to_contain_text("✗")
    expect(lesson.hand_in("l5-build-answer", DRAFT, SOLUTION)).to_contain_text("✓", timeout=120_000)

    attack_the_lease(lesson.cell("l5-lease-lab"))

    let_dan_try_again(lesson.cell("l5-retry-lab"))
    expect(lesson.cell("l5-drive-run")).to_contain_text("Mia asks about seat 14 → free")
    begin_the_opening_night(lesson.lab_in("l5-finale-lab"))
    assert lesson.errors() == []
