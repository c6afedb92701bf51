"""Lesson 03 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.key_steps import follow_key_steps
from browser.notebook import LabOnScreen
from browser.walking import Lesson
from sim.told import S1, S3

pytestmark = pytest.mark.browser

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


def choose_in_menu(lab: LabOnScreen, server: str, *items: str) -> None:
    lab.server(server).click()
    for item in items:
        lab.root.get_by_role("menuitem", name=item).first.click()


def test_a_student_finds_out_what_a_server_may_forget(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "03-log-compaction")

    for cell, wrong, ending in (
        ("l3-first-lab", "as before", "next heartbeat"),
        ("l3-mo-lab", "his order is committed", "TURNED AWAY"),
    ):
        picture = lesson.cell(cell).locator(".raft-lab")
        picture.get_by_role("radio", name=wrong).check()
        picture.get_by_role("button", name="Find out").click()
        follow_key_steps(picture)
        expect(picture).to_contain_text(ending)
        expect(lesson.choice(cell, wrong)).to_have_attribute("data-look", "wrong")

    lesson.cell("l3-ada-lab").get_by_role("slider").press("End")
    for cell, moves, ending in (
        ("l3-ada-lab", ("Crash S2", "Restart S2", "Send a heartbeat"), "S2 loads 2 seats."),
        ("l3-talk-lab", ("Take a snapshot", "Deliver entry 4"), "Entry 4 fits."),
    ):
        for move in moves:
            lesson.cell(cell).get_by_role("button", name=move).click()
        expect(lesson.cell(cell)).to_contain_text(ending)

    lab = lesson.lab_in("l3-behind-puzzle")
    choose_in_menu(lab, "S3", "Crash")
    expect(lab.root).to_contain_text(S3.crashes().headline)
    lab.root.get_by_role("button", name="Ben wants seat 14").press("Enter")
    lab.root.get_by_role("menuitem", name="Order seat 14 at S1").click()
    expect(lab.root).to_contain_text("after 2 of 10 actions")
    lab.press("Next event")
    expect(lab.root).to_contain_text("Ben gets his ticket")
    choose_in_menu(lab, "S1", "Compact")
    expect(lab.root).to_contain_text(S1.compacts().headline)
    choose_in_menu(lab, "S3", "Restart")
    expect(lab.root).to_contain_text(S3.restarts().headline)
    lab.press("Next event")
    expect(lab.root).to_contain_text("Solved, with 4 of 10 actions")
    expect(lab.server("S3").locator(".rl-card-snapshot")).to_contain_text("seat 14: Ben")

    lesson.expect_wrong_guess("l3-tail-lab", "They stay", "S3 deletes them")
    expect(lesson.lab_in("l3-tail-lab").root).to_contain_text("S3 lost 5 entries")
    lesson.see_it_happen("l3-tail-lab", "They stay")
    expect(lesson.lab_in("l3-tail-lab").root).to_contain_text("WRONG TERM")

    expect(lesson.cell("l3-build-answer")).to_contain_text("UNSAFE COMMIT")
    expect(lesson.cell("l3-build-answer").get_by_role("button", name="How did this happen?")).to_be_visible()
    verdict = lesson.hand_in("l3-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your on_install_snapshot does what")

    expect(lesson.lab_in("l3-wipe-lab").root).to_contain_text("1 of 3")
    lesson.expect_wrong_guess("l3-wipe-lab", "No answer", "A ticket")
    expect(lesson.lab_in("l3-wipe-lab").root).to_contain_text("SOLD TWICE")

    assert lesson.errors() == []
