"""Show our page beside the student's, but only after the student's has passed."""

import re
from html import escape
from keyword import kwlist

from raft_lab.base.values import Value
from raft_lab.course.exercises.feedback.card import CODE_FONT, LINE, LINK, SOFT, boxed

_LOCKED = "Our page stays closed until yours has passed all five stages."
_TOKEN = re.compile(rf'''(?P<prose>"""[\s\S]*?"""|#.*)|".*?"|'.*?'|\b(?P<keyword>{"|".join(kwlist)})\b''')
_LISTING = (
    f"height:440px;margin-top:6px;padding-top:6px;border-top:1px solid {LINE};overflow:auto;"
    f"font:{CODE_FONT};font-size:12px;line-height:1.45"
)


class Comparison(Value):
    """Two pages, which a notebook shows side by side.

    Attributes:
        yours: the student's code, or '' if Python no longer has it.
        ours: our code, or '' if the student may not see it yet.
    """

    yours: str = ""
    ours: str = ""

    def __repr__(self) -> str:
        return self.ours or _LOCKED

    def _repr_html_(self) -> str:
        if not self.ours:
            return boxed(_LOCKED)
        pages = {"Your page": self.yours, "Our page": self.ours}
        columns = "".join(_column(title, code) for title, code in pages.items() if code)
        return boxed(f'<div style="display:flex;flex-wrap:wrap;gap:18px">{columns}</div>')


def _column(title: str, code: str) -> str:
    coloured = _TOKEN.sub(_coloured, escape(code, quote=False))
    lines = "".join(map(_row, coloured.split("\n")))
    listing = f'<div role="region" aria-label="{title}" tabindex="0" translate="no" style="{_LISTING}">{lines}</div>'
    return f'<div style="flex:1 1 340px;min-width:0"><b>{title}</b>{listing}</div>'


def _row(line: str) -> str:
    """Return a line of code. If it is too long, it continues to the right of its indentation."""
    text = line.lstrip(" ")
    indent = len(line) - len(text) + 4
    return f'<div style="white-space:pre-wrap;padding-left:{indent}ch;text-indent:-{indent}ch">{line or " "}</div>'


def _coloured(token: re.Match[str]) -> str:
    if token.lastgroup is None:
        return token[0]
    style = f"color:{LINK}" if token["keyword"] else f"color:{SOFT};font-style:italic"
    return re.sub(r"\S.*", rf'<span style="{style}">\g<0></span>', token[0])
