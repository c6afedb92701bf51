"""Run the package's scripts in a browser, without the time that it takes to build a site."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

import raft_lab
from browser.driver import Browser, Page
from website import live

PACKAGE = Path(raft_lab.__file__).parent


@contextlib.contextmanager
def page_with_scripts(browser: Browser) -> Iterator[Page]:
    """Open an empty page that can import the scripts, as in `import("./view/static/game/memory.js")`."""
    with live.serving(PACKAGE) as server, browser.new_context() as context:
        page = context.new_page()
        page.route(server.address, lambda route: route.fulfill(content_type="text/html", body=""))
        page.goto(server.address)
        yield page
