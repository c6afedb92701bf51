"""Lesson 10 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.key_steps import follow_key_steps
from browser.walking import Lesson

pytestmark = pytest.mark.browser


def test_a_student_takes_four_calls_and_restores_the_cluster(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "10-read-an-incident")

    log = lesson.cell("l10-two-run")
    log.get_by_role("button", name="etcd-0 lost leader").click()
    expect(log.locator(".rl-caption")).to_contain_text("This is not the clue.")
    log.get_by_role("button", name="failed to send out heartbeat").click()
    expect(log.locator(".pic-lane", has_text="stalled")).to_be_visible()
    assert "933a" not in log.inner_text()

    lesson.expect_wrong_guess("l10-flapping-run", "etcd-1 quietly follows", "The leader steps down")
    expect(lesson.cell("l10-flapping-run")).to_contain_text("deposed three times")
    switch = lesson.lab_in("l10-pre-vote-run").root
    for move in ("Restore the link", "Break the link", "Restore it again"):
        if move == "Restore it again":
            expect(switch.locator('[data-server="etcd-1"]')).to_contain_text("pre-candidate")
        switch.get_by_role("button", name=move).click()
        follow_key_steps(switch)
    expect(switch.locator('[data-client="Cleo"]')).to_have_attribute("data-state", "served", timeout=60_000)

    lesson.cell("l10-wiped-ask").get_by_role("button", name="newRaft").click()
    lesson.expect_wrong_and_right("l10-wiped-ask", "Copy last night's backup", "Remove it from the cluster")
    lesson.cell("l10-three-run").get_by_role("button", name="peer etcd-0 became inactive").click()
    lesson.expect_wrong_and_right("l10-three-run", "Wait", "Bring back another member")

    restore = lesson.lab_in("l10-restore-run").root
    for move in ("Order seat 13", "Order seat 14"):
        restore.get_by_role("button", name=move).click()
        follow_key_steps(restore)
    expect(restore).to_contain_text("SOLD TWICE", timeout=60_000)

    mailer = lesson.cell("l10-watch-run")
    mailer.get_by_role("radio", name="All four sales").check()
    for label in ("Find out", "Next", "Next"):
        mailer.get_by_role("button", name=label).click()
    expect(mailer.locator(".rl-ask-verdict")).to_contain_text("Not quite.", timeout=60_000)
    mailer.get_by_role("button", name="Restore with --bump-revision").click()
    mailer.get_by_role("button", name="Next").click()
    expect(mailer.locator(".rl-caption")).to_contain_text("All four new customers", timeout=60_000)

    expect(lesson.predict("l10-last-run", "card payments")).to_contain_text("Right.")
    expect(lesson.cell("l10-last-run").locator('[data-client="Eva"]')).to_contain_text("sold out")

    lesson.run_cell("l10-map")
    expect(lesson.cell("l10-map").get_by_text("✓").filter(visible=True)).to_have_count(2)

    lesson.rewrite("l10-two-run", 'course.ask("10-three")')
    lesson.expect_wrong_and_right("l10-two-run", "Wait", "Bring back another member")
    quiz = lesson.cell("l10-two-run")
    quiz.locator(".jp-InputPrompt").click()
    page.keyboard.press("Shift+Enter")
    lesson.await_idle()
    expect(quiz.get_by_text("Your prediction")).to_be_in_viewport(ratio=1)
    assert lesson.errors() == []
