"""The picture of the stack unfolds layer by layer, and keeps both racing entries in view."""

import pytest

from browser.driver import expect
from raft_lab.course.scenes import tour
from view.fit import FIT_PROBLEMS
from view.gallery import Shown

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("fast_animations")]


def test_each_layer_appears_when_the_race_reaches_it(lab):
    lab.page.set_viewport_size({"width": 336, "height": 700})
    shown = Shown(lab.page, tour.two_pods_race(), is_dark=True)

    seen = []
    for _ in shown.moments():
        seen.append([shown.root.locator(part).count() for part in (".st-api", ".st-log", ".st-slip", ".rl-ticket")])
        assert shown.read(FIT_PROBLEMS) == []

    assert seen == [[0, 0, 0, 0], [1, 0, 0, 0], [1, 3, 2, 0], [1, 3, 6, 0], [1, 3, 6, 1]]
    expect(shown.root.get_by_role("img", name="pod-b, committed, but its check failed")).to_be_visible()


def test_a_double_click_makes_one_move(lab):
    shown = Shown(lab.page, tour.two_pods_race())
    shown.root.get_by_role("button", name="Let both read").dblclick()
    shown.settle()
    expect(shown.root).to_contain_text("move 2 of 4")


def test_the_reader_can_take_a_single_step_and_then_finish_the_move(lab):
    shown = Shown(lab.page, tour.the_same_crash_twice())
    shown.root.get_by_role("button", name="More").click()
    for label, headline in (
        ("Single step", "S3 crashes"),
        ("Next", "S3 does not know that."),
        ("Skip to the end", "One seat."),
    ):
        shown.click(shown.root.get_by_role("button", name=label, exact=True))
        expect(shown.root.locator(".rl-headline")).to_contain_text(headline)


def test_a_reopened_story_is_where_the_reader_left_it(lab):
    story = tour.the_same_crash_twice()
    shown = Shown(lab.page, story)
    shown.click(shown.root.get_by_role("button", name="Take the Lease"))
    story._memory = lab.page.evaluate("model.get('_memory')")

    expect(Shown(lab.page, story).root.locator(".rl-headline")).to_contain_text("S3 does not know that.")
