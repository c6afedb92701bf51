"""Help for a browser tab, where Python is Pyodide: load packages in the background, and say what a tab cannot do."""

import asyncio
import os
import sys
from typing import Any

from raft_lab.base.errors import RaftLabError

IN_BROWSER = sys.platform == "emscripten"
PAGE_VARIABLE = "RAFT_LAB_ON_A_PAGE"  # set in a page's Python, and while a lesson is recorded for its page
LOADED_LATER = ("nbformat", "pandas", "plotly", "tqdm")  # packages that no lesson needs in its first cell


class NotInBrowser(RaftLabError):
    """A browser tab cannot do this."""


def on_a_page() -> bool:
    """Return whether the reader sees our outputs on a page of the site, and not in a notebook."""
    return PAGE_VARIABLE in os.environ


def refuse_in_browser(what: str, instead: str) -> None:
    """In a browser tab, raise a `NotInBrowser` that says what does not work there, and what does."""
    if IN_BROWSER:
        raise NotInBrowser(f"a browser tab cannot {what}. {instead}")


def load_the_rest() -> None:
    """Begin to load the packages that the first cell does not need. The next cell waits for them."""
    import pyodide_js  # type: ignore[import-not-found]
    from IPython.core.getipython import get_ipython

    available = [name for name in LOADED_LATER if hasattr(pyodide_js.lockfile.packages, name)]
    loading = asyncio.ensure_future(pyodide_js.loadPackage(available))

    async def wait(lines: list[str]) -> list[str]:
        """Leave a cell's lines as they are. The kernel awaits such a function before it runs each cell."""
        await loading
        return lines

    kernel: Any = getattr(get_ipython(), "kernel", None)
    if hasattr(kernel, "lite_transform_manager"):
        kernel.lite_transform_manager.cleanup_transforms.append(wait)
