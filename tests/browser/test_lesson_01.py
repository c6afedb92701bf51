"""The first lesson in a real JupyterLab, as a learner works through it."""

from __future__ import annotations

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LAPTOP
from browser.walking import Lesson
from sim.told import S2

pytestmark = pytest.mark.browser

DRAFT = "        granted = True\n"
SOLUTION = """\
        up_to_date = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term >= self.current_term and self.voted_for in (None, m.src) and up_to_date
"""


def guess_and_then_change_the_experiment(lesson: Lesson) -> None:
    window = lesson.page.viewport_size
    lesson.page.set_viewport_size(LAPTOP)  # a tall window would show the chart at once
    for guess in ("150 to 160", "150 to 1000"):  # until the chart decides, it can change
        lesson.cell("l1-experiment-guess").get_by_role("radio", name=guess).check()
    expect(lesson.choice("l1-experiment-guess", "150 to 1000")).to_have_attribute("data-look", "guess")
    expect(lesson.choice("l1-experiment-guess", "150 to 160")).to_have_attribute("data-look", "open")

    experiment = lesson.cell("l1-experiment-chart")
    experiment.locator(".js-plotly-plot").scroll_into_view_if_needed()
    expect(experiment.get_by_role("status")).to_contain_text("Not quite. These servers notice the crash last.")
    expect(lesson.choice("l1-experiment-guess", "150 to 160")).to_have_attribute("data-look", "right")

    lesson.hand_in("l1-experiment-chart", "(5, 15)", "(30, 40)")
    expect(experiment.locator(".dataframe")).to_contain_text("802")
    expect(experiment.locator(".points .point")).to_have_count(80)
    expect(experiment).not_to_contain_text("You guessed")
    lesson.page.set_viewport_size(window)


def come_back_after_a_restart(lesson: Lesson) -> None:
    lesson.page.evaluate("jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
    lesson.await_session()
    lesson.run_cell("l1-map")
    expect(lesson.cell("l1-map")).to_contain_text("Lesson 01: 5 of 12 points")


def test_a_student_follows_noors_attacks_and_writes_the_voting_rule(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "01-leader-election")
    lesson.expect_wrong_guess("l1-first-lab", "S3", "S2")
    page.keyboard.press("Shift+Enter")  # inside the lab, this goes on, and keeps the result
    expect(page.locator(".jp-MarkdownCell.jp-mod-active")).to_have_attribute("data-windowed-list-index", "2")
    expect(lesson.choice("l1-first-lab", "S2")).to_have_attribute("data-look", "right")

    window = page.viewport_size
    page.set_viewport_size(LAPTOP)
    lesson.cell("l1-drive-lab").locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    driven = page.locator(".jp-Cell:has(+ .jp-mod-active) .raft-lab[data-step]")
    expect(driven.locator(".rl-caption")).to_contain_text(S2.crashes().headline, timeout=60_000)
    page.keyboard.press("Control+Enter")
    expect(driven.locator(".rl-caption")).to_contain_text("S3", timeout=60_000)
    expect(page.locator(".jp-mod-active .cm-line", has_text="cluster.step()")).to_be_in_viewport(ratio=1)
    expect(page.locator(".jp-mod-active .jp-OutputArea-output")).to_be_in_viewport()
    expect(driven).to_be_in_viewport(ratio=1)
    lesson.await_idle()
    page.set_viewport_size(window)

    lesson.expect_wrong_guess("l1-heal-ask", "It wins", "It is erased")

    picture = lesson.cell("l1-majority-picture")
    picture.get_by_role("button", name="S3").focus()
    for key in ("Space", "Tab", "Space", "Tab", "Space"):
        page.keyboard.press(key)
    expect(picture.locator(".rl-caption")).to_contain_text("S3 would have to vote twice.")

    lesson.cell("l1-split-lab").get_by_role("slider").press("End")
    expect(lesson.cell("l1-split-lab")).to_contain_text("FIRST TRY")

    for cell, refusal in (("l1-candidates-lab", "so they refuse"), ("l1-uptodate-ask", "only its own vote")):
        picture = lesson.cell(cell)
        picture.get_by_role("slider").press("End")
        expect(picture).to_contain_text("SOLD TWICE")
        picture.get_by_role("button", name="Try Raft’s rule").click()
        expect(picture.locator(".rl-caption")).to_contain_text(refusal)

    lesson.cell("l1-part-1-map").get_by_role("link", name="Go on to part 2").click()
    expect(page.locator(".jp-mod-active").get_by_role("heading", name="Part 2")).to_be_in_viewport()
    guess_and_then_change_the_experiment(lesson)

    expect(lesson.lab_in("l1-build-lab").root).to_contain_text("Two tickets. One seat.")
    verdict = lesson.hand_in("l1-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your on_request_vote does what Figure 2 says.")
    lesson.run_cell("l1-build-lab")
    expect(lesson.lab_in("l1-build-lab").root).to_contain_text("sold out")
    assert lesson.errors() == []
    lesson.save()
    assert lesson.path.stat().st_size <= 1_600_000

    come_back_after_a_restart(lesson)
