"""As much of IPython's shell as checks need to record an answer, and to keep a reader's progress."""

from collections import defaultdict
from collections.abc import Callable
from pathlib import Path

from raft_lab.tools.website.kernel.display import display
from raft_lab.view.payload import Json


class Events:
    """The functions that wait for events, such as "post_run_cell"."""

    def __init__(self) -> None:
        self._waiting: dict[str, list[Callable[[], object]]] = defaultdict(list)

    def register(self, event: str, function: Callable[[], object]) -> None:
        """Call a function at each such event."""
        self._waiting[event].append(function)

    def unregister(self, event: str, function: Callable[[], object]) -> None:
        """Stop calling it."""
        self._waiting[event].remove(function)

    def trigger(self, event: str) -> None:
        """Call all functions that wait for an event."""
        for function in list(self._waiting[event]):
            function()


class DisplayPublisher:
    """Adds outputs to the running cell."""

    def publish(self, data: Json) -> None:
        """Add an output, which is given as texts by media type."""
        display(data, raw=True)


class CapturingDisplayPublisher(DisplayPublisher):
    """In IPython, this hides the outputs of a cell with %%capture. A page has no such cells."""


class Shell:
    """What `get_ipython()` returns.

    Attributes:
        kernel: nothing. Code looks for this attribute to tell a notebook from a terminal.
        starting_dir: the reader's folder.
    """

    def __init__(self) -> None:
        self.kernel = None
        self.starting_dir = str(Path.cwd())
        self.events = Events()
        self.display_pub = DisplayPublisher()


SHELL = Shell()


def get_ipython() -> Shell:
    """Return the one shell."""
    return SHELL
