"""Put plain text, such as a name or a question's option, into a Markdown cell, so that readers see it as written.

Backslashes are not enough for that. After Jupyter has rendered the Markdown, MathJax searches the result for formulas,
and our site curves its quotation marks. Both leave a character alone that has a `<span>` to itself.
"""

import html
import re
from collections.abc import Iterator

_CHANGED_AFTER_RENDERING = "$\\\"'["
_SPECIAL = re.compile(
    r"""
    [\\`*_\[\]<>&$\#~|@"]
    | (?<!\w)' | '(?!\w)      # a quotation mark, but not an apostrophe
    | :(?=//) | (?<=www)\.    # an address would become a link, with our character references in it
    """,
    re.VERBOSE,
)
_SEVERAL_SPACES = re.compile(" {2,}")
_CODE_OR_WORDS = re.compile(r"(?P<code>(?P<ticks>`++).+?(?<!`)(?P=ticks)(?!`))|`+|[^`]+", re.DOTALL)
_VERBATIM = r"""
    (?P<verbatim> (?P<fence>`++|~{3,}).+?(?P=fence) | (?:\A|\n\n)(?:(?:[ ]{4}|\t)[^\n]*\n*)+
                | (?P<dollars>\$\$?)(?:(?!\n\n)[^$`])+(?P=dollars) | \\\\[(\[].+?\\\\[)\]]
                | \\begin(?P<environment>\{\w+\*?\}).+?\\end(?P=environment) | \\. | \]\(<[^<>]*> | https?://[^\s<]+
                | (?<![\w)*])\*\w+\*(?=(?:th|s)\b) )
"""
"""Markdown that escaping would damage: code, formulas, escaped characters, addresses, and "the *n*th entry"."""
_HTML = re.compile(rf"{_VERBATIM} | [<>&]", re.VERBOSE | re.DOTALL)
_MARKUP_BY_ACCIDENT = re.compile(
    rf"""{_VERBATIM}
    | (?<=[\w)\]])\*(?=[\w(])                           # a product
    | <(?!(?:br|hr|img|input|source|p|li|tr|td|th)\b)   # these tags need no end
      (?=(?P<tag>[A-Za-z][\w-]*)(?:>|\s[^<>]*(?<!/)>)(?!.*</(?P=tag)>))
    """,
    re.VERBOSE | re.DOTALL | re.IGNORECASE,
)


def as_written(text: str) -> str:
    """Return Markdown that shows a line of text literally. It must follow something else in its line."""
    escaped = _SPECIAL.sub(_escaped, text.expandtabs(4))
    return _SEVERAL_SPACES.sub(lambda spaces: "&nbsp;" * len(spaces[0]), escaped)


def as_written_with_code(text: str) -> str:
    """Return Markdown that shows a text literally in one line, except that backticks mark code."""
    line = " ".join(text.splitlines())
    return _CODE_OR_WORDS.sub(lambda piece: piece["code"] or as_written(piece[0]), line)


def words_and_code(text: str) -> Iterator[tuple[str, bool]]:
    """Yield the pieces of a text, and whether backticks mark each as code. Code comes without these backticks."""
    for piece in _CODE_OR_WORDS.finditer(text):
        yield (piece["code"].strip("`"), True) if piece["code"] else (piece[0], False)


def without_html(markdown: str) -> str:
    """Return Markdown in which tags are text. Code and formulas need no escaping, and would show it."""
    return _HTML.sub(lambda found: found["verbatim"] or html.escape(found[0]), markdown)


def without_accidental_markup(markdown: str) -> str:
    """Return Markdown that shows the stars in 2*f+1 or 3*f+1, and a tag that is never closed, such as <term>."""
    return _MARKUP_BY_ACCIDENT.sub(lambda found: found["verbatim"] or _escaped(found), markdown)


def as_code_block(text: str) -> str:
    """Return Markdown that keeps the lines of a text and their indentation."""
    fence = "```"
    while fence in text:
        fence += "`"
    return "\n".join([fence, text.strip("\r\n").rstrip(), fence])


def _escaped(character: re.Match[str]) -> str:
    reference = f"&#{ord(character[0])};"
    return f"<span>{reference}</span>" if character[0] in _CHANGED_AFTER_RENDERING else reference
