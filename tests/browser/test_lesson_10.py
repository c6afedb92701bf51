"""Lesson 10 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")


def test_a_student_reads_the_logs_and_restores_the_cluster(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "10-read-an-incident")

    lab = lesson.lab_in("l10-two-run")
    expect(lab.root.locator(".rl-headline")).to_contain_text("is no longer the leader.")
    expect(lab.server("933abbb2d27e407e")).to_have_attribute("data-term", "3")
    lab.press("Back")
    expect(lab.server("933abbb2d27e407e")).to_have_attribute("data-role", "leader")
    lesson.expect_wrong_and_right("l10-full-ask", "Restart the members", "Drop old revisions")
    lesson.expect_wrong_and_right("l10-wiped-ask", "Copy last night's backup", "Remove it from the cluster")

    expect(lesson.lab_in("l10-restore-run").root).to_contain_text("Ines")
    expect(lesson.cell("l10-restore-run")).not_to_contain_text("modified Raft")
    expect(lesson.cell("l10-lost-run")).to_contain_text("seat14 sold to Ben at revision 3")
    expect(lesson.cell("l10-restore-run")).to_contain_text("seat14 sold to Eva at revision 3")
    expect(lesson.cell("l10-watch-run")).to_contain_text("Tickets sent: ['seat24'] Watch canceled: False")
    expect(lesson.cell("l10-bump-run")).to_contain_text("Watch canceled: True")
    expect(lesson.cell("l10-choose-run")).to_contain_text("Ben's purchase was lost")

    said = lesson.hand_in("l10-choose-run", "saved = backup", "saved = survivor")
    expect(said).not_to_contain_text("Cleo's purchase was lost")
    expect(said).to_contain_text("Dev's purchase was lost")
    expect(said).to_contain_text("seat14 is taken")
    assert lesson.errors() == []
