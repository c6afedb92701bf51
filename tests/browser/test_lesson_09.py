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
        lab.choose("S2", action)
    expect(lab.root.locator('[data-solved="refuted"]')).to_contain_text("Refuted at step 2.")
    lesson.expect_wrong_guess("l9-power-lab", "Strike it", "Sign it")
    assert lesson.lab_in("l9-power-lab").leaders() == ["S2"]  # "Find out" has played the attack
    expect(lesson.cell("l9-power-lab").locator(".rl-goal-summary")).to_have_text("The claim still stands.")
    assert lesson.errors() == []
