"""Lay out the sections of a report, for a terminal and for a notebook.

The HTML has only inline styles, because JupyterLab removes everything else from a notebook that it does not trust.
Text inherits its colour and tints are translucent, so it works on light and dark pages.
"""

import re
import textwrap
from html import escape
from typing import NamedTuple

from raft_lab.tools.lease.durations import written


class Stretch(NamedTuple):
    """A part of a bar: what a pod does for some seconds, as one of the `_ACTIVITIES`."""

    seconds: float
    activity: str


class Bar(NamedTuple):
    """One line of the picture. Its caption says everything that it shows."""

    caption: str
    stretches: tuple[Stretch, ...]


class Row(NamedTuple):
    """A sentence with a label before it. It may have a verdict."""

    label: str
    sentence: str
    verdict: str = ""


class Quotation(NamedTuple):
    """The words of a log with their line and time, and a calculation from them, or ""."""

    place: str
    words: str
    calculation: str


class Quotations(NamedTuple):
    """Quotations that belong together. The title may be empty."""

    title: str
    lines: tuple[Quotation, ...]


class Section(NamedTuple):
    """A heading that gives an answer, and its details in the order of these fields. Only a notebook draws the bars.

    The first row of the `table` names its columns. The `notes` are small print.
    """

    heading: str
    sentences: tuple[str, ...] = ()
    bars: tuple[Bar, ...] = ()
    table: tuple[tuple[str, ...], ...] = ()
    rows: tuple[Row, ...] = ()
    quotations: tuple[Quotations, ...] = ()
    notes: tuple[str, ...] = ()


def _with_units_attached(text: str) -> str:
    return re.sub(r"(?<=\d) s\b", "\xa0s", text)


# --- For a terminal ---
_WIDTH = 110  # characters


def as_text(sections: list[Section]) -> str:
    """Return the sections as paragraphs."""
    paragraphs = []
    for section in sections:
        cells = [*section.table, *((row.label, row.verdict, row.sentence) for row in section.rows)]
        lines = _wrapped("", section.heading)
        indent = "  " if section.heading else ""
        lines += [line for sentence in section.sentences for line in _wrapped(indent, sentence)]
        lines += [line for bar in section.bars for line in _wrapped("  ", bar.caption)]
        lines += _aligned(cells)
        lines += _quoted_lines(section.quotations)
        lines += [line for note in section.notes for line in _wrapped("  ", note)]
        paragraphs.append("\n".join(lines))
    return "\n\n".join(paragraphs)


def _quoted_lines(groups: tuple[Quotations, ...]) -> list[str]:
    width = _width_of_places(groups)
    lines = []
    for title, quotations in groups:
        if title:
            lines += _wrapped("  ", f"{title}:")
        for place, words, calculation in quotations:
            beginning = f"    {place.ljust(width)}  "
            lines += _wrapped(beginning, words)
            if calculation:
                lines += _wrapped(" " * len(beginning), f"({calculation})")
    return lines


def _width_of_places(groups: tuple[Quotations, ...]) -> int:
    return max((len(line.place) for group in groups for line in group.lines), default=0)


