"""Show Python code in a card, with its keywords and comments set off."""

import re
from html import escape
from keyword import kwlist

from raft_lab.course.exercises.feedback.card import LINK, SOFT

_TOKEN = re.compile(rf'''(?P<prose>"""[\s\S]*?"""|#.*)|".*?"|'.*?'|\b(?P<keyword>{"|".join(kwlist)})\b''')


def code_as_html(code: str) -> str:
    """Return the lines of some code as HTML. The element around them chooses the font."""
    coloured = _TOKEN.sub(_coloured, escape(code, quote=False))
    return "".join(map(_row, coloured.split("\n")))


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
