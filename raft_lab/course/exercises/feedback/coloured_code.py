"""Show Python code in a card, with its keywords and comments set off."""

import re
from collections.abc import Iterator
from html import escape

from raft_lab.course.exercises.feedback.card import LINK, SOFT

_WORDS_OF_A_LINE = re.compile(r"\S.*")


def code_as_html(code: str, first_number: int = 0) -> str:
    """Return the lines of some code as HTML, numbered if the first has a number. Their parent chooses the font."""
    lines = "".join(_coloured_tokens(code)).split("\n")
    return "".join(_row(line, number if first_number else 0) for number, line in enumerate(lines, first_number))


def _row(line: str, number: int) -> str:
    """Return a line of code. If it is too long, it continues to the right of its indentation."""
    text = line.lstrip(" ")
    indent = len(line) - len(text) + 4
    if number:
        margin = f"{number:>3}  "
        line, indent = f'<span style="color:{SOFT};user-select:none">{margin}</span>{line}', indent + len(margin)
    return f'<div style="white-space:pre-wrap;padding-left:{indent}ch;text-indent:-{indent}ch">{line or " "}</div>'


def _coloured_tokens(code: str) -> Iterator[str]:
    """Yield each token as HTML. The formatters of Pygments cannot write colours that follow the notebook's theme."""
    # The site fetches a pack of modules at its first import, and most cards show no code.
    from pygments.lexers.python import PythonLexer
    from pygments.token import Comment, Keyword, Operator, String, is_token_subtype

    for kind, text in PythonLexer(stripnl=False, ensurenl=False).get_tokens(code):
        html = escape(text, quote=False)
        if is_token_subtype(kind, Keyword) or is_token_subtype(kind, Operator.Word):
            yield _styled(html, f"color:{LINK}")
        elif is_token_subtype(kind, Comment) or is_token_subtype(kind, String.Doc):
            yield _styled(html, f"color:{SOFT};font-style:italic")
        else:
            yield html


def _styled(html: str, style: str) -> str:
    """Give each line its own element, and leave out its indentation, which `_row` measures."""
    return _WORDS_OF_A_LINE.sub(rf'<span style="{style}">\g<0></span>', html)
