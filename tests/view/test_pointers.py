"""Positions and drags. `browser/test_engines.py` tries them in WebKit and Firefox."""

import re

import pytest

from browser.driver import expect
from browser.finger import TABLET, swipe
from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.course.scenes import kubernetes, membership, replication, tour
from view.gallery import Shown


@pytest.fixture
def tablet(shared_browser):
    with shared_browser.new_context(**TABLET, reduced_motion="reduce") as context:
        yield context.new_page()


def test_only_one_script_reads_the_position_of_a_pointer():
    position = re.compile(r"\b(client|offset|screen|movement)[XY]\b")
    scripts = [*PACKAGE.glob("view/**/*.js"), *PACKAGE.glob("course/**/*.js"), *PACKAGE.glob("tools/serve/**/*.js")]
    readers = [path.name for path in scripts if position.search(path.read_text(encoding="utf-8"))]
    assert readers == ["zoom.js"]


@pytest.mark.browser
def test_a_finger_drags_a_server_only_towards_the_other_side(tablet):
    server = Shown(tablet, membership.jonas_switches_directly()).root.get_by_role("button", name="S2,")
    for distance, customer in ((-60, "Ben"), (300, "Cleo")):
        swipe(server, distance)
        expect(server).to_have_accessible_name(re.compile(f"{customer}’s side"))


@pytest.mark.browser
@pytest.mark.parametrize("scene", [tour.memory_and_disk, kubernetes.a_pause_uses_up_the_gap])
def test_a_finger_drags_a_handle(tablet, scene):
    root = Shown(tablet, scene()).root
    before = root.get_by_role("slider").input_value()
    swipe(root.locator(".pic-cut circle, .pic-handle circle").first, 250)
    expect(root.get_by_role("slider")).not_to_have_value(before)


@pytest.mark.browser
def test_a_menu_suggests_a_double_click_only_to_a_reader_with_a_mouse(tablet, lab):
    for page, has_hint in ((lab.page, True), (tablet, False)):
        root = Shown(page, replication.you_deliver_the_messages()).root
        root.get_by_role("button", name="S1 → S2").press("Enter")
        deliver = root.get_by_role("menuitem", name="Deliver").first
        assert deliver.evaluate("(item) => getComputedStyle(item, '::after').content !== 'none'") == has_hint
