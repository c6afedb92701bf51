"""Lesson 12 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson

pytestmark = pytest.mark.browser


def play(game: Locator, line: str) -> None:
    for move in line.split(", "):
        customer, is_an_order, server = move.partition(" to ")
        if is_an_order:
            game.locator(f'[data-customer="{customer}"]').click()
            game.locator(f'[data-place="{server}"]').click()
        else:
            game.locator(f'[data-move="{move}"]').click()


def test_a_student_wins_the_first_level_and_finds_the_next(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "12-sell-seat-14-twice")

    game = lesson.cell("l12-game")
    play(game, "tear S1, Ben to S1, timer S2, Cleo to S2")
    expect(game.locator(".rl-game[data-won]")).to_be_visible()
    game.get_by_role("button", name="Next level").click()
    expect(game).to_contain_text("Make Ben pay twice for one order.")

    practice = lesson.cell("l12-safe-or-not")
    practice.get_by_role("button", name="It is safe").click()
    expect(practice.locator(".rl-headline")).to_contain_text("this change is")
    practice.get_by_role("button", name="Next", exact=True).click()
    expect(practice.locator(".rl-headline")).to_have_text("Is this change safe? If not, show it.")

    expect(lesson.cell("l12-map")).to_contain_text("End of lesson 12")
    assert lesson.errors() == []
