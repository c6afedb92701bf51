"""What the package's widgets have in common."""

import base64
import secrets
from collections.abc import Callable
from html import escape
from typing import Any

import anywidget
import traitlets

_PREVIEW = """<p><small>This is only a preview. To use it, run this cell in Jupyter. If the preview stays, install
<code>anywidget</code> in the environment of Jupyter itself, or run
<code>from raft_lab.view.extensions import copy_extensions; copy_extensions()</code>. Then reload the page, and run the
cell again.</small></p>"""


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

    def __init__(self, **state: Any) -> None:
        own_id = str(secrets.randbits(53))  # JavaScript can also write it as a number
        super().__init__(model_id=own_id, own_id=own_id, **state)

    def close(self) -> None:
        """Remove the widget from the notebook. The cluster and its pods keep running."""
        self._stop_listening()
        super().close()

    def _draw(self) -> dict[str, str]:
        """Return `text/plain` and, if there is a picture, `image/svg+xml`."""
        raise NotImplementedError

    def _redraw(self) -> None:
        still = self._draw()
        preview = f"<pre>{escape(still['text/plain'])}</pre>"
        if svg := still.get("image/svg+xml"):
            # JupyterLab shows no SVG in notebooks that are not trusted, but images in HTML.
            image = base64.b64encode(svg.encode()).decode()
            preview = f'<img src="data:image/svg+xml;base64,{image}" alt="{escape(still["text/plain"])}">'
        self.still = {**still, "text/html": preview + _PREVIEW}

    def _handle_custom_msg(self, content: Any, buffers: Any) -> None:
        if content == {"do": "draw"}:
            self._redraw()
        else:
            super()._handle_custom_msg(content, buffers)

    def _repr_mimebundle_(self, **kwargs: Any) -> Any:
        self._redraw()
        bundle = super()._repr_mimebundle_(**kwargs)
        if not bundle:
            return bundle
        data, metadata = bundle
        return {**data, **self.still}, metadata
