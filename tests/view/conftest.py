"""Fixtures: pages with a lab."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

import pytest

from view.lab_page import LabPage, clear, draw_no_pixels

WINDOW = {"width": 1240, "height": 900}


@pytest.fixture(scope="session")
def _shared_page(shared_browser: Any) -> Callable[[], Any]:
    """Return a function that returns the same page, as long as that is open. Loading the scripts takes a second."""
    pages = []

    def shared_page() -> Any:
        if not pages or pages[-1].is_closed():  # the fixture `browser` closes what a file has opened
            pages.append(shared_browser.new_context(viewport=WINDOW, reduced_motion="reduce").new_page())
        return pages[-1]

    return shared_page


@pytest.fixture(scope="module")
def blank_page(chromium_path: Any, _shared_page: Callable[[], Any]) -> Any:
    """A page that tests share. Nothing moves on it, so that a step is complete at once. Its screenshots are empty."""
    page = _shared_page()
    clear(page)
    draw_no_pixels(page)
    page.evaluate("clock.speed = 1, document.fullscreenElement && document.exitFullscreen()")
    page.set_viewport_size(WINDOW)
    page.mouse.move(0, 0)  # otherwise, it would hover wherever the previous file has left it
    return page


@pytest.fixture
def new_page(browser: Any) -> Iterator[Any]:
    """A page for dragging. After a second `set_content`, Chromium no longer lets a slider capture the pointer."""
    with browser.new_context(viewport=WINDOW, reduced_motion="reduce") as context:
        yield context.new_page()


@pytest.fixture(scope="module")
def fast_animations(blank_page: Any) -> None:
    """Let runs on the shared page play faster, in a module whose tests wait for their ends."""
    blank_page.evaluate("clock.speed = 10")


@pytest.fixture
def lab(blank_page: Any) -> Iterator[LabPage]:
    """A lab on the shared page."""
    if blank_page.viewport_size != WINDOW:
        blank_page.set_viewport_size(WINDOW)
    lab = LabPage(blank_page)
    yield lab
    lab.leave()


@pytest.fixture
def lab_in_motion(lab: LabPage) -> Iterator[LabPage]:
    """A lab on the shared page, for a reader who wants animations."""
    lab.page.emulate_media(reduced_motion="no-preference")
    yield lab
    lab.page.emulate_media(reduced_motion="reduce")


@pytest.fixture
def lab_apart(browser: Any) -> Iterator[LabPage]:
    """A lab on its own page, with motion, for tests that change the browser's clock or settings."""
    page = browser.new_page(viewport=WINDOW)
    lab = LabPage(page)
    yield lab
    lab.leave()
    page.close()
