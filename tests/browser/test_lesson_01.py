"""The first lesson in a real JupyterLab, as a learner works through it."""

from __future__ import annotations

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson

DRAFT = "        granted = True\n"
SOLUTION = """\
        up_to_date = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term >= self.current_term and self.voted_for in (None, m.src) and up_to_date
"""


def test_a_student_follows_noors_attacks_and_writes_the_voting_rule(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "01-leader-election")
    lesson.expect_wrong_guess("l1-first-lab", "S3", "S2")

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
    picture = lesson.cell("l1-random-run")
    picture.get_by_role("slider").press("Home")
    expect(picture.locator(".rl-caption")).to_contain_text("20 of 20 still had no leader")

    lesson.expect_wrong_guess("l1-away-lab", "S5 takes over", "S1 steps down")

    lesson.expect_wrong_guess("l1-uptodate-ask", "Yes", "ends in a later term")
    lab = lesson.lab_in("l1-away-prevote")
    for move in ("Unplug S5", "Send Ben to S1", "Plug S5 in"):
        lab.root.get_by_role("button", name=move).click(timeout=60_000)
    expect(lab.root).to_contain_text("S1 kept its crown", timeout=60_000)
    assert lab.leaders() == ["S1"]

    expect(lesson.lab_in("l1-build-lab").root).to_contain_text("Two tickets. One seat.")
    verdict = lesson.hand_in("l1-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your on_request_vote does what Figure 2 says.")
    lesson.run_cell("l1-build-lab")
    expect(lesson.lab_in("l1-build-lab").root).to_contain_text("sold out")
    assert lesson.errors() == []
