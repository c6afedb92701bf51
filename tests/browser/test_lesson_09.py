"""Lesson 09 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.browser

if TYPE_CHECKING:
    from browser.notebook import LabOnScreen


def expect_refutation(lab: LabOnScreen, victim: str) -> None:
    expect(lab.root.locator('[data-solved="refuted"]')).to_contain_text("Refuted at step", timeout=60_000)
    expect(lab.root.locator(".rl-client[data-victim]")).to_have_attribute("data-client", victim, timeout=60_000)


def test_a_student_refutes_claims_by_clicks_and_signs_another(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "09-sounds-right")

    lab = lesson.lab_in("l9-refund-lab")
    lab.choose("S2", "Crash")
    lab.choose("S1", "Restart")
    lab.root.get_by_role("button", name="Play", exact=True).click()
    expect_refutation(lab, "Ben")

    expect(lesson.predict("l9-backup-lab", "Strike it")).to_contain_text("Right.")
    expect_refutation(lesson.lab_in("l9-backup-lab"), "Ben")

    lab = lesson.lab_in("l9-again-lab")
    for action in ("Crash", "Restart", "Let Mia ask about seat 14"):
        expect(lab.root.locator(".rl-goal-summary")).to_have_text("Not refuted so far.")
        lab.choose("S2", action)
    expect_refutation(lab, "Mia")

    lesson.expect_wrong_guess("l9-power-lab", "Strike it", "Sign it")
    assert lesson.lab_in("l9-power-lab").leaders() == ["S2"]  # "Find out" has played the attack
    expect(lesson.cell("l9-power-lab").locator(".rl-goal-summary")).to_have_text("Not refuted so far.")

    lab = lesson.lab_in("l9-cities-lab")
    for server in ("S1", "S2", "S3"):
        lab.choose(server, "Crash")
    lab.root.locator('[data-client="Ben"] [data-face]').last.click()
    lab.root.get_by_role("menuitem", name="Order seat 14 at S4").click()
    expect_refutation(lab, "Ben")

    cities = lesson.cell("l9-rent-picture")
    cities.get_by_label("Server 3 in London").click()
    expect(cities.locator(".rl-caption")).to_contain_text("depends on Frankfurt and on London")
    for rack in ("Server 3 in London", "Server 3 in Frankfurt", "Server 1 in Dublin"):
        cities.get_by_label(rack).click()
    expect(cities.locator(".rl-caption")).to_contain_text("Any one city can fail")

    changes = lesson.cell("l9-second-picture")
    for server in ("S4", "S5"):
        changes.get_by_role("button", name=f"{server},").click()
    expect(changes).to_contain_text("SOLD TWICE")

    lesson.run_cell("l9-map")
    expect(lesson.cell("l9-map").get_by_text("✓").filter(visible=True)).to_have_count(4)

    assert lesson.errors() == []
