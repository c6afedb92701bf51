"""Lesson 11 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson


def test_a_student_meets_paxos_and_marks_quorums_with_the_keyboard(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "11-rafts-relatives")

    lesson.expect_wrong_guess("l11-stale-lab", "a second ticket", "She hears that it is sold")
    expect(lesson.cell("l11-choose-answer")).to_contain_text("Ben is turned away at the door")

    grid = lesson.cell("l11-quorums-grid")
    grid.get_by_role("button", name="3 votes, 3 copies").click()
    for key in ("ArrowUp", "Space", "ArrowLeft", "Enter"):
        page.keyboard.press(key)
    expect(grid.get_by_role("button", name="2 votes, 2 copies", pressed=True)).to_be_focused()
    expect(grid.locator(".pic-result")).to_have_count(0)

    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(grid).to_contain_text("You got 7 of 16 right.")
    expect(grid).to_contain_text("An election can miss every copy")
    grid.get_by_role("button", name="2 votes, 3 copies. Paxos: no loss found. Raft: seat lost.").click()
    expect(grid).to_contain_text("two leaders in the same term")
    assert lesson.errors() == []
