"""Fixtures: one JupyterLab in one page for all tests in this folder. An error on the page fails the test."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from browser.driver import Browser, ConsoleMessage, Page
from browser.fast_forward import fast_forward
from browser.jupyter import Jupyter, running_jupyter
from browser.notebook import Notebook, close_notebooks, write_notebook
from browser.plain_page import PlainPage

_TALL_WINDOW = {"width": 1400, "height": 1600}
_LOOPBACK = {"127.0.0.1", "localhost", "::1", None}
_HARMLESS = (
    "Error: widget model not found",  # JupyterLab, when it opens a notebook. The widget then displays itself
    "Could not restore the debugger state",  # JupyterLab, when a notebook is closed before its kernel has answered
)


@pytest.fixture(scope="session")
def jupyter(tmp_path_factory: pytest.TempPathFactory, chromium_path: Path) -> Iterator[Jupyter]:
    """A real JupyterLab. It is not started if there is no browser."""
    with running_jupyter(tmp_path_factory.mktemp("jupyter")) as running:
        yield running


@pytest.fixture(scope="package")
def shared_page(shared_browser: Browser) -> Iterator[Page]:
    """A page that stays open, because JupyterLab takes longer to load than most tests to run."""
    page = fast_forward(_new_page(shared_browser))
    yield page
    page.close()


@pytest.fixture
def own_page(shared_browser: Browser) -> Iterator[Page]:
    """A page for a test that changes how pages load, or needs the clock at its normal speed."""
    page = _new_page(shared_browser)
    yield page
    page.close()


def _new_page(browser: Browser) -> Page:
    """Open a page on which nothing moves, so that each click on Step is a step, and ends no animation."""
    return browser.new_page(viewport=_TALL_WINDOW, reduced_motion="reduce")


@pytest.fixture
def page(request: pytest.FixtureRequest, jupyter: Jupyter) -> Iterator[Page]:
    """A page on which any error, and any request that would leave this machine, fails the test."""
    troubles: list[str] = []
    hear: dict[str, Callable[..., None]] = {
        "pageerror": lambda error: troubles.append(f"error on the page: {error.stack or error}"),
        "console": lambda said: troubles.extend(_errors(said)),
        "request": lambda asked: troubles.extend(_leaves_the_machine(asked.url)),
    }
    page: Page = request.getfixturevalue("own_page" if "own_page" in request.fixturenames else "shared_page")
    page.set_default_timeout(60_000)
    for event, listener in hear.items():
        page.on(event, listener)
    yield page
    close_notebooks(page)
    page.set_viewport_size(_TALL_WINDOW)
    if page.url.startswith("http"):  # the next test's player is a newcomer again
        page.evaluate("localStorage.removeItem('raft-lab-game-1')")
    for event, listener in hear.items():
        page.remove_listener(event, listener)
    jupyter.reset_kernels()
    shutil.rmtree(jupyter.root / "my_raft", ignore_errors=True)
    assert troubles == []


def _errors(said: ConsoleMessage) -> list[str]:
    if said.location["url"].startswith("attachment:"):  # JupyterLab shows the picture first, and then looks it up
        return []
    return [f"console: {said.text}"] if said.type == "error" and not said.text.startswith(_HARMLESS) else []


def _leaves_the_machine(url: str) -> list[str]:
    parts = urlsplit(url)
    return [f"request to {url}"] if parts.scheme.startswith(("http", "ws")) and parts.hostname not in _LOOPBACK else []


@pytest.fixture
def open_notebook(page: Page, jupyter: Jupyter) -> Callable[..., Notebook]:
    """Open a notebook with the given code cells and run it."""

    def opened(*cells: str) -> Notebook:
        notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, *cells))
        notebook.run_all()
        return notebook

    return opened


@pytest.fixture(scope="module")
def shared_plain_page(browser: Browser) -> PlainPage:
    return PlainPage(browser.new_page(viewport={"width": 1040, "height": 900}, reduced_motion="reduce"))


@pytest.fixture
def plain(shared_plain_page: PlainPage) -> Iterator[PlainPage]:
    """A page without JupyterLab, for tests of what widgets and their kernel do together."""
    shared_plain_page.errors.clear()
    yield shared_plain_page
    assert shared_plain_page.errors == []
