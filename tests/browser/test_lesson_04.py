"""Lesson 04 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen
from browser.walking import Lesson
from sim.told import S1, S4, About

pytestmark = pytest.mark.browser

DRAFT = """\
        everyone = self.configuration.voters | self.configuration.old
        return len(everyone & set(servers)) > len(everyone) / 2
"""
SOLUTION = """\
        halves = (self.configuration.voters, self.configuration.old)
        return all(len(half & set(servers)) > len(half) / 2 for half in halves if half)
"""


def skip_to(lab: LabOnScreen, presses: int, words: str) -> None:
    """Press "Next event" a number of times, and check where the lab has arrived."""
    for _ in range(presses):
        step = lab.root.get_attribute("data-step") or ""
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


def test_a_student_rehearses_and_moves_the_shop(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "04-membership-changes")

    for cell, result in (("l4-first-lab", "SOLD TWICE"), ("l4-joint-lab", "None of the 15 splits")):
        picture = lesson.cell(cell)
        for server in ("S5", "S2"):
            picture.get_by_role("button", name=f"{server},").click()
        expect(picture).to_contain_text(result)
    picture.get_by_role("button", name="Phase 3:").click()
    expect(picture).to_contain_text("Both sides need the new list")

    for cell, result in (("l4-learners-lab", "Ben hardly waits"), ("l4-leader-lab", "only now does S1 step down")):
        lesson.cell(cell).get_by_role("slider").press("End")
        expect(lesson.cell(cell)).to_contain_text(result)

    move_the_shop(lesson.lab_in("l4-move-puzzle"))

    expect(lesson.cell("l4-build-answer")).to_contain_text("TWO LEADERS")
    expect(lesson.cell("l4-build-answer")).to_contain_text("Old list: votes for S4")
    verdict = lesson.hand_in("l4-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your has_quorum does what")
    assert lesson.errors() == []
