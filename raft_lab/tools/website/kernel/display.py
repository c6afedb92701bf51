"""As much of `IPython.display` as the lessons use."""

import base64
import secrets
from typing import Any

from raft_lab.base.showing import text_of
from raft_lab.tools.website.kernel.page import PAGE
from raft_lab.view.payload import Json

_FORMATS = {"_repr_html_": "text/html", "_repr_svg_": "image/svg+xml", "_repr_markdown_": "text/markdown"}


def display(*values: Any, raw: bool = False) -> None:
    """Show values below the running cell. With `raw`, each one is a dictionary of texts by media type."""
    for value in values:
        if not raw and _has(value, "_ipython_display_"):
            value._ipython_display_()
        else:
            PAGE.add_output(_output(value if raw else _formats_of(value)))


class DisplayHandle:
    """An output that can be changed after its cell has ended."""

    def __init__(self) -> None:
        self.display_id = secrets.token_hex(8)

    def display(self, value: Any, *, raw: bool = False) -> None:
        """Add the output to the running cell."""
        PAGE.add_output(self._as_output(value, raw))

    def update(self, value: Any, *, raw: bool = False) -> None:
        """Let the output show something else."""
        PAGE.tell(update=self._as_output(value, raw))

    def _as_output(self, value: Any, raw: bool) -> Json:
        return {**_output(value if raw else _formats_of(value)), "display_id": self.display_id}


def _output(data: Json) -> Json:
    return {"output_type": "display_data", "data": data, "metadata": {}}


def _formats_of(value: Any) -> Json:
    """Return all ways in which a value can show itself, by media type."""
    data: Json = {}
    if _has(value, "_repr_mimebundle_"):
        bundle = value._repr_mimebundle_(include=None, exclude=None)
        data |= (bundle[0] if isinstance(bundle, tuple) else bundle) or {}
    for method, media_type in _FORMATS.items():
        if media_type not in data and _has(value, method) and (text := getattr(value, method)()):
            data[media_type] = text
    if "text/plain" not in data:
        data["text/plain"] = text_of(value) if type(value) in (list, tuple, dict) else repr(value)
    return {media_type: _as_json(content) for media_type, content in data.items()}


def _as_json(content: object) -> object:
    return base64.b64encode(content).decode() if isinstance(content, bytes) else content


def _has(value: object, method: str) -> bool:
    """Look at the value's class. A class itself, or an object that invents attributes, only seems to have methods."""
    return callable(getattr(type(value), method, None))
