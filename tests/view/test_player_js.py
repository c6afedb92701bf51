"""The player leads through a picture's story, and keeps the reader's place."""

import pytest

from browser.driver import Page, expect
from raft_lab.course.scenes import tour
from view.gallery import Shown

pytestmark = pytest.mark.slow


def test_a_story_goes_forward_and_back_and_stays_solved_when_it_starts_again(blank_page: Page) -> None:
    shown = Shown(blank_page, tour.memory_and_disk())
    back = shown.root.get_by_role("button", name="Back")
    expect(back).to_be_disabled()

    shown.root.get_by_role("button", name="Take a snapshot").dblclick()
    expect(shown.root).to_contain_text("move 2 of 3")

    shown.click(back)
    assert blank_page.evaluate("model.get('_memory').place.position") == 0
    assert not blank_page.evaluate("model.get('_memory').is_solved")

    for move in ("Take a snapshot", "Crash S2", "Restart S2", "Start again"):
        shown.press(move)

    expect(shown.root).to_contain_text("move 1 of 3")
    assert blank_page.evaluate("model.get('_memory').is_solved")
