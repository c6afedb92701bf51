"""At 200 % zoom, full screen shows each widget whole. `tests/browser/test_keyboard_and_zoom.py` has the way there."""

import pytest

from browser.driver import expect
from raft_lab.course.scenes import kubernetes, start
from repetitions import repetitions
from view.fit import zoomed_problems
from view.gallery import ZOOMED_SCREEN, Shown, widgets_of

pytestmark = pytest.mark.browser


@pytest.fixture
def zoomed_page(browser):
    with browser.new_page(viewport=ZOOMED_SCREEN, device_scale_factor=2, reduced_motion="reduce") as page:
        yield page


def in_full_screen(page, widget):
    page.evaluate("document.fullscreenElement && document.exitFullscreen()")
    shown = Shown(page, widget)
    shown.click(shown.root.get_by_role("button", name="Full screen"))
    expect(shown.root).to_have_attribute("data-full-screen", "true")
    shown.settle()
    return shown


@pytest.mark.parametrize("scene", [start.shop, *repetitions(kubernetes.three_pods_and_a_printer)])
def test_full_screen_is_offered_first_and_shows_the_whole_widget(zoomed_page, scene):
    expect(Shown(zoomed_page, scene()).root.get_by_role("button").first).to_have_accessible_name("Full screen")
    assert zoomed_problems(in_full_screen(zoomed_page, scene()).root) == []


@pytest.mark.at_night(1)
@pytest.mark.nightly
@pytest.mark.parametrize("lesson", ["00", "01", "02", "03", "04", "05", "06", "07"])
def test_each_widget_fits_at_each_moment(zoomed_page, lesson):
    problems = {}
    for cell, widget in widgets_of(lesson):
        shown = in_full_screen(zoomed_page, widget)
        problems |= {(cell, moment): zoomed_problems(shown.root) for moment in shown.moments()}
    assert problems, "the lesson shows no widget"
    assert {place: found for place, found in problems.items() if found} == {}


def test_a_phone_that_lies_on_its_side_keeps_the_size_of_its_text(browser):
    with browser.new_page(viewport={"width": 844, "height": 390}, device_scale_factor=3, has_touch=True) as page:
        root = in_full_screen(page, start.shop()).root
        assert root.evaluate("(root) => root.getBoundingClientRect().width / root.offsetWidth") == 1
