"""JupyterLab on a common laptop, with the file browser open: scrolling, and full screen."""

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP, Notebook, waiting_cell, write_notebook
from view.fit import await_fit

pytestmark = pytest.mark.browser

LAB = "from raft_lab import Cluster\nCluster(3).lab(show=[])"
LONG_CELL = "pass\n" * 60
SCROLL_TOP = "document.querySelector('.jp-WindowedPanel-outer').scrollTop"


@pytest.fixture
def start(page, jupyter, request):
    """Return a function that presses Shift+Enter in a cell with some code, between two long cells."""

    def started(code):
        page.set_viewport_size(LAPTOP)
        path = write_notebook(jupyter.root / f"{request.node.name}.ipynb", LONG_CELL, code, LONG_CELL)
        notebook = Notebook(page, jupyter, path)
        notebook.cell("cell-1").locator(".jp-InputPrompt").click()
        page.keyboard.press("Shift+Enter")
        return notebook

    return started


def scroll_up(page, pixels):
    """Turn the wheel, and return where the notebook is then."""
    goal = page.evaluate(SCROLL_TOP) - pixels
    page.mouse.wheel(0, -pixels)
    page.wait_for_function(f"{SCROLL_TOP} === {goal}")
    return goal


def test_a_new_lab_comes_into_view_and_then_lets_the_reader_scroll(page, start):
    lab = start(LAB).lab()
    await_fit(lab.root)
    place = scroll_up(page, 200)
    lab.root.get_by_role("button", name="More").dispatch_event("click")
    page.wait_for_timeout(1000)
    assert page.evaluate(SCROLL_TOP) == place


def test_a_reader_who_scrolls_away_from_a_running_cell_stays_there(page, jupyter, start):
    notebook = start("import os\n" + waiting_cell("os.path.exists('go-on')") + "\n" + LAB)
    page.wait_for_timeout(1000)
    place = scroll_up(page, 900)
    (jupyter.root / "go-on").touch()
    notebook.await_idle()
    page.locator(".raft-lab[data-step]").wait_for(state="attached")
    page.wait_for_timeout(1000)
    assert page.evaluate(SCROLL_TOP) == place


@pytest.mark.nightly
def test_a_lecturer_fills_the_screen_and_steps_with_a_remote(page, start):
    lab = start(LAB).lab()
    page.set_viewport_size({"width": 1920, "height": 1080})
    lab.press("Full screen")
    expect(lab.root).to_have_attribute("data-full-screen", "true")
    await_fit(lab.root)
    assert lab.root.bounding_box()["width"] == pytest.approx(1920, abs=2)
    assert lab.root.locator(".rl-headline").bounding_box()["height"] > 40

    for key, step in [("PageDown", 1), ("PageDown", 2), ("PageUp", 1)]:
        page.keyboard.press(key)
        lab.expect_step(step)
    lab.press("Leave full screen")
    expect(lab.root).not_to_have_attribute("data-full-screen", "true")
