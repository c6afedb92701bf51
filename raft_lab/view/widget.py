"""What the package's widgets have in common, and the class of all simple pictures."""

import secrets
from collections.abc import Callable
from functools import cache
from html import escape
from typing import Any

import anywidget
import traitlets

from raft_lab.view.alt_text import image_with_text
from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.replaced_outputs import note_shown

_PREVIEW = """<p><small>This is only a preview. To use it, run the notebook’s first code cell, and then this one, with
Shift+Enter. If the preview stays, see “If labs have no buttons” in raft_lab’s manual.</small></p>"""


class Widget(anywidget.AnyWidget):
    """An anywidget that stays in the saved notebook, with text and a picture for places that cannot show widgets.

    The browser asks for a new picture when something has changed, and saves it with the widget (`saved_widget.js`).

    Attributes:
        own_id: the id of the widget's model, for its script.
        still: the latest text and picture, by media type.
    """

    # A subclass that listens to a cluster replaces this with the function that ends the listening.
    _stop_listening: Callable[[], object] = staticmethod(lambda: None)

    # ipywidgets 7 has this method. IPython would prefer it to `_repr_mimebundle_`, and the output would lack `still`.
    _ipython_display_ = None

    # The JupyterLab that opens the notebook may have another version of anywidget than this kernel.
    _model_module_version = _view_module_version = traitlets.Unicode(anywidget.__version__.split(".")[0]).tag(sync=True)
    own_id = traitlets.Unicode().tag(sync=True)
    still: Any = traitlets.Dict().tag(sync=True)
    # The script keeps the reader's guesses here (`memory.js`), and the course its ticks (`progress/earning.py`).
    _memory: Any = traitlets.Dict().tag(sync=True)
    _ticks: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, **state: Any) -> None:
        own_id = secrets.token_hex(16)
        super().__init__(model_id=own_id, own_id=own_id, **state)

    def close(self) -> None:
        """Remove the widget from the notebook. The cluster and its pods keep running."""
        self._stop_listening()
        super().close()

    def _draw(self) -> dict[str, str]:
        """Return `text/plain` and, if there is a picture, `image/svg+xml`."""
        raise NotImplementedError

    def _alt_text(self) -> str:
        """Return what screen readers say for the picture, or "" if its `text/plain` will do."""
        return ""

    def _redraw(self) -> None:
        still = self._draw()
        preview = f"<pre>{escape(still['text/plain'])}</pre>"
        if svg := still.get("image/svg+xml"):
            preview = image_with_text(svg, self._alt_text() or still["text/plain"])
        self.still = {**still, "text/html": preview + _PREVIEW}

    def _handle_custom_msg(self, content: Any, buffers: Any) -> None:
        match content:
            case {"do": "draw"}:
                self._redraw()
            case {"do": "remember", "memory": dict(memory)}:
                self._memory.update(memory)  # in place, because an echo could undo the reader's next click
            case _:
                super()._handle_custom_msg(content, buffers)

    def _repr_mimebundle_(self, **kwargs: Any) -> Any:
        note_shown(self)
        self._redraw()
        bundle = super()._repr_mimebundle_(**kwargs)
        if not bundle:
            return bundle
        data, metadata = bundle
        return {**data, **self.still}, metadata


class Picture(Widget):
    """A widget that consists of a script and its data. It works without a kernel.

    Args:
        script: the path of its script in the package; see `assets.py`.
        data: what the script gets from `model.get("data")`. Its items can also be used as attributes.
        text: what to show in places that cannot show widgets.
        attributes: more attributes, which the browser does not get, such as `report=report`.

    Attributes:
        script: the script's path.
        data: the data. If you assign a new dictionary, the script hears "change:data".
        text: the text.

    Example:
        >>> from raft_lab.view.widget import Picture
        >>> picture = Picture("quiz/quiz.js", {"servers": {"Oslo": 3}}, "Oslo has three servers.")
        >>> picture.servers
        {'Oslo': 3}
    """

    script = traitlets.Unicode().tag(sync=True)
    data: Any = traitlets.Dict().tag(sync=True)

    def __init__(self, script: str, data: Json, text: str, **attributes: object) -> None:
        self._esm = _shared_script(script)
        super().__init__(script=script, data=data)
        self.text = text
        self.__dict__.update(attributes)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name == "data" or name not in self.data:
            raise AttributeError(f"this picture has no attribute {name!r}")
        return self.data[name]

    def __setattr__(self, name: str, value: object) -> None:
        is_own = name.startswith("_") or hasattr(type(self), name)
        if is_own or name not in self.data:
            super().__setattr__(name, value)
        else:
            self.data = {**self.data, name: value}

    def __str__(self) -> str:
        return self.text

    def __dir__(self) -> list[str]:
        return [*super().__dir__(), *self.data]

    def _draw(self) -> dict[str, str]:
        return {"text/plain": self.text}


@cache
def _shared_script(entry: str) -> Script:
    """Return the same `Script` for all pictures of a kind, so that it is packed only once."""
    return Script(entry)
