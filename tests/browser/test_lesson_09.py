"""Lesson 09 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")


def test_a_student_refutes_one_claim_by_clicks_and_signs_another(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "09-sounds-right")

    lab = lesson.lab_in("l9-again-lab")
    for action in ("Crash", "Restart"):
        expect(lab.root.locator(".rl-goal-summary")).to_have_text("The claim still stands.")
        lab.server("S2").click()
        lab.root.get_by_role("menuitem", name=action, exact=True).click()
    expect(lab.root.locator('[data-solved="refuted"]')).to_contain_text("Refuted at step 2.")
    lesson.expect_wrong_and_right("l9-power-lab", "Strike it", "Sign it")
    lesson.lab_in("l9-power-lab").press("See it happen")
    expect(lesson.cell("l9-power-lab").locator(".rl-goal-summary")).to_have_text("The claim still stands.")
    assert lesson.errors() == []
