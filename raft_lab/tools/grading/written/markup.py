"""Show a student's Markdown as HTML that can run nothing and fetch nothing.

Only the renderer makes tags, and no address of the student's becomes an attribute. HTML appears as text, apart from
line breaks and pictures. A picture is shown only if the answer contains its bytes, and only in an <img>, where a
browser runs no script of an SVG file, and loads nothing for it.
"""

import re
from html import escape
from urllib.parse import unquote

import mistune

from raft_lab.tools.grading.submissions.written_cells import shortened

_EMBEDDED = re.compile(r"data:image/(?:png|jpe?g|gif|webp|bmp|svg\+xml);base64,[A-Za-z0-9+/=]+")
_TAG_TO_SHOW = re.compile(r"""<br ?/?>|<img\s[^<>]*?\bsrc=["']?(?P<address>[^\s"'<>]+)[^<>]*>|(?P<text>[<>&])""", re.I)
_DEFINED_PICTURE = re.compile(r"\s*<?picture:\d")
_MAX_ADDRESS_CHARS = 200


def as_safe_html(markdown: str) -> str:
    """Return an answer as HTML. Its pictures are taken out first, so that they do not count towards its length."""
    pictures: dict[str, str] = {}

    def taken_out(picture: re.Match[str]) -> str:
        name = f"picture:{len(pictures)}"
        pictures[name] = picture[0]
        return name

    text = shortened(_EMBEDDED.sub(taken_out, markdown))
    markdown_to_html = mistune.create_markdown(renderer=_Inert(pictures), plugins=["table", "strikethrough", "math"])
    markdown_to_html.block.register("ref_link", None, _define_only_pictures)
    return str(markdown_to_html(text))


def _define_only_pictures(block: mistune.BlockParser, found: re.Match[str], state: mistune.BlockState) -> int | None:
    """Keep a line such as "[1]: term" as text. Markdown would hide it, as the address of a link."""
    return block.parse_ref_link(found, state) if _DEFINED_PICTURE.match(state.src, found.end()) else None


class _Inert(mistune.HTMLRenderer):
    """Renders one answer. Each of its `pictures` is shown only once, so a short answer cannot make a huge page."""

    def __init__(self, pictures: dict[str, str]) -> None:
        super().__init__(escape=True)
        self._pictures = pictures

    def text(self, text: str) -> str:
        return mistune.safe_entity(text)  # as in Jupyter, &lt; is shown as <

    def image(self, text: str, url: str, title: str | None = None) -> str:
        if url in self._pictures:
            return f'<img src="{self._pictures.pop(url)}" alt="A picture in the answer">'
        return f"<mark>This picture is not shown. Look for it among the student's files: {_as_text(url)}</mark>"

    def link(self, text: str, url: str, title: str | None = None) -> str:
        return f"<u>{text}</u> ({_as_text(url)})"

    def inline_html(self, html: str) -> str:
        return _TAG_TO_SHOW.sub(self._shown, html)

    def block_html(self, html: str) -> str:
        return self.paragraph(self.inline_html(html.strip()))

    def inline_math(self, text: str) -> str:
        return self.codespan(f"${text}$")

    def block_math(self, text: str) -> str:
        return self.block_code(text)

    def _shown(self, found: re.Match[str]) -> str:
        if found["text"]:
            return escape(found["text"])
        return self.image("", found["address"]) if found["address"] else "<br>"


def _as_text(address: str) -> str:
    return escape(unquote(address[:_MAX_ADDRESS_CHARS]))
