"""List the student's lines that ran in the wrong step, each beside its values and what it printed."""

import re
import textwrap
from collections.abc import Iterator, Sequence
from html import escape
from itertools import groupby

from raft_lab.course.exercises.feedback.card import CODE_FONT, LINE, SOFT, element, paragraph, with_inline_styles
from raft_lab.course.exercises.feedback.lines import CodeLine

_ROW = f"display:flex;flex-wrap:wrap;gap:0 12px;border-top:1px solid {LINE};padding:1px 0"
_CODE = "flex:3 1 340px;min-width:0;box-sizing:border-box;white-space:pre-wrap"
_VALUES = f"flex:2 1 220px;min-width:0;color:{SOFT};white-space:pre-wrap"
_BETWEEN_VALUES = re.compile("(?<=;) | (?=→)")  # where a row may wrap
_NUMBER_WIDTH = 5  # characters, with the gap after them


def listing_as_text(title: str, code: Sequence[CodeLine]) -> str:
    """Return the lines as plain text, or '' if there are none."""
    rows = [f"{title}:"] if code else []
    for function, lines in _by_function(code):
        rows.append(f"  {function}")
        for line in lines:
            rows.append(f"    {line.number:<{_NUMBER_WIDTH}}{line.text}{'  # ' if line.values else ''}{line.values}")
            rows += [f"    {'':<{_NUMBER_WIDTH}}prints: {printed}" for printed in line.printed.splitlines()]
    return "\n".join(rows)


def listing_as_html(title: str, code: Sequence[CodeLine]) -> str:
    """Return the lines as a box with inline styles, or '' if there are none. Lines with an effect are bold."""
    if not code:
        return ""
    rows = "".join(
        f'<div style="margin-top:7px;color:{SOFT}">{escape(function)}</div>{"".join(map(_row, lines))}'
        for function, lines in _by_function(code)
    )
    style = f"font:{CODE_FONT};font-size:12px;line-height:1.35;overflow-wrap:anywhere"
    table = f'<div class="raft-listing mathjax_ignore" translate="no" style="{style}">{rows}</div>'
    return with_inline_styles(element("div", "case", paragraph(escape(title), "heading") + table))


def _by_function(code: Sequence[CodeLine]) -> Iterator[tuple[str, list[CodeLine]]]:
    """Yield each function's name and lines, without the indentation that they share."""
    for function, group in groupby(code, key=lambda line: line.function):
        lines = list(group)
        texts = textwrap.dedent("\n".join(line.text for line in lines)).split("\n")
        yield function, [line._replace(text=text) for line, text in zip(lines, texts, strict=False)]


def _row(line: CodeLine) -> str:
    hanging = _NUMBER_WIDTH + len(line.text) - len(line.text.lstrip()) + 2  # a long line continues to the right
    style = f"{_CODE};padding-left:{hanging}ch;text-indent:-{hanging}ch;font-weight:{700 if line.effects else 400}"
    code = f'<span style="{style}">{line.number:<{_NUMBER_WIDTH}}{escape(line.text)}</span>'
    return f'<div style="{_ROW}">{code}<span style="{_VALUES}">{_beside(line)}</span></div>'


def _beside(line: CodeLine) -> str:
    """Return the HTML of a line's values, and below them of what it printed."""
    notes = []
    if line.values:
        parts = _BETWEEN_VALUES.split(line.values)
        notes.append(" ".join(f'<span style="display:inline-block">{escape(part)}</span>' for part in parts))
    if line.printed:
        notes.append(f"<b>prints:</b> {escape(line.printed)}")
    return "<br>".join(notes)