def _aligned(rows: list[tuple[str, ...]]) -> list[str]:
    """Return the lines of a table, without its empty columns. Only the last column wraps."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = []
    for *cells, last in rows:
        padded = [cell.ljust(width + 2) for cell, width in zip(cells, widths, strict=False) if width]
        lines += _wrapped("  " + "".join(padded), last)
    return lines


def _wrapped(beginning: str, text: str) -> list[str]:
    indent = " " * len(beginning)
    wrapper = textwrap.TextWrapper(_WIDTH, beginning, indent, break_long_words=False, break_on_hyphens=False)
    return [line.replace("\xa0", " ") for line in wrapper.wrap(_with_units_attached(text))]


# --- For a notebook ---
_LINE = "1px solid rgba(128,128,128,0.35)"
_FRAME = (
    "font-family:Inter,system-ui,sans-serif;font-size:13px;line-height:1.4;text-align:left;overflow-wrap:break-word;"
    f"max-width:1040px;box-sizing:border-box;border:{_LINE};border-radius:14px;padding:2px 16px"
)
_TABLE = "border-collapse:collapse;table-layout:auto;width:auto;margin:2px 0 0;font-size:13px;color:inherit;border:none"
_CELL = "text-align:left;padding:0 20px 0 0;border:none;line-height:1.4;font-weight:400"
_ROW = "display:flex;flex-wrap:wrap;align-items:baseline;column-gap:10px;margin:3px 0"
_LAST_COLUMN = "flex:1 1 280px;min-width:0"
_SMALL = "font-size:12px;opacity:0.8"
_VERDICT = "box-sizing:border-box;flex:none;min-width:56px;padding:0 6px;border-radius:9px;text-align:center"
_STRETCH = (
    "box-sizing:border-box;height:22px;line-height:20px;font-size:12px;border-radius:5px;"
    "display:flex;flex-wrap:wrap;justify-content:center;overflow:hidden"
)

_GREY = "background-color:rgba(128,128,128,0.14);border:1px solid rgba(128,128,128,0.7)"
_BLUE = "background-color:rgba(111,192,237,0.35);border:1px solid rgb(60,140,190)"
_PURPLE = "background-color:rgba(215,141,181,0.35);border:1px solid rgb(190,105,150)"
_GREEN = "background-color:rgba(34,179,137,0.2);border:1px solid rgb(34,160,125)"
_VERMILION = "background-color:rgba(213,94,0,0.2);border:1px solid rgb(213,94,0)"
_ACTIVITIES = {
    "waiting": _GREY,
    "trying to renew": _BLUE,
    "releasing": _PURPLE,
    "stopping": _PURPLE,
    "in which one takes over": f"{_GREEN};border-style:dashed",
}
_VERDICTS = {"Yes": f"{_VERMILION};font-weight:700", "Never": _GREEN, "Unknown": _GREY, "Open": _GREY}


def as_html(sections: list[Section]) -> str:
    """Return a card with the sections below each other."""
    parts: list[str] = []
    for section in sections:
        content = [
            _div("font-size:14px;font-weight:600;margin-bottom:2px", _escaped(section.heading)),
            *(_div("", _escaped(sentence)) for sentence in section.sentences),
            _picture(section.bars),
            _table(section.table),
            _rows(section.rows),
            _quotations(section.quotations),
            *(_div(_SMALL, _escaped(note)) for note in section.notes),
        ]
        parts.append(_div(f"padding:8px 0;border-top:{_LINE if parts else 'none'}", "".join(content)))
    return _div(_FRAME, "".join(parts))


def _div(style: str, content: str) -> str:
    return f'<div style="{style}">{content}</div>'


def _escaped(text: str) -> str:
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(_with_units_attached(text)))


def _table(table: tuple[tuple[str, ...], ...]) -> str:
    if not table:
        return ""
    names, *others = table
    rows = ["".join(f'<th scope="col" style="{_CELL};{_SMALL}">{_escaped(name)}</th>' for name in names)]
    rows += ["".join(f'<td style="{_CELL}">{_escaped(cell)}</td>' for cell in cells) for cells in others]
    body = "".join(f'<tr style="background-color:transparent;border:none">{row}</tr>' for row in rows)
    return f'<table style="{_TABLE}">{body}</table>'


def _rows(rows: tuple[Row, ...]) -> str:
    """Return the rows. Where there is little room, each sentence moves below its label."""
    label_width = max((len(row.label) for row in rows), default=0)
    parts = []
    for row in rows:
        verdict = _div(f"{_VERDICT};{_VERDICTS[row.verdict]}", row.verdict) if row.verdict else ""
        label = _div(f"flex:none;width:{label_width}ch;max-width:75%", _escaped(row.label)) if label_width else ""
        sentence = _div(_LAST_COLUMN, _escaped(row.sentence))
        parts.append(_div(_ROW, verdict + label + sentence))
    return "".join(parts)


def _quotations(groups: tuple[Quotations, ...]) -> str:
    """Return the quotations. Only the log's own words are in a typewriter font."""
    place_style = f"{_SMALL};flex:none;width:{_width_of_places(groups)}ch;max-width:100%"
    parts = []
    for title, quotations in groups:
        if title:
            parts.append(_div("font-weight:600;margin-top:6px", escape(title)))
        for place, words, calculation in quotations:
            quote = _div("font-size:12px;font-family:monospace", escape(words)) + _div(_SMALL, _escaped(calculation))
            quote = _div(f"{_LAST_COLUMN};border-left:{_LINE};padding-left:8px", quote)
            parts.append(_div(_ROW, _div(place_style, escape(place)) + quote))
    return "".join(parts)


def _picture(bars: tuple[Bar, ...]) -> str:
    """Return two bars on one time line. They touch, so that their ends can be compared."""
    if not bars:
        return ""
    whole_s = max(sum(stretch.seconds for stretch in bar.stretches) for bar in bars)
    upper, lower = (
        _div("display:flex;margin:2px 0", "".join(_stretch(stretch, whole_s) for stretch in bar.stretches))
        for bar in bars
    )
    return _div("margin-top:4px", _escaped(bars[0].caption)) + upper + lower + _div("", _escaped(bars[1].caption))


def _stretch(stretch: Stretch, whole_s: float) -> str:
    """Return a part of a bar. The words of its label that do not fit wrap into a second line, which is hidden."""
    words = (written(stretch.seconds), f"\xa0{stretch.activity}")
    label = _div("height:20px", "") + "".join(_div("white-space:nowrap", _escaped(word)) for word in words)
    return _div(f"{_STRETCH};{_ACTIVITIES[stretch.activity]};width:{100 * stretch.seconds / whole_s:.2f}%", label)
