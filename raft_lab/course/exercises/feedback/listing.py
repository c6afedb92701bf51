"""List the student's lines that ran in the wrong step, each beside its values and what it printed."""

import re
from collections.abc import Sequence
from html import escape

from raft_lab.course.exercises.feedback.card import CODE_FONT, LINE, SOFT, element, paragraph, with_inline_styles
from raft_lab.guard.tracing.listing import NUMBER_WIDTH, SKIPPED, CodeLine, by_function, indent_of

_ROW = f"display:flex;flex-wrap:wrap;gap:0 12px;border-top:1px solid {LINE};padding:1px 0"
_CODE = "flex:3 1 340px;min-width:0;box-sizing:border-box;white-space:pre-wrap"
_VALUES = f"flex:2 1 220px;min-width:0;color:{SOFT};white-space:pre-wrap"
_PALE = f"color:{SOFT};font-style:italic"
_BETWEEN_VALUES = re.compile("(?<=;) | (?=→)")  # where a row may wrap


def listing_as_html(title: str, code: Sequence[CodeLine]) -> str:
    """Return the lines as a box with inline styles, or '' if there are none. Lines with an effect are bold."""
    if not code:
        return ""
    rows = "".join(
        f'<div style="margin-top:7px;color:{SOFT}">{escape(function)}</div>{"".join(map(_rows, lines))}'
        for function, lines in by_function(code)
    )
    style = f"font:{CODE_FONT};font-size:12px;line-height:1.35;overflow-wrap:anywhere"
    table = f'<div class="raft-listing mathjax_ignore" translate="no" style="{style}">{rows}</div>'
    return with_inline_styles(element("div", "case", paragraph(escape(title), "heading") + table))


def _rows(line: CodeLine) -> str:
    """Return the row of a line, and paler ones for the lines that were skipped after it."""
    own = _row(str(line.number or ""), line.text, _beside(line), f"font-weight:{700 if line.effects else 400}")
    return own + "".join(_row("", text, f"<i>{SKIPPED}</i>", _PALE) for text in line.skipped)


def _row(number: str, text: str, beside: str, look: str) -> str:
    hanging = NUMBER_WIDTH + indent_of(text) + 2  # a long line continues to the right
    style = f"{_CODE};padding-left:{hanging}ch;text-indent:-{hanging}ch;{look}"
    code = f'<span style="{style}">{number:<{NUMBER_WIDTH}}{escape(text)}</span>'
    return f'<div style="{_ROW}">{code}<span style="{_VALUES}">{beside}</span></div>'


def _beside(line: CodeLine) -> str:
    """Return the HTML of a line's values, and below them of what it printed."""
    notes = []
    if line.values:
        parts = _BETWEEN_VALUES.split(line.values)
        notes.append(" ".join(f'<span style="display:inline-block">{escape(part)}</span>' for part in parts))
    if line.printed:
        notes.append(f"<b>prints:</b> {escape(line.printed)}")
    return "<br>".join(notes)
