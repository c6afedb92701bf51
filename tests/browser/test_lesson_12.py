"""Lesson 12 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson

DRAFT = "tear S2, Ben to S1"


def play(game: Locator, line: str) -> None:
    for move in line.split(", "):
        customer, is_an_order, server = move.partition(" to ")
        if is_an_order:
            game.locator(f'[data-customer="{customer}"]').click()
            game.locator(f'[data-place="{server}"]').click()
        else:
            game.locator(f'[data-move="{move}"]').click()


def test_a_student_wins_a_level_by_hand_one_in_python_and_one_of_their_own(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "12-sell-seat-14-twice")

    play(lesson.cell("l12-game"), "tear S1, Ben to S1, timer S2, Cleo to S2")
    expect(lesson.cell("l12-game").locator(".rl-game[data-won]")).to_be_visible()

    expect(lesson.cell("l12-python-run")).to_contain_text("Possible now: [tear S1")
    expect(lesson.hand_in("l12-python-run", DRAFT, f"{DRAFT}, join, timer S2, Cleo to S2")).to_contain_text("won")
    expect(lesson.lab_in("l12-python-run").root).to_contain_text("SOLD TWICE")

    expect(lesson.cell("l12-solve-run")).to_contain_text("Within 4: None")

    play(lesson.cell("l12-own-run"), "cut S1-S2, Ben to S1, timer S2, Cleo to S2")
    expect(lesson.cell("l12-own-run").locator(".rl-game[data-won]")).to_be_visible()
    assert lesson.errors() == []
