"""The widgets in Safari's engine and in Firefox. All other browser tests use Chromium."""

from pathlib import Path

import pytest

from browser.engine_page import EnginePage
from browser.engines import running_browser
from browser.jupyter import Jupyter
from browser.notebook import write_notebook

pytestmark = pytest.mark.browser

CELL = "from raft_lab.course.scenes import membership\nmembership.jonas_switches_directly()"


def sell_a_seat_twice(page: EnginePage) -> None:
    page.run("cell-0")
    page.click(".pic-server", "S5")
    page.enter_full_screen()
    page.drag(page.find(".pic-server", "S2"), page.find(".pic-server", "S3"))
    page.find(".rl-stamp", "SOLD TWICE")
    page.leave_full_screen()


@pytest.mark.parametrize("engine", ["webkit", pytest.param("firefox", marks=pytest.mark.nightly)])
def test_a_lecturer_clicks_and_drags_in_full_screen(engine: str, jupyter: Jupyter, tmp_path: Path) -> None:
    with running_browser(engine, tmp_path) as driver:
        page = EnginePage(driver, jupyter, write_notebook(jupyter.scratch, CELL))
        sell_a_seat_twice(page)
        assert page.errors() == []
    jupyter.reset_kernels()
