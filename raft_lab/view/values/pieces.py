"""The pieces of a value's card.

Styles are inline, because a notebook that is not trusted loses its style sheets. Text inherits the page's colour, or
brings its own ground, so it is readable in light and dark themes. An argument named `text` is escaped; others are HTML.
"""

from collections.abc import Iterable, Mapping, Sequence
from html import escape

from raft_lab.base.showing import NO_FORMULAS, Unquoted
from raft_lab.base.words import printable
from raft_lab.view import palette
from raft_lab.view.paper import paper_for

_MAX_TEXT_CHARS = 160
_MAX_SLIP_CHARS = 32

_LINE = "1px solid rgba(128,128,128,0.35)"
_CODE = "font-family:Menlo,Consolas,monospace;font-size:12.5px"
_FRAME = (
    f"display:inline-block;box-sizing:border-box;max-width:100%;overflow:auto;padding:8px 14px;border:{_LINE};"
    f"border-radius:12px;font-family:{palette.FONT};font-size:13px;line-height:1.5;vertical-align:top;"
    f"{paper_for('background-color')}"
)
# These undo what notebooks and the site do to tables.
_TABLE = "margin:0;width:auto;border:0;border-collapse:collapse;table-layout:auto;font-size:13px;color:inherit"
_CELL = "padding:2px 14px 2px 0;border:0;text-align:left;vertical-align:baseline;font-weight:400;line-height:1.5"
_ROW = "background-color:transparent"


def safe(text: object, longest: int = _MAX_TEXT_CHARS) -> str:
    """Return any text as HTML, shortened if it is long."""
    words = str(text)
    if len(words) > longest:
        words = f"{words[: longest - 1]}…"
    return escape(printable(words))


def code(text: object) -> str:
    """Return something that could be typed in Python."""
    return f'<span style="{_CODE};overflow-wrap:break-word">{safe(text)}</span>'


def name(text: str) -> str:
    """Return the name of a field."""
    return f'<span style="{_CODE};opacity:0.8;white-space:nowrap">{safe(text)}</span>'


def quiet(text: str) -> str:
    """Return a remark."""
    return f'<span style="font-size:12px;opacity:0.8">{safe(text)}</span>'


def bold(text: str) -> str:
    """Return the name of a class or a server."""
    return f"<b>{safe(text)}</b>"


def term_chip(term: int) -> str:
    """Return the number of a term on its colour."""
    hue = palette.hue_of(term)
    style = f"padding:1px 8px;border-radius:9px;font-weight:700;background-color:{hue.colour};color:{hue.text}"
    return f'<span style="{style}">{term}</span>'


def slip(heading: str, text: object, term: int, *, is_flat: bool = False) -> str:
    """Return a log entry or a snapshot in the colours of its term. The `heading` is text, too."""
    hue = palette.hue_of(term if isinstance(term, int) else 0)  # a student may write Entry("set x 1", 1)
    style = (
        f"display:inline-block;margin:2px 0;padding:2px 8px;border-left:4px solid {hue.colour};border-radius:6px;"
        f"background-color:{hue.tint};color:{palette.INK};line-height:1.3;vertical-align:middle;white-space:nowrap"
    )
    gap = " " if is_flat else "<br>"
    content = f'<span style="font-size:12px">{safe(heading)}</span>{gap}<b>{safe(text, _MAX_SLIP_CHARS)}</b>'
    return f'<span title="{escape(printable(str(text)[:_MAX_TEXT_CHARS]))}" style="{style}">{content}</span>'


def in_a_row(fields: Mapping[str, str]) -> str:
    """Return fields side by side, each after its name."""
    style = "display:inline-flex;align-items:baseline;margin-right:10px"
    pairs = (f"{name(f'{key}=')}<span>{html}</span>" for key, html in fields.items())
    return " ".join(f'<span style="{style}">{pair}</span>' for pair in pairs)


def in_a_column(fields: Mapping[str, str]) -> str:
    """Return fields below each other, each after its name."""
    return table([], [(name(key), html) for key, html in fields.items()])


def table(columns: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table whose rows begin with their headings. `Unquoted` in the place of a row say what is left out."""
    cell_style = f"{_CELL};border-top:{_LINE}" if columns else _CELL
    lines = ["".join(f'<th scope="col" style="{_CELL}">{column}</th>' for column in columns)]
    for row in rows:
        if isinstance(row, Unquoted):
            lines.append(f'<td colspan="{len(columns)}" style="{cell_style}">{quiet(row)}</td>')
            continue
        heading, *others = row
        cells = "".join(f'<td style="{cell_style}">{cell}</td>' for cell in others)
        lines.append(f'<th scope="row" style="{cell_style};white-space:nowrap">{heading}</th>{cells}')
    content = "".join(f'<tr style="{_ROW}">{line}</tr>' for line in lines if line)
    return f'<table style="{_TABLE}">{content}</table>'


def card(title: str, *sections: str) -> str:
    """Return a frame around a title and the sections that are not empty."""
    below = "".join(f'<div style="margin-top:4px">{section}</div>' for section in sections if section)
    return f'<div><div class="raft-value {NO_FORMULAS}" style="{_FRAME}"><div>{title}</div>{below}</div></div>'
