"""Markdown as the text of a page: headings get anchors, links lead to pages, and quotation marks are curved.

It is Jupyter's Markdown, with formulas and pasted pictures. What a page cannot show is logged as a warning.
"""

import html
import logging
import re
from collections.abc import Mapping
from typing import Any, NamedTuple
from urllib.parse import quote

import mistune
from mistune.plugins.formatting import strikethrough
from mistune.plugins.table import table, table_in_list, table_in_quote
from mistune.plugins.url import parse_url_link
from pygments import formatters, highlight, lexers
from pygments.util import ClassNotFound

from raft_lab.base.page_links import target_of
from raft_lab.course.progress.places import ANCHOR_OF_PART_2, PART_2
from raft_lab.tools.website.content.formulas import Formulas
from raft_lab.tools.website.content.pasted_pictures import ATTACHMENT, Attachments, with_pasted_pictures

_COMMENT = re.compile(r"<!--.*?-->", re.DOTALL)
_TAG = re.compile(r"<[^>]*>")
_VERBATIM = "(?:code|kbd|pre|samp|script|style)"
_LITERAL_CHARACTER = r"<span>(?:[^<]|&#?\w+;)</span>"  # see grading/plain_text.py
_CODE_OR_TAG = re.compile(rf"(<{_VERBATIM}\b.*?</{_VERBATIM}>|{_LITERAL_CHARACTER}|<[^>]*>)", re.DOTALL)
_NUMBER_AND_UNIT = re.compile(r"(?<=\d) (?=(?:ms|s|MB|GB|MiB)\b)")
# Mistune's own pattern would cut the last parenthesis off …/wiki/Raft_(algorithm).
_BARE_ADDRESS = r"""https?://(?:[^\s<>()\[\]`]|\([^\s<>()]*\))+(?<![.,:;!?"'”’*_~])"""
_TICKED_BOX = re.compile(r"(<li>(?:<p>)?)\[[xX]\](?= )")
_BEFORE_A_QUOTATION = " \n([“"


class Heading(NamedTuple):
    """A heading of a page.

    Attributes:
        level: 1 for the title, 2 for a section, and so on.
        words: its text, without markup.
        anchor: what follows the `#` in a link to it.
    """

    level: int
    words: str
    anchor: str


