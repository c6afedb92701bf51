"""Show the trials that did not finish, which plotly would leave out.

Such a trial has no place on a scale, not even at its end. So the scale makes room for a *lane*: a second axis, whose
only value is a label. The trial's dot keeps its other coordinate, its colour and its hover text, and becomes hollow.
"""

import base64
import math
import re
from collections import defaultdict
from collections.abc import Sequence
from typing import Any

_DOTS = ("scatter", "scattergl")
_OTHER_LETTER = {"x": "y", "y": "x"}
_LANE_SHARE = {"x": 0.14, "y": 0.16}  # of the length that the axis had before
_GAP_SHARE = {"x": 0.02, "y": 0.05}
_LANE_COLOUR = "rgba(143,134,114,0.16)"  # transparent, for light and dark pages
_LANE_RANGE = {"x": (-0.2, 0.8), "y": (-0.5, 0.5)}  # its dots are at 0
_COUNT_PLACE = {"x": "middle right", "y": "top center"}
_COUNT_TEXT = {"x": "\u00a0\u00a0\u00a0{}", "y": "{}<br>\u00a0"}  # the blanks keep it clear of the dots
_NUMBER_FORMATS = {"f8": "d", "f4": "f", "i1": "b", "u1": "B", "i2": "h", "u2": "H", "i4": "i", "u4": "I"}
"""From plotly's names for types of numbers to Python's."""


def add_lanes(figure: Any, label: str) -> None:
    """Move the dots that have an infinite or missing coordinate into lanes with this label.

    Raises:
        ValueError: a trace has such values, but does not draw them as dots; or it adds trials up in one bar.
    """
    traces = list(figure.data)
    if any(map(_stacks_trials, traces)):
        raise ValueError("a bar would add up its trials, so use px.strip or px.scatter: only dots can show each")
    for letter in ("x", "y"):
        on_scale = [trace for trace in traces if letter in trace]
        values = [value for trace in on_scale for value in _values_of(trace, letter)]
        if not any(map(_is_unfinished, values)):
            continue
        is_scale_empty = all(map(_is_unfinished, values))
        # Facets share their scale, so each gets a lane, even if all of its own trials have finished.
        for axis in dict.fromkeys(_axis_of(trace, letter) for trace in on_scale):
            lane = _add_lane(figure, axis, label)
            if is_scale_empty:  # plotly would make up some numbers
                figure.layout[_key_of(axis)].update(showticklabels=False, showgrid=False, zeroline=False)
            on_axis = [trace for trace in on_scale if _axis_of(trace, letter) == axis]
            _add_counts(figure, on_axis, lane, label)
            for trace in on_axis:
                _move_to_lane(figure, trace, lane, label)


def _values_of(trace: Any, letter: str) -> list[Any]:
    """Return a trace's coordinates on one axis. Since plotly 6, a copy of a figure has its numbers in base 64."""
    values = trace[letter]
    if values is None:
        return []
    if not isinstance(values, dict):
        return list(values)
    number_format: Any = _NUMBER_FORMATS[values["dtype"]]
    return list(memoryview(base64.b64decode(values["bdata"])).cast(number_format))


def _is_unfinished(value: object) -> bool:
    return value is None or (isinstance(value, float) and not math.isfinite(value))


def _is_strip(trace: Any) -> bool:
    """Return whether a trace comes from `px.strip`, which draws its dots as an invisible box."""
    return bool(trace.type == "box" and trace.hoveron == "points")


def _stacks_trials(trace: Any) -> bool:
    """Return whether a trace has several bars in one place, which plotly draws as their sum."""
    if trace.type != "bar":
        return False
    places = _values_of(trace, "y" if trace.orientation == "h" else "x")
    return len(set(places)) < len(places)


def _axis_of(trace: Any, letter: str) -> str:
    """Return the short name of a trace's axis, such as "y" or "y2"."""
    return str(trace[f"{letter}axis"] or letter)


def _key_of(axis: str) -> str:
    """Return the name that an axis has in the layout: "y2" is "yaxis2"."""
    return f"{axis[0]}axis{axis[1:]}"


