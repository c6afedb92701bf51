"""The widgets in Safari's engine and in Firefox. All other browser tests use Chromium."""

from pathlib import Path

import pytest

from browser.engine_page import EnginePage
from browser.engines import running_browser
from browser.jupyter import Jupyter
from browser.notebook import write_notebook

pytestmark = pytest.mark.browser

CELLS = (
    "from raft_lab import course\nfrom raft_lab.course.scenes import kubernetes, membership\n"
    "membership.jonas_switches_directly()",
    "course.rule('Joint consensus: waiting for the commit')",
    "kubernetes.three_pods_and_a_printer()",
)


def sell_a_seat_twice(page: EnginePage) -> None:
    page.run("cell-0")
    page.click(".pic-server", "S5")
    page.enter_full_screen()
    page.drag(page.find(".pic-server", "S2"), page.find(".pic-server", "S3"))
    page.find(".rl-stamp", "SOLD TWICE")
    page.leave_full_screen()


def strike_a_clause(page: EnginePage) -> None:
    page.run("cell-1")
    page.click(".strip-clause[aria-pressed=false]")
    page.find(".strip-clause[aria-pressed=true]")
    page.find(".strip-panels")


def look_back_in_full_screen(page: EnginePage) -> None:
    page.run("cell-2")
    page.click("[aria-label='pod-a'] button", "Crash")
    page.find(".rl-caption", "Nobody works.")
    page.click("button", "Next leader")
    page.find(".rl-caption", "The printer stood still")
    page.enter_full_screen()
    page.click(".re-time", "15 s")
    page.find(".re-chart[aria-valuenow='15']")
    page.drag(page.find(".re-time", "20 s"), page.find(".re-time", "10 s"))
    page.find(".re-chart[aria-valuenow='10']")
    page.leave_full_screen()


@pytest.mark.parametrize("engine", ["webkit", pytest.param("firefox", marks=pytest.mark.nightly)])
def test_a_lecturer_clicks_drags_and_strikes_a_clause(engine: str, jupyter: Jupyter, tmp_path: Path) -> None:
    with running_browser(engine, tmp_path) as driver:
        page = EnginePage(driver, jupyter, write_notebook(jupyter.scratch, *CELLS))
        sell_a_seat_twice(page)
        strike_a_clause(page)
        look_back_in_full_screen(page)
        assert page.errors() == []
    jupyter.reset_kernels()
