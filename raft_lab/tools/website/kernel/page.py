"""The way to the page. The type `PythonNews` in `static/types.d.ts` describes what it is told."""

import contextlib
import json
from collections.abc import Callable, Iterator

from raft_lab.view.payload import Json

MAX_OUTPUTS = 200
"""How many outputs a run may show. A loop that displays values forever would otherwise freeze the page."""

_TOO_MANY = {"output_type": "stream", "name": "stderr", "text": "… The code shows more than this page has room for.\n"}


class Page:
    """The page that this Python serves.

    Attributes:
        post: sends a text to the page. The worker sets it.
        changed_files: returns the files that have changed since it was last called. The conversation sets it.
        run: the number of the request whose outputs are being made, or 0 between such requests.
    """

    def __init__(self) -> None:
        self.post: Callable[[str], object] = lambda _text: None
        self.changed_files: Callable[[], object] = dict
        self.run = 0
        self._is_muted = False
        self._output_count = 0  # of this run
        self._latest_stream: str | None = None  # the page joins what is printed to it, so that counts as one output

    @contextlib.contextmanager
    def running(self, number: int) -> Iterator[None]:
        """Let the outputs belong to the request with this number."""
        self.run, self._output_count, self._latest_stream = number, 0, None
        try:
            yield
        finally:
            self.run = 0

    def tell(self, **news: object) -> None:
        """Send news to the page."""
        if not self._is_muted:
            self.post(json.dumps(news, allow_nan=False))

    def tell_of_files(self) -> None:
        """Send the changes in the reader's folder, which the page then saves."""
        if not self._is_muted and (changes := self.changed_files()):
            self.tell(files=changes)

    def add_output(self, output: Json) -> None:
        """Show an output, which has the form of those in a notebook file. Between runs, there is no place for it."""
        if not self.run:
            return
        stream = output.get("name")
        is_new = stream is None or stream != self._latest_stream
        self._latest_stream = stream
        if is_new:
            self._output_count += 1
        if self._output_count <= MAX_OUTPUTS or output["output_type"] == "error":
            self.tell(run=self.run, output=output)
        elif is_new and self._output_count == MAX_OUTPUTS + 1:
            self.tell(run=self.run, output=_TOO_MANY)

    @contextlib.contextmanager
    def muted(self) -> Iterator[None]:
        """Tell the page nothing, because it has heard all of this from an earlier Python."""
        self._is_muted = True
        try:
            yield
        finally:
            self._is_muted = False


PAGE = Page()
