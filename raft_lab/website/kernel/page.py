"""The way to the page. The type `PythonNews` in `static/site/types.d.ts` describes what it is told."""

import contextlib
import json
from collections.abc import Callable, Iterator

from raft_lab.view.payload import Json


class Page:
    """The page that this Python serves.

    Attributes:
        post: sends a text to the page. The worker sets it.
        run: the number of the request whose outputs are being made, or 0 between such requests.
    """

    def __init__(self) -> None:
        self.post: Callable[[str], object] = lambda _text: None
        self.run = 0
        self._is_muted = False

    def tell(self, **news: object) -> None:
        """Send news to the page."""
        if not self._is_muted:
            self.post(json.dumps(news, allow_nan=False))

    def add_output(self, output: Json) -> None:
        """Show an output, which has the form of those in a notebook file. Between runs, there is no place for it."""
        if self.run:
            self.tell(run=self.run, output=output)

    @contextlib.contextmanager
    def muted(self) -> Iterator[None]:
        """Tell the page nothing, because it has heard all of this from an earlier Python."""
        self._is_muted = True
        try:
            yield
        finally:
            self._is_muted = False


PAGE = Page()
