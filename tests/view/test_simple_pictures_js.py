"""What the simple pictures get from their class, their frame and their question card."""

from collections.abc import Iterator

import pytest

from browser.driver import Page, expect
from browser.key_steps import under_more
from raft_lab.course.scenes import clients, etcd, incident
from raft_lab.view.widget import Picture
from view.fit import fit_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown

pytestmark = pytest.mark.slow


@pytest.fixture
def laptop(blank_page: Page) -> Iterator[Page]:
    blank_page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    yield blank_page
    blank_page.evaluate("document.fullscreenElement && document.exitFullscreen()")


def in_full_screen(page: Page, picture: Picture) -> Shown:
    shown = Shown(page, picture)
    shown.click(page.get_by_role("button", name="Full screen"))
    expect(shown.root).to_have_attribute("data-full-screen", "true")
    return shown


def test_a_picture_sends_only_its_data_to_the_browser() -> None:
    picture = Picture("course/lessons/clients/static/lease/lease.js", {"lease_ms": 1}, "", report="fine")

    picture.lease_ms = 2

    assert picture.get_state()["data"] == {"lease_ms": 2}
    assert (picture.lease_ms, picture.report) == (2, "fine")
    assert "report" not in picture.get_state()
    assert not hasattr(picture, "solution")


def test_the_longest_log_fits_a_laptop_together_with_its_marked_question(laptop: Page) -> None:
    root = Shown(laptop, incident.every_write_fails()).root

    under_more(root, "Show the answer").click()
    root.get_by_role("button", name="More").click()  # its row lies below the widget
    root.get_by_role("radio").first.check()

    assert fit_problems(root) == []


@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("scene", "ending"),
    [(etcd.the_last_rehearsal, "Two tickets. One seat."), (incident.the_mailer_reconnects, "All four new customers")],
)
def test_a_remote_steps_to_the_end_and_back(laptop: Page, scene, ending: str) -> None:
    root = in_full_screen(laptop, scene()).root

    for _ in range(20):
        laptop.keyboard.press("PageDown")
    expect(root.locator(".rl-headline")).to_contain_text(ending)
    assert fit_problems(root) == []

    laptop.keyboard.press("PageUp")
    expect(root.locator(".rl-headline")).not_to_contain_text(ending)


def test_a_point_follows_the_mouse_on_a_projector(laptop: Page) -> None:
    laptop.reload()  # Chromium captures no pointer if `set_content` has replaced a page on which the mouse was used
    laptop.set_viewport_size({"width": 1920, "height": 1080})
    lane = in_full_screen(laptop, clients.monday()).root.locator(".pic-lane[data-customer=Ben]")

    lane.get_by_role("slider").drag_to(lane.locator(".pic-bar"))

    expect(lane.get_by_role("slider")).to_have_attribute("aria-valuenow", "50")
