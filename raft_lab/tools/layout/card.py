"""Lay out the sections of a report as a card, for a notebook or a web page.

The HTML has only inline styles, because JupyterLab removes everything else from a notebook that it does not trust.
Text inherits its colour and tints are translucent, so it works on light and dark pages.
"""

import re
from collections.abc import Iterable
from html import escape

from raft_lab.base.showing import NO_FORMULAS
from raft_lab.base.words import printable
from raft_lab.tools.layout.sections import Bar, LabelledRow, Quotation, Section, Stretch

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
_SIGNS = {"✗ ": _VERMILION, "✓ ": _GREEN, "? ": _GREY}


def as_html(sections: Iterable[Section]) -> str:
    """Return a card with the sections below each other."""
    parts: list[str] = []
    for section in filter(any, sections):  # without the empty ones
        content = [
            _div("font-size:14px;font-weight:600;margin-bottom:2px", _escaped(section.heading)),
            *map(_sentence, section.sentences),
            _picture(section.bars),
            _table(section.table),
            _rows(section.rows),
            _quotations(section),
            *(_div(_SMALL, _escaped(note)) for note in section.notes),
        ]
        parts.append(_div(f"padding:8px 0;border-top:{_LINE if parts else 'none'}", "".join(content)))
    # Without this class, Jupyter would take the text between two dollar signs for a formula.
    return f'<div class="{NO_FORMULAS}" style="{_FRAME}">{"".join(parts)}</div>'


def _div(style: str, content: str) -> str:
    return f'<div style="{style}">{content}</div>'


def _escaped(text: str) -> str:
    with_units_attached = re.sub(r"(?<=\d) s\b", "\xa0s", printable(text))
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(with_units_attached))


def _sentence(text: str) -> str:
    """Return a paragraph. It stands out if it begins with the sign of a verdict."""
    if tint := _SIGNS.get(text[:2]):
        return _div(f"{tint};font-weight:600;border-radius:8px;padding:5px 10px;margin:4px 0", _escaped(text))
    return _div("margin:2px 0", _escaped(text))


def _table(table: tuple[tuple[str, ...], ...]) -> str:
    if not table:
        return ""
    names, *others = table
    rows = ["".join(f'<th scope="col" style="{_CELL};{_SMALL}">{_escaped(name)}</th>' for name in names)]
    rows += ["".join(f'<td style="{_CELL}">{_escaped(cell)}</td>' for cell in cells) for cells in others]
    body = "".join(f'<tr style="background-color:transparent;border:none">{row}</tr>' for row in rows)
    return f'<table style="{_TABLE}">{body}</table>'


def _rows(rows: tuple[LabelledRow, ...]) -> str:
    """Return the rows. Where there is little room, each sentence moves below its label."""
    label_width = max((len(row.label) for row in rows), default=0)
    parts = []
    for row in rows:
        verdict = _div(f"{_VERDICT};{_VERDICTS[row.verdict]}", row.verdict) if row.verdict else ""
        label = _div(f"flex:none;width:{label_width}ch;max-width:75%", _escaped(row.label)) if label_width else ""
        sentence = _div(_LAST_COLUMN, _escaped(row.sentence))
        parts.append(_div(_ROW, verdict + label + sentence))
    return "".join(parts)


def _quotations(section: Section) -> str:
    width = section.width_of_places
    parts = []
    for title, quotations in section.quotations:
        if title:
            parts.append(_div("font-weight:600;margin-top:6px", escape(printable(title))))
        parts += [_quotation(quotation, width) for quotation in quotations]
    return "".join(parts)


def _quotation(quotation: Quotation, width_of_place: int) -> str:
    """Return a quotation beside its place. Only the log's own words are in a typewriter font."""
    mark = _div("flex:none;width:4px;font-weight:700", "!" if quotation.is_trouble else "")
    place = _div(f"{_SMALL};flex:none;width:{width_of_place}ch;max-width:90%", escape(quotation.place))
    words = _div("font-size:12px;font-family:monospace", escape(printable(quotation.words)))
    calculation = _div(_SMALL, _escaped(quotation.calculation))
    edge = "3px solid rgb(213,94,0);padding-left:6px" if quotation.is_trouble else f"{_LINE};padding-left:8px"
    return _div(_ROW, mark + place + _div(f"{_LAST_COLUMN};border-left:{edge}", words + calculation))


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
    words = (f"{stretch.seconds:g} s", f"\xa0{stretch.activity}")
    label = _div("height:20px", "") + "".join(_div("white-space:nowrap", _escaped(word)) for word in words)
    return _div(f"{_STRETCH};{_ACTIVITIES[stretch.activity]};width:{100 * stretch.seconds / whole_s:.2f}%", label)
