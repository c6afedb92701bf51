"""Say what a browser tab, where Python is Pyodide, cannot do."""

import os
import sys

from raft_lab.base.errors import RaftLabError

IN_BROWSER = sys.platform == "emscripten"
PAGE_VARIABLE = "RAFT_LAB_ON_A_PAGE"  # set in a page's Python, and while a lesson is recorded for its page


class NotInBrowser(RaftLabError):
    """A browser tab cannot do this."""


def on_a_page() -> bool:
    """Return whether the reader sees our outputs on a page of the site, and not in a notebook."""
    return PAGE_VARIABLE in os.environ


def refuse_in_browser(what: str, instead: str) -> None:
    """In a browser tab, raise a `NotInBrowser` that says what does not work there, and what does."""
    if IN_BROWSER:
        raise NotInBrowser(f"a browser tab cannot {what}. {instead}")
