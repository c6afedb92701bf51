"""Lesson 04 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")

DRAFT = """\
        everyone = self.configuration.voters | self.configuration.old
        return len(everyone & set(servers)) > len(everyone) / 2
"""
SOLUTION = """\
        halves = (self.configuration.voters, self.configuration.old)
        return all(len(half & set(servers)) > len(half) / 2 for half in halves if half)
"""


def test_a_student_changes_the_members_and_says_what_a_quorum_is(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "04-membership-changes")

    lesson.expect_wrong_guess("l4-joint-lab", "Yes: S1, S4 and S5", "No: S2 or S3 has to store it too")

    lab = lesson.lab_in("l4-house-lab")
    for count in ("3 of 3", "1 of 3"):
        expect(lab.root.locator(".rl-stage")).to_contain_text(count)
    lab.press_step()
    lab.press_step()
    expect(lab.root).to_contain_text("Ben gets his ticket for seat 14.")

    lab = lesson.lab_in("l4-first-lab")
    lab.expect_step(0)
    lab.server("S2").click()
    lab.root.get_by_role("menuitem", name="Election timeout").click()
    expect(lab.server("S2")).to_have_attribute("data-role", "candidate")

    lesson.expect_wrong_guess("l4-first-lab", "Neither group", "Each of them")
    assert sorted(lab.leaders()) == ["S2", "S4"]
    lab.press("More")
    lab.root.locator(".rl-invariants-summary").click()
    expect(lab.root).to_contain_text("✗ Election Safety")
    expect(lesson.lab_in("l4-first-run").root).to_contain_text("SOLD TWICE")

    expect(lesson.cell("l4-four-run")).to_contain_text("4 servers: pending")
    for sale in ("Ben at S2", "Mia at S1"):
        expect(lesson.cell("l4-bug-run")).to_contain_text(f"{sale}, buy 14: ticket for seat 14")
    lab = lesson.lab_in("l4-bug-lab")
    expect(lab.root).not_to_contain_text("is broken")  # that would give the answer away
    expect(lesson.predict("l4-bug-lab", "Yes: the votes")).to_contain_text("Right.")
    expect(lab.root).to_contain_text("The leader lacks a committed entry.")

    first = lesson.cell("l4-build-answer").locator(".jp-OutputArea-output").first
    expect(first).to_contain_text("Election Safety is broken")
    verdict = lesson.hand_in("l4-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your has_quorum does what §6 says.")

    lesson.run_cell("l4-move-check")  # by now, `cluster` is that of a later cell
    expect(lesson.cell("l4-move-check")).to_contain_text("does not begin where the puzzle does")
    lesson.run_cell("l4-move-puzzle")
    lesson.rewrite(
        "l4-move-check",
        'cluster.reconfigure(learners={"S4", "S5", "S6"})\ncluster.run(300)\n'
        'cluster.reconfigure(voters={"S4", "S5", "S6"})\n'
        'cluster.run_until(lambda c: c.leader in ("S4", "S5", "S6"))\ncluster.run(300)\n'
        'for old in ("S1", "S2", "S3"):\n    cluster.crash(old)\n'
        'cluster.propose("set y 2")\ncluster.run_until(committed="set y 2")\nMOVE_HOUSE.check(cluster)',
    )
    expect(lesson.cell("l4-move-check")).to_contain_text("Solved")
    assert lesson.errors() == []
