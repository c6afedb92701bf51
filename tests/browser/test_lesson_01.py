"""The first lesson in a real JupyterLab, as a learner works through it."""

from __future__ import annotations

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LAPTOP
from browser.walking import Lesson

DRAFT = "        granted = True\n"
SOLUTION = """\
        up_to_date = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term >= self.current_term and self.voted_for in (None, m.src) and up_to_date
"""


def test_a_student_follows_noors_attacks_and_writes_the_voting_rule(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "01-leader-election")
    lesson.expect_wrong_guess("l1-first-lab", "S3", "S2")

    window = page.viewport_size
    page.set_viewport_size(LAPTOP)
    lesson.cell("l1-drive-lab").locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    driven = page.locator(".jp-Cell:has(+ .jp-mod-active) .raft-lab[data-step]")
    expect(driven.locator(".rl-caption")).to_contain_text("S2 crashes", timeout=60_000)
    page.keyboard.press("Control+Enter")
    expect(driven.locator(".rl-caption")).to_contain_text("S3", timeout=60_000)
    expect(page.locator(".jp-mod-active .cm-line", has_text="cluster.step()")).to_be_in_viewport(ratio=1)
    expect(page.locator(".jp-mod-active .jp-OutputArea-output")).to_be_in_viewport()
    expect(driven).to_be_in_viewport(ratio=1)
    lesson.await_idle()
    page.set_viewport_size(window)

    lab = lesson.lab_in("l1-cut-lab")
    for move in ("Cut off S1 and S2", "Send Ben to S1", "Send Cleo to S3"):
        lab.root.get_by_role("button", name=move).click(timeout=60_000)
    expect(lab.root).to_contain_text("Two leaders, but only one ticket.", timeout=60_000)
    assert sorted(lab.leaders()) == ["S1", "S3"]

    lesson.expect_wrong_guess("l1-heal-ask", "It wins", "It is erased")

    picture = lesson.cell("l1-majority-picture")
    picture.get_by_role("button", name="S3").focus()
    for key in ("Space", "Tab", "Space", "Tab", "Space"):
        page.keyboard.press(key)
    expect(picture.locator(".rl-caption")).to_contain_text("S3 would have to vote twice.")

    expect(lesson.predict("l1-split-lab", "Nobody, in any term")).to_contain_text("Right.")
    slider = lesson.cell("l1-experiment-slider")
    slider.get_by_role("slider").press("End")
    expect(slider).to_contain_text("On average: 320 ms", timeout=60_000)
    expect(slider.locator(".points .point")).to_have_count(20)

    lesson.expect_wrong_guess("l1-away-lab", "S5 takes over", "S1 steps down")

    lesson.expect_wrong_guess("l1-uptodate-ask", "Yes", "ends in a later term")

    expect(lesson.lab_in("l1-build-lab").root).to_contain_text("Two tickets. One seat.")
    verdict = lesson.hand_in("l1-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your on_request_vote does what Figure 2 says.")
    lesson.run_cell("l1-build-lab")
    expect(lesson.lab_in("l1-build-lab").root).to_contain_text("sold out")
    assert lesson.errors() == []
    lesson.save()
    assert lesson.path.stat().st_size <= 1_600_000
