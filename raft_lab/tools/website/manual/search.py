"""The index in which static/manual/search.js looks for words."""

import re
from collections.abc import Iterator

from raft_lab.tools.website.content.prose import words_in

_HEADING = re.compile(r'<h\d id="([^"]*)">(.*?)</h\d>', re.DOTALL)
_END_OF_A_CELL = re.compile(r"</t[dh]>")


def sections_of(text: str, title: str, address: str) -> Iterator[dict[str, str]]:
    """Yield a `ManualSection` (see types.d.ts) for a page's beginning, and for each heading.

    Args:
        text: the page's text, as HTML.
        title: its title.
        address: its address.
    """
    beginning, *rest = _HEADING.split(text)
    yield {"page": title, "heading": title, "address": address, "text": _plain(beginning)}
    for anchor, heading, body in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        yield {"page": title, "heading": _plain(heading), "address": f"{address}#{anchor}", "text": _plain(body)}


def _plain(text: str) -> str:
    return " ".join(words_in(_END_OF_A_CELL.sub(" ·", text)).split())
