"""Lesson 02 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import re

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen
from browser.walking import Lesson
from raft_lab.course.lessons.graded import GRADED

pytestmark = pytest.mark.browser

DRAFT = """\
        if m.prev_log_index > self.log.last_index:
            self.refuse_entries(m)
            return
        self.log = self.log.truncate(m.prev_log_index + 1).append(*m.entries)
"""
SOLUTION = """\
        if not self.log.matches(m.prev_log_index, m.prev_log_term):
            self.refuse_entries(m)
            return
        for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
            if index > self.log.last_index:
                self.log = self.log.append(entry)
            elif self.log.term(index) != entry.term:
                self.log = self.log.truncate(index).append(entry)
"""
COMMIT_DRAFT = "        committed = n > self.commit_index\n"


def choose(lab: LabOnScreen, server: str, action: str) -> None:
    """Click a server's card in the large logs, and choose from its menu."""
    before = lab.step
    lab.root.get_by_role("button", name=re.compile(f"^Log of {server},")).first.click()
    lab.root.get_by_role("menuitem", name=action).first.click()
    lab.expect_step(before + 1)


def cheat_ben_under_mos_plan(lesson: Lesson) -> None:
    expect(lesson.lab_in("l2-first-lab").root).to_contain_text("Ben gets his ticket for seat 14.")
    lesson.expect_wrong_guess("l2-first-lab", "S2 blocks", "A ticket for")
    expect(lesson.lab_in("l2-first-lab").root).to_contain_text("SOLD TWICE")


def deliver_four_messages(lesson: Lesson) -> None:
    lab = lesson.lab_in("l2-ticket-lab")
    for sender, receiver in (("S1", "S2"), ("S1", "S4"), ("S2", "S1"), ("S4", "S1")):
        before = lab.step
        lab.root.locator(f".rl-message[data-from={sender}][data-to={receiver}] .rl-token").dblclick()
        lab.expect_step(before + 1)
    expect(lab.root).to_contain_text("Four messages")


def overwrite_bens_order(lesson: Lesson) -> None:
    lab = lesson.lab_in("l2-figure-8-puzzle")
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


def read_the_verdict_on_the_draft(lesson: Lesson) -> None:
    lab = lesson.lab_in("l2-commit-answer")
    verdict = lab.root.get_by_role("region", name="Verdict")
    verdict.get_by_text("What should happen here?").click()
    expect(verdict.get_by_text("A leader commits an entry of its own term only when")).to_be_visible()
    plain_copy = lesson.cell("l2-commit-answer").locator(".raft-verdict")
    expect(plain_copy).to_contain_text("Press How did this happen?")
    expect(plain_copy).to_be_hidden()


def write_the_commit_rule(lesson: Lesson) -> None:
    verdict = lesson.hand_in("l2-commit-answer", COMMIT_DRAFT, f"        {GRADED['commit-rule'].solution}")
    expect(verdict).to_contain_text("✓")


def test_a_student_cheats_ben_twice_and_then_protects_him(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "02-log-replication")

    cheat_ben_under_mos_plan(lesson)

    deliver_four_messages(lesson)

    expect(lesson.lab_in("l2-conflict-lab").root).not_to_contain_text("next_index")
    lesson.expect_wrong_guess("l2-conflict-lab", "Store it in place", "Refuse it")
    lesson.see_it_happen("l2-conflict-lab", "Store it in place")
    expect(lesson.lab_in("l2-conflict-lab").root).to_contain_text("LOGS DIFFER")

    figure_8 = lesson.cell("l2-own-term-lab")
    for move in ("On to term 3", "On to term 4", "Copy Ben’s order", "Crash S1", "Let S5 lead"):
        figure_8.get_by_role("button", name=move).press("Enter")
    expect(figure_8).to_contain_text("SOLD TWICE")
    figure_8.get_by_role("slider").press("End")
    expect(figure_8).to_contain_text("S5 cannot win")

    expect(lesson.lab_in("l2-indexes-lab").root).to_contain_text("next_index 3")
    overwrite_bens_order(lesson)
    read_the_verdict_on_the_draft(lesson)
    write_the_commit_rule(lesson)

    expect(lesson.hand_in("l2-build-answer", DRAFT, SOLUTION)).to_contain_text("✓")
    lesson.run_cell("l2-build-lab")
    lab = lesson.lab_in("l2-build-lab")
    before = lab.step
    assert lab.press_step() == before + 1
    assert lesson.errors() == []
