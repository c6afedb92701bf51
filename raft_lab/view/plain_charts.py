"""Simple charts for a lesson's page on the site, whose Python has no plotly.

Positions from left to right are percentages, and all others are pixels. So a chart fits any width, and its text keeps
its size. Text and axes have the colour of the page's text.
"""

import math
from collections.abc import Mapping, Sequence
from html import escape
from itertools import cycle, pairwise
from typing import NamedTuple

from raft_lab.base.showing import NO_FORMULAS
from raft_lab.view import palette

LINE_COLOURS = tuple(palette.hue_of(term).colour for term in (5, 2, 3, 4, 1))
"""The colours of a chart's lines: those of the terms, the strongest first. Vermilion is kept for broken promises."""

_DASHES = ("none", "8 4", "2 3", "10 3 2 3", "14 4", "5 5")  # many people cannot tell all colours apart
_HEIGHT = 220  # of the area between the axes
_ROW = 40  # the height of a row of spans
_BELOW = 44  # the room for the horizontal axis
_MAX_TICKS = 6
_GRID = 'stroke="currentColor" stroke-opacity="0.18"'


class Point(NamedTuple):
    """A point of a line, with the words that a pointer shows."""

    x: float
    y: float
    words: str


class Span(NamedTuple):
    """A bar that lies in a row.

    Attributes:
        row: the name of that row.
        begin: where it begins on the axis.
        end: where it ends.
        thickness: as a share of the row's height.
        fill: its colour.
        ink: the colour of its label.
        outline: the colour of its edge.
        is_dashed: whether that edge is dashed.
        label: a few characters, which it shows if it has room.
        words: what a pointer shows.
    """

    row: str
    begin: float
    end: float
    thickness: float
    fill: str
    ink: str
    outline: str
    is_dashed: bool
    label: str
    words: str


class PlainChart:
    """A chart that displays itself as HTML.

    Args:
        title: its heading.
        key: HTML that explains its colours and shapes.
        drawing: the SVG elements, above the line `height`.
        height: of the drawing, without the horizontal axis.
        description: its content in words, for screen readers.
    """

    def __init__(self, title: str, key: str, drawing: str, height: int, description: str) -> None:
        self._title = title
        self._key = key
        self._drawing = drawing
        self._height = height
        self._description = description

    def __repr__(self) -> str:
        return f"{self._title}\n{self._description}"

    def _repr_html_(self) -> str:
        return (
            f'<figure class="plain-chart {NO_FORMULAS}" '
            f'style="max-width:820px;margin:0 auto;font:13px/1.4 {palette.FONT}">'
            f'<figcaption style="font-size:15px;font-weight:700">{escape(self._title)}</figcaption>'
            f'<div style="display:flex;flex-wrap:wrap;gap:2px 16px;margin:4px 0 14px">{self._key}</div>'
            f'<div style="margin:0 16px 0 48px"><svg width="100%" height="{self._height + _BELOW}" role="img" '
            f'aria-label="{escape(self._description)}" fill="currentColor" style="overflow:visible">'
            f"{self._drawing}</svg></div></figure>"
        )


def rising_lines(title: str, lines: Mapping[str, Sequence[Point]], x_title: str, y_title: str) -> PlainChart:
    """Draw lines that rise in steps from 0 to at most 100. Each has its points in order; without any, it lies flat."""
    across = _ticks_up_to(max((point.x for points in lines.values() for point in points), default=0))
    drawing = _vertical_axis((0, 25, 50, 75, 100)) + _horizontal_axis(across, x_title, _HEIGHT)
    key = f'<span style="flex-basis:100%">{escape(y_title)}</span>'
    sentences = []
    for (name, points), colour, dash in zip(lines.items(), cycle(LINE_COLOURS), cycle(_DASHES)):
        pen = f'stroke="{colour}" stroke-width="2.5" stroke-dasharray="{dash}"'
        key += _key(f'<line y1="6" x2="30" y2="6" {pen}/>', name, width=30)
        drawing += f'<g {pen} fill="{colour}">{_rising_line(points, across[-1])}</g>'
        if points:
            sentences.append(f"{name}: {len(points)} points from {points[0].x:.0f} to {points[-1].x:.0f} {x_title}.")
        else:
            sentences.append(f"{name}.")
    return PlainChart(title, key, drawing, _HEIGHT, " ".join(sentences))


def _rising_line(points: Sequence[Point], axis_end: float) -> str:
    if not points:
        return f'<line y1="{_HEIGHT}" x2="100%" y2="{_HEIGHT}"/>'
    places = [(f"{point.x / axis_end:.2%}", f"{_HEIGHT * (1 - point.y / 100):.1f}") for point in points]
    shapes = ""
    for (x1, y1), (x2, y2) in pairwise(places):
        shapes += f'<line x1="{x1}" y1="{y1}" x2="{x2}" y2="{y1}"/><line x1="{x2}" y1="{y1}" x2="{x2}" y2="{y2}"/>'
    for (x, y), point in zip(places, points, strict=True):
        shapes += f'<circle cx="{x}" cy="{y}" r="3.5" stroke="none"><title>{escape(point.words)}</title></circle>'
    return shapes


