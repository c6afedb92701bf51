"""Plotly figures that everyone can read. This module imports plotly, so import it late."""

import json
import os
import sys
import uuid
from collections.abc import Sequence
from importlib import metadata
from typing import Any

import plotly.graph_objects as go
import plotly.io
from IPython.core.getipython import get_ipython
from IPython.display import display
from plotly.colors import qualitative  # type: ignore[attr-defined]  # the stubs lack it

from raft_lab.view.plain_charts import LINE_COLOURS

_CHART = "application/vnd.plotly.v1+json"
_DEFAULT_OF_PLOTLY_5 = "plotly_mimetype+notebook"
"""The second of these renderers adds almost 5 MB of scripts to the notebook, which JupyterLab does not use."""
_WITHOUT_SCRIPT = "On an exported page, this chart needs JavaScript and the internet."
_NOT_DRAWN = """\
This chart cannot be drawn here. JupyterLab needs the extension of plotly for it.
Install plotly in the environment of Jupyter itself, or run this line in a cell:

    from raft_lab.view.extensions import copy_extensions; copy_extensions()

Then reload the page."""

_COLOURS = ("#2b8fd6", *LINE_COLOURS[1:], "#8f8672", "#8a6fd1", "#a6761d", "#2a8f9c", "#9aa832")
"""One for each of plotly's ten default colours. The lab's own blue is too dim for dots on a dark page."""
_SYMBOLS = ("circle", "diamond", "square", "x", "triangle-up", "cross", "star", "triangle-down", "hexagon", "bowtie")
_SYMBOLS_IN_3D = ("circle", "diamond", "square", "x", "cross", "circle-open", "diamond-open", "square-open")
_DASHES = ("solid", "dash", "dot", "dashdot", "longdash", "longdashdot")
_PATTERNS = ("", "/", ".", "x", "-", "|", "+")


class Figure(go.Figure):
    """A plotly figure that a notebook shows without delay, and that survives an export.

    Its output has three forms: plotly's own for JupyterLab, HTML for exported pages, and a text for all other places.
    """

    def _repr_mimebundle_(self, *arguments: Any, **options: Any) -> dict[str, Any]:
        bundle: dict[str, Any]
        if _is_for_jupyter():
            bundle = {_CHART: json.loads(self.to_json(validate=False, remove_uids=False))}
        else:
            bundle = super()._repr_mimebundle_(*arguments, **options)  # type: ignore[misc]
        if _CHART in bundle:
            bundle.setdefault("text/html", _as_html(self))
            bundle.setdefault("text/plain", _NOT_DRAWN)
        return bundle

    def _ipython_display_(self) -> None:
        bundle = self._repr_mimebundle_()
        if _CHART in bundle:
            display(bundle, raw=True)  # type: ignore[no-untyped-call]
        else:  # plotly draws in another way, as on Colab
            super()._ipython_display_()  # type: ignore[misc]

    def show(self, *arguments: Any, **options: Any) -> None:
        """Show the figure, as at the end of a cell. With arguments, do what `plotly.io.show` does."""
        if arguments or options or not _is_for_jupyter():
            super().show(*arguments, **options)
        else:
            self._ipython_display_()


def _is_for_jupyter() -> bool:
    """Return whether this is a usual Jupyter kernel, whose user has not chosen one of plotly's renderers.

    Do not load the renderers to find that out: they import nbformat, and with it a parser that takes seconds.
    """
    if "plotly.io._renderers" in sys.modules:
        return plotly.io.renderers.default == _DEFAULT_OF_PLOTLY_5 and metadata.version("plotly").startswith("5.")
    shell = get_ipython()
    return type(shell).__module__.startswith("ipykernel.") and not os.environ.get("PLOTLY_RENDERER")


def _as_html(figure: Any) -> str:
    """Return HTML that fetches plotly's script and draws the figure. Until it has, a note says what is missing."""
    name = f"chart-{uuid.uuid4().hex}"
    remove_note = f'document.getElementById("{name}-note").remove();'
    chart = figure.to_html(
        full_html=False, include_plotlyjs="cdn", auto_play=False, div_id=name, post_script=remove_note, validate=False
    )
    return f'<pre id="{name}-note" style="white-space: pre-wrap">{_WITHOUT_SCRIPT}\n\n{_NOT_DRAWN}</pre>{chart}'


def restyle_groups(figure: Any) -> None:
    """Replace the default colours that plotly.express writes into its traces, and give each colour its own shape."""
    defaults = [colour.lower() for colour in qualitative.Plotly]
    groups = []
    for trace in figure.data:
        for path in ("marker.color", "line.color"):
            if path not in trace:
                continue
            colour = trace[path]
            if isinstance(colour, str) and colour.lower() in defaults:
                number = defaults.index(colour.lower())
                trace[path] = _COLOURS[number]
                groups.append((number, trace))
    is_in_3d = any(trace.type == "scatter3d" for trace in figure.data)
    _vary(groups, "marker.symbol", _SYMBOLS_IN_3D if is_in_3d else _SYMBOLS)
    _vary(groups, "line.dash", _DASHES)
    _vary(groups, "marker.pattern.shape", _PATTERNS)


def reword_facets(figure: Any) -> None:
    """Turn a facet's title "lease=6" into "lease: 6". Unlike other annotations, it is also a line of a hover text."""
    hover_texts = [str(trace.hovertemplate) for trace in figure.data if "hovertemplate" in trace]
    hover_lines = {line for text in hover_texts for line in text.split("<br>")}
    for annotation in figure.layout.annotations:
        if annotation.text in hover_lines:
            annotation.text = annotation.text.replace("=", ": ", 1)


def _vary(groups: Sequence[tuple[int, Any]], path: str, shapes: Sequence[str]) -> None:
    """Give each trace the shape for the number of its colour, unless the figure's author has chosen shapes."""
    having_it = [(number, trace) for number, trace in groups if path in trace]
    chosen = [trace[path] for _, trace in having_it if trace[path] is not None]
    if all(isinstance(shape, str) and shape == shapes[0] for shape in chosen):
        for number, trace in having_it:
            trace[path] = shapes[number % len(shapes)]
