"""The picture of a read and the leader's checks on one time axis."""

import pytest

from browser.driver import Page, expect
from browser.key_steps import under_more
from raft_lab.course.scenes import clients
from view.gallery import Shown

pytestmark = pytest.mark.slow


def test_the_story_hides_the_sale_at_first_and_keeps_its_place_after_a_reload(blank_page: Page) -> None:
    picture = clients.a_reply_reaches_s1()
    shown = Shown(blank_page, picture)
    assert "Ben" not in shown.root.locator(".pic-timeline").inner_html()

    shown.root.get_by_role("radio").first.check()
    shown.root.get_by_role("button", name="Find out").dblclick()
    expect(shown.root).to_contain_text("step 1 of 4")
    shown.click(shown.root.get_by_role("button", name="Next"))
    picture._memory = blank_page.evaluate("model.get('_memory')")
    shown = Shown(blank_page, picture)
    expect(shown.root.locator(".pic-gap")).to_be_visible()

    shown.click(under_more(shown.root, "Skip to the end"))

    expect(shown.root.locator(".pic-gap")).to_have_count(0)
    expect(shown.root.locator(".rl-question[data-marked]")).to_be_visible()
    assert blank_page.evaluate("model.get('_memory').is_solved")

    shown.click(shown.root.get_by_role("button", name="Back"))
    expect(shown.root).to_contain_text("step 3 of 4")