def _add_lane(figure: Any, axis: str, label: str) -> str:
    """Shorten an axis, put a lane behind its end, and return the lane's short name."""
    letter = axis[0]
    scale = figure.layout[_key_of(axis)]
    begin, end = scale.domain or (0, 1)
    lane_begin = end - (end - begin) * _LANE_SHARE[letter]
    scale.domain = (begin, lane_begin - (end - begin) * _GAP_SHARE[letter])

    numbers = [int(key[5:] or 1) for key in figure.layout if re.fullmatch(rf"{letter}axis\d*", key)]
    lane = f"{letter}{max(numbers) + 1}"
    across = scale.anchor or _OTHER_LETTER[letter]
    figure.layout[_key_of(lane)] = {
        "domain": (lane_begin, end),
        "anchor": across,
        "type": "category",
        "categoryarray": [label],
        "range": _LANE_RANGE[letter],
        "fixedrange": True,
        "showgrid": False,
        "showticklabels": scale.showticklabels,
        "labelalias": {label: _in_two_lines(label)},
        "tickangle": 0,
    }
    area = {f"{letter}ref": f"{lane} domain", f"{_OTHER_LETTER[letter]}ref": f"{across} domain"}
    figure.add_shape(type="rect", x0=0, x1=1, y0=0, y1=1, fillcolor=_LANE_COLOUR, line_width=0, layer="below", **area)
    return lane


def _in_two_lines(label: str) -> str:
    """Break a label at the space that is nearest to its middle."""
    spaces = [place for place, character in enumerate(label) if character == " "]
    if not spaces:
        return label
    middle = min(spaces, key=lambda place: abs(place - len(label) / 2))
    return f"{label[:middle]}<br>{label[middle + 1 :]}"


def _add_counts(figure: Any, traces: Sequence[Any], lane: str, label: str) -> None:
    """Write "4 of 20" beside each strip's dots in a lane, because they cover each other.

    The trace is added even if it is empty, since plotly draws a lane only if it has a trace.
    """
    letter, other = lane[0], _OTHER_LETTER[lane[0]]
    flags_by_place = defaultdict(list)
    for strip in filter(_is_strip, traces):
        for place, value in zip(_values_of(strip, other), _values_of(strip, letter), strict=False):
            flags_by_place[place].append(_is_unfinished(value))
    counts = {place: f"{sum(flags)} of {len(flags)}" for place, flags in flags_by_place.items() if any(flags)}
    axes = {f"{letter}axis": lane, f"{other}axis": _axis_of(traces[0], other)}
    figure.add_scatter(
        **{letter: [label] * len(counts), other: list(counts), **axes},
        mode="text",
        text=[_COUNT_TEXT[letter].format(count) for count in counts.values()],
        textposition=_COUNT_PLACE[letter],
        cliponaxis=False,
        hoverinfo="skip",
        showlegend=False,
    )


def _move_to_lane(figure: Any, trace: Any, lane: str, label: str) -> None:
    """Split a trace in two. Each keeps all rows, and has gaps where the other one draws its dots."""
    letter = lane[0]
    values = _values_of(trace, letter)
    if not any(map(_is_unfinished, values)):
        return
    if not (_is_strip(trace) or trace.type in _DOTS):
        raise ValueError("only dots can show the trials that did not finish, so use px.strip or px.scatter")

    hollow = type(trace)(trace)
    hollow[letter] = [label if _is_unfinished(value) else None for value in values]
    hollow[f"{letter}axis"] = lane
    symbol = trace.marker.symbol if isinstance(trace.marker.symbol, str) else "circle"
    hollow.marker.update(symbol=f"{symbol.removesuffix('-open')}-open", line_width=2)
    if _is_strip(trace):
        hollow.offsetgroup = trace.offsetgroup = trace.offsetgroup or "dots"  # or plotly puts the two side by side
        hollow.jitter = 0.8
    else:
        hollow.mode = "markers"
    if all(map(_is_unfinished, values)):  # plotly leaves a trace without dots out of the legend
        trace.showlegend = False
    else:
        hollow.showlegend = False
    trace[letter] = [None if _is_unfinished(value) else value for value in values]
    figure.add_trace(hollow)
