"""Labs that no lesson has, on a laptop and in full screen."""

from collections.abc import Iterator
from typing import Any

import pytest

from browser.driver import Page, expect
from raft_lab import Cluster
from raft_lab.view.questions import Progress
from view.fit import fit_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown
from view.lab_page import LabPage

pytestmark = pytest.mark.browser

NOTEBOOK_ON_A_SMALL_LAPTOP = {"width": 897, "height": 529}
"""What JupyterLab leaves of a window of 1280 x 650, with the file browser open."""


def cluster_with_a_client(size: int) -> Cluster:
    cluster = Cluster(size)
    cluster.run_until(leader=True)
    cluster.propose("set x 1")
    return cluster


def test_question_picture_and_band_stay_together_above_a_notice(lab: LabPage) -> None:
    shown = Shown(lab.page, cluster_with_a_client(7).lab(ask="which server wins?"))
    lab.page.evaluate("model.comm_live = false; model.emit('comm_live_update')")
    expect(shown.root.locator(".rl-notice")).to_contain_text("kernel")

    for notebook in (NOTEBOOK_ON_A_LAPTOP, NOTEBOOK_ON_A_SMALL_LAPTOP):
        lab.page.set_viewport_size(notebook)
        shown.settle()
        for part in (".rl-scene", ".rl-band"):
            assert fit_problems(shown.root.locator(part)) == []


def test_a_long_goal_saves_room(lab: LabPage) -> None:
    sentence = "A majority of the servers has stored the command. "
    progress = Progress(sentence * 3, sentence, False, ((sentence, False),) * 6)
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    shown = Shown(lab.page, Cluster(3).lab(goal=lambda cluster: progress))
    assert fit_problems(shown.root) == []


@pytest.fixture
def fresh_page(browser: Any) -> Iterator[Page]:
    """A page without earlier content. On a page that was used before, Chromium does not let a test drag a slider."""
    with browser.new_page(viewport={"width": 1280, "height": 720}, reduced_motion="reduce") as page:
        yield page


def test_in_full_screen_the_timeline_follows_the_pointer(fresh_page: Page) -> None:
    cluster = Cluster(3)
    cluster.step(12)
    shown = Shown(fresh_page, cluster.lab(show="timeline"))
    shown.click(fresh_page.get_by_role("button", name="Full screen"))
    expect(shown.root).to_have_attribute("data-full-screen", "true")
    shown.settle()
    assert shown.root.evaluate("(root) => root.getBoundingClientRect().width / root.offsetWidth") > 1.2
    track = shown.root.locator(".rl-track").bounding_box()
    y = track["y"] + track["height"] * 0.7

    fresh_page.mouse.move(track["x"] + track["width"] * 9 / 12, y)
    expect(shown.root.locator(".rl-track-tip")).to_contain_text("Step 9:")
    fresh_page.mouse.down()
    fresh_page.mouse.move(track["x"] + track["width"] * 6 / 12, y)
    fresh_page.mouse.up()
    expect(shown.root).to_have_attribute("data-step", "6")