class Prose(mistune.HTMLRenderer):
    """Renders the Markdown of one page, piece by piece, and collects its headings.

    Args:
        addresses: the address of each of the site's files, by its path among the lessons. A link to a lesson or a
            text that has none becomes plain text.
        file: the path of this page among the lessons.
        code_links: addresses for pieces of code in the text, such as the name of a file.
    """

    def __init__(
        self, addresses: Mapping[str, str], file: str = "", code_links: Mapping[str, str] | None = None
    ) -> None:
        super().__init__(escape=False, allow_harmful_protocols=[ATTACHMENT])
        self.headings: list[Heading] = []
        self._addresses = addresses
        self._file = file
        self._code_links = code_links or {}
        self._formulas = Formulas(self._warn)
        self._markdown = mistune.Markdown(self, plugins=[table, table_in_list, table_in_quote, strikethrough])
        self._markdown.inline.register("url_link", _BARE_ADDRESS, parse_url_link)

    @property
    def title(self) -> str:
        """The page's title, or "" if none has been rendered."""
        return next((heading.words for heading in self.headings if heading.level == 1), "")

    def to_html(self, markdown: str) -> str:
        """Return Markdown as HTML. The title is left out, because the page shows it above the text."""
        text = _typeset(str(self._markdown(self._formulas.hidden(markdown))))
        text = _CODE_OR_TAG.sub(lambda markup: self._formulas.as_typed(markup[0]), text)
        text = self._formulas.drawn(text)
        return text.replace("<table>", '<table tabindex="0">')  # so that the keyboard can scroll a wide table

    def cell_to_html(self, markdown: str, attachments: Attachments) -> str:
        """Return a notebook's text cell as HTML, with the pictures that were pasted into it."""
        return with_pasted_pictures(self.to_html(markdown), attachments, self._warn)

    def heading(self, text: str, level: int, **_: Any) -> str:
        """Give a heading the anchor that it has on GitHub, and also the one that it has in JupyterLab."""
        words = words_in(self._formulas.as_typed(text))
        is_title = level == 1 and not self.title
        anchor = self._unused(re.sub(r"[^\w -]", "", words.lower()).replace(" ", "-"))
        shown = words_in(self._formulas.as_words(_typeset(text)))
        in_jupyter = words.replace(" ", "-")
        is_repeated = any(shown == earlier.words or in_jupyter == earlier.anchor for earlier in self.headings)
        level = 1 if is_title else max(level, 2)
        self.headings.append(Heading(level, shown, anchor))
        second_anchor = "" if in_jupyter == anchor or is_repeated else f'<span id="{html.escape(in_jupyter)}"></span>'
        if PART_2.match(words) and anchor != ANCHOR_OF_PART_2:  # the map links to it, but cannot read a page's headings
            second_anchor += f'<span id="{ANCHOR_OF_PART_2}"></span>'
        if is_title:
            return f'<span class="title-anchors" id="{anchor}">{second_anchor}</span>\n'
        link = f'<a class="anchor" href="#{anchor}" aria-label="Link to this section"></a>'
        return f'<h{level} id="{anchor}">{second_anchor}{text}{link}</h{level}>\n'

    def link(self, text: str, url: str, title: str | None = None) -> str:
        """Lead a link between the lessons' files to the page of that file."""
        address = self._on_site(url)
        return super().link(text, address, title) if address else text

    def image(self, text: str, url: str, title: str | None = None) -> str:
        """Show a picture from its place on the site."""
        target = target_of(url, self._file)
        if target and target[0] not in self._addresses:
            self._warn(f"the picture {target[0]} is not copied to the site. Paste it into a notebook's cell instead")
        return super().image(text, self._on_site(url) or url, title)

    def block_html(self, html: str) -> str:
        """Leave out the comments in a block of HTML."""
        return super().block_html(_COMMENT.sub("", html))

    def inline_html(self, html: str) -> str:
        """Leave out a comment within a paragraph."""
        return super().inline_html(_COMMENT.sub("", html))

    def codespan(self, text: str) -> str:
        """Link a piece of code if it has an address."""
        code = super().codespan(text)
        return super().link(code, self._code_links[text]) if text in self._code_links else code

    def block_code(self, code: str, info: str | None = None) -> str:
        """Colour a block of code if it names its language."""
        return f'<pre class="code"><code>{coloured(code, info or "text")}</code></pre>\n'

    def _warn(self, problem: str) -> None:
        logging.getLogger(__name__).warning("%s: %s.", self._file, problem)

    def _on_site(self, url: str) -> str:
        """Return the address on the site for one in the Markdown, or "" for a lesson or a text that the site lacks."""
        target = target_of(url, self._file)
        if target is None:
            return url
        file, anchor = target
        if file in self._addresses:
            return quote(self._addresses[file]) + anchor
        return "" if file.endswith((".ipynb", ".md")) else url

    def _unused(self, anchor: str) -> str:
        """Number an anchor if an earlier heading has it, as GitHub does."""
        used = {heading.anchor for heading in self.headings}
        candidates = [anchor, *(f"{anchor}-{number}" for number in range(1, len(used) + 1))]
        return next(candidate for candidate in candidates if candidate not in used)


def words_in(text: str) -> str:
    """Return the words of some HTML, without its markup."""
    return html.unescape(_TAG.sub("", text))


def coloured(code: str, language: str = "python") -> str:
    """Return code as HTML with the classes of Pygments. Code in an unknown language is only escaped."""
    try:
        lexer = lexers.get_lexer_by_name(language)
    except ClassNotFound:
        return html.escape(code)
    return highlight(code, lexer, formatters.HtmlFormatter(nowrap=True))


def _typeset(text: str) -> str:
    """Return HTML with curved quotation marks, check boxes, and each number tied to its unit. Code stays as it is."""
    pieces = _CODE_OR_TAG.split(_TICKED_BOX.sub(r"\1☑", text))
    previous = " "
    for position, piece in enumerate(pieces):
        is_markup = position % 2 == 1
        if not is_markup:
            words = _NUMBER_AND_UNIT.sub("\N{NO-BREAK SPACE}", piece).replace("[ ]", "☐")
            pieces[position] = _curved(words, previous)
        previous = _TAG.sub("", pieces[position])[-1:] or previous
    return "".join(pieces)


def _curved(words: str, previous: str) -> str:
    """Return words with curved quotation marks. `previous` is the character before them."""
    curved = ""
    for character in words.replace("&quot;", '"'):
        opens = (curved[-1:] or previous) in _BEFORE_A_QUOTATION
        marks = {'"': "“", "'": "‘"} if opens else {'"': "”", "'": "’"}
        curved += marks.get(character, character)
    return curved
