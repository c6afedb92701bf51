"""Show the pictures that were pasted into a text cell. A notebook keeps them as the cell's attachments."""

import html
import re
from collections.abc import Callable, Mapping
from urllib.parse import quote, unquote

Attachments = Mapping[str, Mapping[str, str]]
"""The content of each attachment, by its name and then by its media type."""

ATTACHMENT = "attachment:"
_SOURCE = re.compile(
    rf"""(?P<before><img\b[^>]*?\ssrc\s*=\s*)(?:"{ATTACHMENT}[^"]*"|'{ATTACHMENT}[^']*'|{ATTACHMENT}[^\s>]*)""",
    re.IGNORECASE,
)


def with_pasted_pictures(text: str, attachments: Attachments, warn: Callable[[str], None]) -> str:
    """Return a cell's HTML with its pictures embedded. `warn` gets a sentence for each one that is missing."""
    addresses = {
        unquote(name): _data_address(media_type, content)
        for name, forms in attachments.items()
        for media_type, content in forms.items()
        if media_type.startswith("image/")
    }

    def embedded(source: re.Match[str]) -> str:
        address = source[0].removeprefix(source["before"]).strip("\"'")
        name = unquote(html.unescape(address.removeprefix(ATTACHMENT)))
        if name not in addresses:
            warn(f"a cell shows the picture {name}, but does not contain it. Paste it into that cell again")
        return f'{source["before"]}"{html.escape(addresses.get(name, "data:,"))}"'

    return _SOURCE.sub(embedded, text)


def _data_address(media_type: str, content: str) -> str:
    is_base64 = "<" not in content  # an SVG picture may be saved either way
    if is_base64:
        return f"data:{media_type};base64,{''.join(content.split())}"
    return f"data:{media_type},{quote(content)}"
