"""Lesson 08 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.browser

PAGE_CELL = "l8-page-load"
VOTE_ON_DISK = '("current_term", "voted_for", "log")'
DRAFT = """\
    def on_append_entries(self, m):
        pass
"""
SOLUTION = """\
    def log_is_up_to_date(self, last_log_index, last_log_term):
        return last_log_term >= self.log.last_term
"""


def test_a_student_finds_the_step_reviews_patches_and_hides_a_bug(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "08-break-it")

    bugs = lesson.cell("l8-find-lab")
    bugs.get_by_role("button", name="S2 steps down and votes for S1.").click()
    bugs.get_by_role("button", name="Blame step 3").click()
    expect(bugs).to_contain_text("Caught!")

    expect(lesson.cell("l8-test").locator(".jp-OutputArea")).to_contain_text("40 seats sold, 0 problems")
    search = lesson.cell("l8-room-ravi")
    expect(search).to_contain_text("found nothing")
    lesson.hand_in("l8-room-ravi", '"crashes": 0', '"crashes": 1')
    expect(search).to_contain_text("breaks Election Safety in 8 steps.", timeout=60_000)
    search.get_by_role("button", name="Step 4:").click()
    expect(search).to_contain_text("In term 1, S3 forgot its vote for S1.")

    expect(lesson.cell("l8-fuzz-run")).to_contain_text("Random run 12 sells a seat twice.")
    expect(lesson.cell("l8-majority-ask")).to_contain_text("Not safe: one term has two leaders.")

    lesson.hand_in(PAGE_CELL, "# %load", "%load")
    expect(lesson.cell(PAGE_CELL)).to_contain_text("Raft on one page: Figure 2")
    edited = lesson.source(PAGE_CELL).replace(VOTE_ON_DISK, '("current_term", "log")')
    lesson.rewrite(PAGE_CELL, f"{edited}\nfuzz(as_server(Raft))")
    expect(lesson.cell(PAGE_CELL).locator(".jp-OutputArea")).to_contain_text("Not safe: one term has two leaders.")

    expect(lesson.cell("l8-hide-places")).to_contain_text("Must the new entry replace mine?")
    first = lesson.cell("l8-hide-answer").locator(".jp-OutputArea-output:visible").first
    expect(first).to_contain_text("Too easy to notice")
    verdict = lesson.hand_in("l8-hide-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Well hidden: your servers work on a good day, and pass Ravi's tests.")

    lesson.expect_wrong_guess("l8-lacks-ask", "Yes, this is Leader Completeness", "No: an old leader")
    assert lesson.errors() == []
