"""Show a written answer as it was typed, in HTML that can run nothing and fetch nothing.

Nothing is read as Markdown, which would turn `self.__init__` into "self.init". Only pictures take the place of their
text. One is shown only if the answer contains its bytes, and only in an <img>, where a browser runs no script of an SVG
file, and loads nothing for it.
"""

import re
from html import escape

from raft_lab.tools.grading.submissions.written_cells import shortened

_EMBEDDED = re.compile(r"data:image/(?:png|jpe?g|gif|webp|bmp|svg\+xml);base64,[A-Za-z0-9+/=]+")
_PICTURE = re.compile(r"""!\[[^\[\]\n]{0,200}\]\([^()\n]{0,300}\)|<img\s[^<>]{0,500}>|\0picture:\d+\0""", re.IGNORECASE)
_PLACEHOLDER = re.compile(r"\0picture:(\d+)\0")
_NOT_SHOWN = "<mark>This picture is not shown. Look for it among the student's files: {}</mark>"


def as_safe_html(answer: str) -> str:
    """Return an answer as HTML. Its pictures are taken out first, so that they do not count towards its length."""
    pictures: list[str] = []

    def taken_out(picture: re.Match[str]) -> str:
        pictures.append(picture[0])
        return f"\0picture:{len(pictures) - 1}\0"

    text = shortened(_EMBEDDED.sub(taken_out, answer.replace("\0", "")))
    parts, end = [], 0
    for found in _PICTURE.finditer(text):
        parts += [escape(text[end : found.start()]), _shown(found[0], pictures)]
        end = found.end()
    return "".join([*parts, escape(text[end:])]).replace("\0", "")


def _shown(typed: str, pictures: list[str]) -> str:
    """Return the HTML for what was typed to insert a picture."""
    numbers = _PLACEHOLDER.findall(typed)
    images = [f'<img src="{pictures[int(number)]}" alt="A picture in the answer">' for number in numbers]
    return "".join(images) or _NOT_SHOWN.format(escape(typed))
