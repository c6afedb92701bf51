"""The first lesson in a real JupyterLab, as a learner works through it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.xdist_group("jupyterlab")

DRAFT = "        granted = True\n"
SOLUTION = """\
        up_to_date = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term >= self.current_term and self.voted_for in (None, m.src) and up_to_date
"""


def test_a_student_predicts_and_writes_the_voting_rule(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "01-leader-election")

    lab = lesson.lab_in("l1-first-lab")
    lab.expect_step(1)  # the question is asked when the timers have run for a while
    lab.server("S2").click()
    expect(lab.root.get_by_role("radio", name="S2")).to_be_checked()
    expect(lab.root.locator(".rl-ask-verdict")).to_be_empty()
    leader = lab.press_step_until_a_leader_shows()
    expect(lab.root.locator(".rl-ask-verdict")).to_contain_text(f"{leader} became leader of term")

    lab = lesson.lab_in("l1-cut-run")
    expect(lab.root).to_contain_text("Two leaders, but only one ticket.")
    assert sorted(lab.leaders()) == ["S1", "S3"]
    for count in ("Ben’s order is on 2 of 5", "Cleo’s order is on 3 of 5"):
        expect(lab.root.get_by_role("button", name=count)).to_be_visible()

    lesson.expect_wrong_guess("l1-heal-ask", "It wins", "It is erased")
    expect(lesson.lab_in("l1-heal-ask").root).to_contain_text("S1 erases Ben’s order.")

    picture = lesson.cell("l1-majority-picture").locator(".raft-quiz")
    picture.get_by_role("group", name="Group B").get_by_role("checkbox", name="S3").focus()
    for key in ("Space", "Tab", "Space", "Tab", "Space"):
        page.keyboard.press(key)
    expect(picture.get_by_role("status")).to_have_text("✗ S3 is in both groups.")

    expect(lesson.predict("l1-split-lab", "Nobody")).to_contain_text("Right.")
    lab = lesson.lab_in("l1-split-lab")
    assert lab.leaders() == []
    expect(lab.root.get_by_role("button", name="Next event")).to_be_visible()

    lesson.expect_wrong_guess("l1-criteria-lab", "Any of the three", "Only S1 or S2")

    lab = lesson.lab_in("l1-away-lab")
    expect(lab.server("S5")).to_have_attribute("data-term", "7")
    lesson.expect_wrong_guess("l1-away-lab", "S5 becomes leader", "S1 has to step down")
    expect(lab.server("S1")).not_to_have_attribute("data-term", "1")
    assert "S5" not in lab.leaders()

    first = lesson.cell("l1-build-answer").locator(".jp-OutputArea-output").first
    expect(first).to_contain_text("is broken")
    verdict = lesson.hand_in("l1-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your on_request_vote does what Figure 2 says.")
    lesson.run_cell("l1-build-lab")
    assert lesson.lab_in("l1-build-lab").press_step_until_a_leader_shows()
    assert lesson.errors() == []
