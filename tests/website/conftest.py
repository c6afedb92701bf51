"""One site with live pages for all tests of this folder."""

from contextlib import ExitStack

import pytest

import needs
from website import live


@pytest.fixture(scope="session")
def live_site(tmp_path_factory):
    """The folder of a site with some lessons, but without JupyterLite."""
    needs.package("deno")
    return live.build(tmp_path_factory.mktemp("live"), ["00", "01", "06", "07", "12"])


@pytest.fixture
def server(live_site):
    with live.serving(live_site) as server:
        yield server


@pytest.fixture
def open_page(browser, server):
    """Return a function that opens a page of that site in a new profile. An error in a script fails the test."""
    errors = []
    with ExitStack() as stack:

        def opened(name="", **settings):
            settings = {"reduced_motion": "reduce", "service_workers": "block", **settings}
            page = stack.enter_context(browser.new_context(**settings)).new_page()
            page.set_default_timeout(90_000)
            page.on("pageerror", lambda error: errors.append(str(error)))
            page.goto(server.address + name)
            return page

        yield opened
    assert errors == []
