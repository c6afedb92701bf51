"""One thing that a program did, in words."""

from collections.abc import Collection
from typing import NamedTuple

from raft_lab.base.words import names


class Phrase(NamedTuple):
    """One thing that a program did. Both texts continue a sentence that begins with the server's name.

    Attributes:
        kind: the most similar fact in `sim/narration/wording.toml`. It decides which rule of Raft and which
            headline is shown.
        text: what it did, such as "votes for S2".
        detail: what follows the text in the full sentence, but not in a headline.
    """

    kind: str
    text: str
    detail: str = ""


def listed(servers: Collection[str]) -> str:
    """Return the names of servers in their usual order: "S1, S2 and S3"."""
    return names(sorted(servers))
