"""Lesson 11 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import re

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson
from sim.told import S3

pytestmark = pytest.mark.browser


def skip_to_the_end(pair: Locator) -> Locator:
    pair.locator(".rl-pair > .rl-sheet > .rl-band").get_by_role("button", name="More").click()
    pair.get_by_role("button", name=re.compile(r"^Moment \d")).last.click()
    return pair


def test_a_student_compares_paxos_with_raft_and_marks_quorums_with_the_keyboard(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "11-rafts-relatives")

    twice = skip_to_the_end(lesson.cell("l11-twice-pair"))
    expect(twice.get_by_text("is told “sold out”", exact=True)).to_have_count(2)

    expect(lesson.cell("l11-choose-answer")).to_contain_text("Ben is turned away at the door")
    verdict = lesson.hand_in("l11-choose-answer", "entries[0]", "max(entries, key=lambda entry: entry.term)")
    expect(verdict).to_contain_text("Your leader never replaces an order")

    figure_8 = skip_to_the_end(lesson.cell("l11-figure-8-pair"))
    expect(figure_8).to_contain_text("Cleo gets her ticket for seat 14.")
    expect(figure_8).to_contain_text(S3.client_hears(when="seat_owner", seat_owner="Ben").reason)

    lesson.expect_wrong_guess("l11-split-lab", "Neither", "S3, whose next term is higher")

    grid = lesson.cell("l11-quorums-grid")
    grid.get_by_role("button", name="3 votes, 3 copies").click()
    for key in ("ArrowUp", "Space", "ArrowLeft", "Enter"):
        page.keyboard.press(key)
    expect(grid.get_by_role("button", name="2 votes, 2 copies", pressed=True)).to_be_focused()
    expect(grid.locator(".pic-result")).to_have_count(0)

    page.keyboard.press("Shift+Tab")
    page.keyboard.press("Enter")
    expect(grid).to_contain_text("You got 7 of 16 right.")
    expect(grid).to_contain_text("An election can miss every copy")
    grid.get_by_role("button", name="2 votes, 3 copies. Paxos: no loss found. Raft: seat lost.").click()
    expect(grid).to_contain_text("two leaders in the same term")

    lesson.expect_wrong_and_right("l11-cut-ask", "Both", "Only Raft")
    expect(skip_to_the_end(lesson.cell("l11-cut-pair"))).to_contain_text("Changes of leader: 1 in Raft and 7 in Paxos")

    lesson.run_cell("l11-map")
    expect(lesson.cell("l11-map")).to_contain_text("3 of 3 points")
    assert lesson.errors() == []
