"""The text of a page of the manual. It has more code and larger tables than a lesson."""

import html
import re

from raft_lab.tools.website.content.prose import Prose, coloured, words_in

_TABLE = re.compile(r"<table.*?</table>", re.DOTALL)
_ROW = re.compile(r"<tr>.*?</tr>", re.DOTALL)
_CELL = re.compile(r"<t[dh]\b[^>]*>(.*?)</t[dh]>", re.DOTALL)
_FITS_A_PHONE = 70
"""The number of characters in a row up to which a table keeps its columns on a narrow screen."""


class ManualProse(Prose):
    """Renders a page of the manual."""

    def to_html(self, markdown: str) -> str:
        """Return Markdown as HTML, with tables that manual.css can rearrange on a phone."""
        return _TABLE.sub(lambda table: _scrolling(_for_phones(table[0])), super().to_html(markdown))

    def block_code(self, code: str, info: str | None = None) -> str:
        """Keep the lines of code whole, and let the keyboard scroll them. Set a program's output apart."""
        classes = "code printed" if info == "text" else "code"
        return f'<pre class="{classes}" tabindex="0"><code>{coloured(code, info or "text")}</code></pre>\n'


def _scrolling(table: str) -> str:
    """Put a table into a box that scrolls in its place, so that a narrow table can fill the column."""
    return '<div class="table" tabindex="0">' + table.replace(' tabindex="0"', "", 1) + "</div>"


def _for_phones(table: str) -> str:
    """If a table has sentences, mark it, and give each cell the name of its column."""
    rows = [[words_in(cell) for cell in _CELL.findall(row)] for row in _ROW.findall(table)]
    if len(rows) < 2 or max(len("".join(row)) for row in rows[1:]) <= _FITS_A_PHONE:
        return table

    def labelled(row: re.Match[str]) -> str:
        columns = iter(rows[0])
        return re.sub(r"<td\b", lambda _: f'<td data-column="{html.escape(next(columns, ""))}"', row[0])

    return _ROW.sub(labelled, table).replace("<table", '<table class="wordy"', 1)
