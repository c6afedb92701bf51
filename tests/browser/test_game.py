"""The game in a real JupyterLab. `tests/view/test_game_js.py` tries its controls in detail."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from browser.driver import Page, expect
from browser.notebook import Notebook

pytestmark = pytest.mark.browser


def test_a_level_is_played_with_mouse_and_keyboard_and_stays_in_the_saved_notebook(
    open_notebook: Callable[..., Notebook], page: Page
) -> None:
    notebook = open_notebook("import raft_lab\ngame = raft_lab.play(1)\ngame")
    moves = page.locator(".rl-game-line li")
    page.click("[data-move='tear S1']")
    expect(moves).to_have_count(1)
    page.drag_and_drop("[data-customer=Ben]", "[data-place=S1]")
    expect(moves).to_have_count(2)

    cells = page.locator(".jp-Cell").count()
    page.focus("[data-move=join]")
    for key in ("b", "d", "d", "m", "Enter"):  # outside the game, these would add, delete and convert cells
        page.keyboard.press(key)
    expect(moves).to_have_count(3)
    expect(page.locator("[data-customer=Ben]")).to_be_focused()
    page.keyboard.press("Space")
    page.keyboard.press("Enter")
    expect(page.locator(".rl-game[data-won]")).to_contain_text("One order. Two payments.")
    assert page.locator(".jp-CodeCell").count() == page.locator(".jp-Cell").count() == cells
    assert notebook.value("game.play.line") == "tear S1, Ben to S1, join, Ben to S1"

    notebook.save()
    notebook.reopen()
    expect(page.locator(".rl-game[data-won]")).to_contain_text("One order. Two payments.")
    page.locator(".rl-game .rl-more").click()
    page.get_by_role("button", name="Start again").click()
    expect(page.locator(".rl-game .rl-notice")).to_contain_text("run this cell", ignore_case=True)
