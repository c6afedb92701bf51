"""Fixtures: pages with a lab."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from browser.fast_forward import fast_forward
from view.lab_page import LabPage


@pytest.fixture(scope="module")
def blank_page(browser: Any) -> Iterator[Any]:
    """A page that the tests of a module share. Nothing moves on it, so that a step is complete at once."""
    with browser.new_context(viewport={"width": 1240, "height": 900}, reduced_motion="reduce") as context:
        yield context.new_page()


@pytest.fixture
def new_page(browser: Any) -> Iterator[Any]:
    """A page for dragging. After a second `set_content`, Chromium no longer lets a slider capture the pointer."""
    with browser.new_context(viewport={"width": 1240, "height": 900}, reduced_motion="reduce") as context:
        yield context.new_page()


@pytest.fixture(scope="module")
def fast_animations(blank_page: Any) -> None:
    """Let runs on the shared page play faster, in a module whose tests wait for their ends."""
    fast_forward(blank_page).reload()


@pytest.fixture
def lab(blank_page: Any) -> Iterator[LabPage]:
    """A lab on the shared page."""
    blank_page.set_viewport_size({"width": 1240, "height": 900})
    lab = LabPage(blank_page)
    yield lab
    lab.leave()


@pytest.fixture
def lab_apart(browser: Any) -> Iterator[LabPage]:
    """A lab on its own page, with motion, for tests that change the browser's clock or settings."""
    page = browser.new_page(viewport={"width": 1240, "height": 900})
    lab = LabPage(page)
    yield lab
    lab.leave()
    page.close()
