"""Keep names as text in plotly's charts.

plotly reads a few HTML tags and entities in every text, and a formula between dollar signs. In a hover template, it
also fills in `%{…}`. It shows an entity as its character, so entities stand in for all of these.
"""

from html import escape
from typing import Any

_DATA = ("name", "x", "y", "z", "text", "hovertext", "customdata", "labels", "parents", "ids")


def as_text(value: Any) -> Any:
    """Return what plotly needs to show a text unchanged. In a list or an array, do that for each text."""
    if isinstance(value, str):
        return escape(value, quote=False).replace("$", "&#36;").replace("%{", "&#37;{")
    items = value.tolist() if hasattr(value, "dtype") and value.dtype.kind in "OU" else value
    if not isinstance(items, list | tuple):
        return value
    shown = [as_text(item) for item in items]
    return shown if any(new is not old and new != old for new, old in zip(shown, items, strict=True)) else value


def keep_data_as_text(figure: Any) -> None:
    """Escape a figure's data, wherever it appears. Titles and templates keep the markup that their author wrote."""
    traces = [trace for frame in (figure, *figure.frames) for trace in frame.data]
    templated = [trace for trace in traces if "hovertemplate" in trace and isinstance(trace.hovertemplate, str)]
    # plotly.express writes "column=value" into the hover template for a trace's facet, and for its groups.
    for annotation in figure.layout.annotations:
        in_facet = [trace for trace in templated if f"{annotation.text}<br>" in trace.hovertemplate]
        for trace in in_facet:
            trace.hovertemplate = trace.hovertemplate.replace(annotation.text, as_text(annotation.text), 1)
        if in_facet:
            annotation.text = as_text(annotation.text)
    for trace in templated:
        for group in dict.fromkeys([trace.name, *trace.name.split(", ")] if trace.name else []):
            trace.hovertemplate = trace.hovertemplate.replace(f"={group}<br>", f"={as_text(group)}<br>", 1)
    for trace in traces:
        trace.update({key: as_text(trace[key]) for key in _DATA if key in trace}, overwrite=True)
    for axis in (*figure.select_xaxes(), *figure.select_yaxes()):
        axis.categoryarray = as_text(axis.categoryarray)
