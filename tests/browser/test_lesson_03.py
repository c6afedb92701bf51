"""Lesson 03 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")

DRAFT = """\
        self.log = Log(m.snapshot)
        self.commit_index = self.last_applied = index
        self.machine = m.snapshot.machine
"""
SOLUTION = """\
        if index > self.commit_index:
            agrees = self.log.last_index >= index and self.log.matches(index, m.snapshot.last_included_term)
            self.log = self.log.compact(m.snapshot) if agrees else Log(m.snapshot)
            self.commit_index = self.last_applied = index
            self.machine = m.snapshot.machine
"""


def test_a_student_compacts_predicts_and_writes_the_handler(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "03-log-compaction")

    lab = lesson.lab_in("l3-first-lab")
    expect(lab.root).not_to_contain_text("snapshot of entries")
    lesson.expect_wrong_guess("l3-first-lab", "All three commands", "The result of the commands")
    expect(lab.root).to_contain_text("snapshot of entries 1–3")

    lab = lesson.lab_in("l3-behind-puzzle")
    lab.server("S1").click()
    lab.root.get_by_role("menuitem", name="More…").click()
    lab.root.get_by_role("menuitem", name="Compact").click()
    expect(lab.root).to_contain_text("S1 takes a snapshot.")

    lesson.expect_wrong_guess("l3-tail-lab", "They stay", "S3 deletes them")
    lesson.see_it_happen("l3-tail-lab", "They stay")
    expect(lesson.lab_in("l3-tail-lab").root).to_contain_text("WRONG TERM")

    first = lesson.cell("l3-build-answer").locator(".jp-OutputArea-output").first
    expect(first).to_contain_text("Commit Rule is broken")
    verdict = lesson.hand_in("l3-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your on_install_snapshot does what Figure 13 says.")
    lesson.run_cell("l3-build-lab")
    assert lesson.lab_in("l3-build-lab").press_step() == 1

    lab = lesson.lab_in("l3-wipe-lab")
    lab.server("S2").click()
    lab.root.get_by_role("menuitem", name="Restart with an empty disk").click()
    expect(lab.server("S2")).not_to_contain_text("Ben")
    lesson.expect_wrong_guess("l3-wipe-lab", "the order comes back", "lost for good")
    expect(lab.root).to_contain_text("Ben has a ticket, but the sale is gone.")
    expect(lesson.cell("l3-wipe-run")).to_contain_text("seat 14 belongs to nobody")
    expect(lesson.cell("l3-wait-run")).to_contain_text("set seat14 Ben (term 1) ✓")
    assert lesson.errors() == []
