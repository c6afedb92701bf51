"""Lesson 05 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")

DRAFT = "            fresh = True\n"
SOLUTION = """\
            confirmed = self.quorum_min(self.acked_round) >= read.round
            fresh = confirmed and self.has_committed_in_its_term()
"""


def test_a_student_reads_predicts_and_writes_the_rule(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "05-client-access")

    lesson.expect_wrong_guess("l5-unknown-lab", "Failed: it was not committed", "Unknown")
    expect(lesson.cell("l5-stale-run")).to_contain_text("set x newer by c1 had already returned")
    expect(lesson.cell("l5-price-run")).to_contain_text("5 ms  Frankfurt Frankfurt Frankfurt Frankfurt Frankfurt")
    expect(lesson.cell("l5-price-run")).to_contain_text("21 ms  Frankfurt London Sydney")

    lesson.expect_wrong_guess("l5-first-lab", "old: it is the leader", "Nothing, until")
    lab = lesson.lab_in("l5-first-lab")
    stage = lab.root.locator(".rl-stage")
    expect(stage).to_contain_text("no answer yet")
    lab.choose("S1", "Read locally")
    expect(stage.locator(".rl-client", has_text="local read")).to_contain_text("x = old")
    lab.press("More")
    lesson.see_it_happen("l5-first-lab", "old: it is the leader")
    expect(lab.root).to_contain_text("S1 answers a read from its own copy")

    lesson.expect_wrong_guess("l5-twice-lab", "11: S2 has never heard", "1: S2 finds the command")
    lesson.see_it_happen("l5-twice-lab", "11: S2 has never heard")
    lab = lesson.lab_in("l5-twice-lab")
    lab.press("More")
    expect(lab.root).to_contain_text("State Is the Fold")
    lab.press("Start")
    lab.expect_step(0)

    first = lesson.cell("l5-build-answer").locator(".jp-OutputArea-output").first
    expect(first).to_contain_text("Fresh Reads is broken")
    verdict = lesson.hand_in("l5-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your answer_reads does what section 6.4 of the dissertation says.")
    assert lesson.errors() == []