def grouped_bars(groups: Mapping[str, Mapping[str, float]], x_title: str, y_title: str) -> PlainChart:
    """Draw bars side by side. Each group has a colour, and its heights by the labels of the horizontal axis."""
    labels = list(dict.fromkeys(label for heights in groups.values() for label in heights))
    upwards = _ticks_up_to(max((height for heights in groups.values() for height in heights.values()), default=0))
    slot = 1 / max(len(labels), 1)
    width = slot / (len(groups) + 1)
    drawing, key, sentences = _vertical_axis(upwards), "", []
    for number, ((name, heights), colour) in enumerate(zip(groups.items(), cycle(LINE_COLOURS))):
        key += _key(f'<rect width="12" height="12" rx="3" fill="{colour}"/>', name, width=12)
        sentences.append(f"{name}: {', '.join(f'{height:g}' for height in heights.values())}.")
        for place, label in enumerate(labels):
            value = heights.get(label, 0)
            height = _HEIGHT * max(value, 0) / upwards[-1]
            drawing += (
                f'<rect x="{place * slot + (number + 0.5) * width:.3%}" y="{_HEIGHT - height:.1f}" width="{width:.3%}" '
                f'height="{height:.1f}" fill="{colour}"><title>{escape(name)}: {value:g}</title></rect>'
            )
    every = max(math.ceil(len(labels) / _MAX_TICKS), 1)
    for place in range(every - 1, len(labels), every):
        drawing += _label_below((place + 0.5) * slot, labels[place], _HEIGHT)
    drawing += _label_below(0.5, x_title, _HEIGHT + 20)
    return PlainChart(y_title[:1].upper() + y_title[1:], key, drawing, _HEIGHT, " ".join(sentences))


def spans_in_rows(title: str, key: str, spans: Sequence[Span], x_title: str) -> PlainChart:
    """Draw bars that lie in rows. `key` is a sentence that explains their looks."""
    rows = list(dict.fromkeys(span.row for span in spans))
    axis_end = max((span.end for span in spans), default=1)
    height = _ROW * len(rows)
    ticks = [tick for tick in _ticks_up_to(axis_end) if tick <= axis_end]
    drawing = _horizontal_axis(ticks, x_title, height, axis_end)
    drawing += "".join(_label_beside((number + 0.5) * _ROW, row) for number, row in enumerate(rows))
    drawing += "".join(_span(span, (rows.index(span.row) + 0.5) * _ROW, axis_end) for span in spans)
    return PlainChart(title, escape(key), drawing, height, " ".join(f"{span.words}." for span in spans))


def _span(span: Span, middle: float, axis_end: float) -> str:
    left, width, height = span.begin / axis_end, (span.end - span.begin) / axis_end, _ROW * span.thickness
    dash = "3 2" if span.is_dashed else "none"
    shapes = (
        f'<rect x="{left:.3%}" y="{middle - height / 2:.1f}" width="{width:.3%}" height="{height:.1f}" rx="4" '
        f'fill="{span.fill}" stroke="{span.outline}" stroke-width="1.5" stroke-dasharray="{dash}"/>'
    )
    if width > 0.03 * len(span.label):  # on a phone, a character needs about 3% of the axis
        place = f'x="{left + width / 2:.2%}" y="{middle + 4.5}" text-anchor="middle"'
        shapes += f'<text {place} fill="{span.ink}">{escape(span.label)}</text>'
    return f"<g><title>{escape(span.words)}</title>{shapes}</g>"


def _ticks_up_to(largest: float) -> list[float]:
    """Return a few round numbers from 0 on. The last one is not less than `largest`."""
    largest = max(largest, 1)
    unit = 10 ** math.floor(math.log10(largest / _MAX_TICKS))
    step = next(unit * factor for factor in (1, 2, 5, 10, 20) if largest <= unit * factor * (_MAX_TICKS - 1))
    return [step * number for number in range(math.ceil(largest / step) + 1)]


def _vertical_axis(ticks: Sequence[float]) -> str:
    shapes = ""
    for tick in ticks:
        y = _HEIGHT * (1 - tick / ticks[-1])
        shapes += f'<line y1="{y:.1f}" x2="100%" y2="{y:.1f}" {_GRID}/>{_label_beside(y, f"{tick:g}")}'
    return shapes


def _horizontal_axis(ticks: Sequence[float], title: str, height: int, axis_end: float = 0) -> str:
    """Return the lines and labels of an axis. By default, it ends at its last tick."""
    shapes = _label_below(0.5, title, height + 20)
    for tick in ticks:
        x = tick / (axis_end or ticks[-1])
        shapes += f'<line x1="{x:.2%}" x2="{x:.2%}" y2="{height}" {_GRID}/>{_label_below(x, f"{tick:g}", height)}'
    return shapes


def _label_beside(y: float, text: str) -> str:
    return f'<text x="-8" y="{y + 4.5:.1f}" text-anchor="end">{escape(text)}</text>'


def _label_below(x: float, text: str, height: int) -> str:
    return f'<text x="{x:.2%}" y="{height + 18}" text-anchor="middle">{escape(text)}</text>'


def _key(shape: str, name: str, width: int) -> str:
    return f'<span><svg width="{width}" height="12" aria-hidden="true">{shape}</svg> {escape(name)}</span>'
