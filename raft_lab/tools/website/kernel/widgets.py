"""As much of anywidget as our widgets use. Importing the real one takes seconds, because it needs IPython."""

import contextlib
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import traitlets

from raft_lab.tools.website.kernel.page import PAGE
from raft_lab.view.assets import entry_of
from raft_lab.view.payload import Json

__version__ = "0"

VIEW = "application/vnd.jupyter.widget-view+json"
"""The media type of an output that shows a widget."""

OPEN: dict[str, "AnyWidget"] = {}
"""The widgets that the page can talk to, by their ids."""

Listener = Callable[["AnyWidget", Any, list[bytes]], object]


def kind_of(widget: object) -> str:
    """Return the name under which the page knows the script of a widget, or of a class of widgets: its entry.

    A widget that is not ours goes by the name of its class, as in anywidget's `_anywidget_id`.
    """
    return entry_of(getattr(widget, "_esm", "")) or f"{type(widget).__module__}.{type(widget).__name__}"


class AnyWidget(traitlets.HasTraits):
    """An object whose traits with the tag `sync` are mirrored on the page, and that exchanges messages with it."""

    model_id = ""

    def __init__(self, model_id: str, **state: Any) -> None:
        self._listeners: list[Listener] = []
        self._unsent: set[str] | None = None  # the names of the changed traits, during `hold_sync`
        self._is_shown = False
        super().__init__(**state)
        self.model_id = model_id
        OPEN[model_id] = self
        self.observe(self._mirror, names=self._mirrored())
        # The reader may leave while Python still makes the next question, so a tick cannot wait for the request's end.
        self.observe(lambda _change: PAGE.tell_of_files(), names="_ticks")

    def get_state(self, key: str | Iterable[str] | None = None) -> Json:
        """Return the values of some mirrored traits, or of all, as JSON."""
        names = [key] if isinstance(key, str) else key or self._mirrored()
        return {name: self._as_json(name) for name in names}

    def set_state(self, state: Json) -> None:
        """Take over the values that the page has changed."""
        for name in state.keys() & self._mirrored():
            self.set_trait(name, state[name])

    @contextlib.contextmanager
    def hold_sync(self) -> Iterator[None]:
        """Send all changes together, at the end."""
        if self._unsent is not None:
            yield
            return
        self._unsent = set()
        try:
            yield
        finally:
            names, self._unsent = self._unsent, None
            self._send_state(names)

    def send(self, content: object) -> None:
        """Send a message to the widget's script."""
        if self._is_shown:
            PAGE.tell(widget=self.model_id, message=content)

    def on_msg(self, listener: Listener) -> None:
        """Call `listener(widget, content, buffers)` for each message of the widget's script."""
        self._listeners.append(listener)

    def close(self) -> None:
        """End the conversation with the page."""
        self._is_shown = False
        OPEN.pop(self.model_id, None)

    def _handle_custom_msg(self, content: Any, buffers: list[bytes]) -> None:
        for listener in self._listeners:
            listener(self, content, buffers)

    def _repr_mimebundle_(self, **_: object) -> tuple[Json, Json]:
        self._is_shown = True
        return {VIEW: {"id": self.model_id, "kind": kind_of(self), "state": self.get_state()}}, {}

    def _mirrored(self) -> list[str]:
        """Return the names of the traits that a script reads. Those with an underscore are for Jupyter itself."""
        return [name for name in self.trait_names(sync=True) if not name.startswith("_")]

    def _as_json(self, name: str) -> object:
        value = getattr(self, name)
        to_json = self.trait_metadata(name, "to_json")
        return to_json(value, self) if to_json else value

    def _mirror(self, change: Json) -> None:
        if self._unsent is None:
            self._send_state({change["name"]})
        else:
            self._unsent.add(change["name"])

    def _send_state(self, names: set[str]) -> None:
        if names and self._is_shown:
            PAGE.tell(widget=self.model_id, state=self.get_state(sorted(names)))
