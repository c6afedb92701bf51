"""Recognize what a file contains: to say what the user has opened by mistake, and to replace only our own files."""

import re
from collections.abc import Callable
from typing import NamedTuple

from raft_lab.base.terminal import own_name

GZIP = "compressed with gzip"
BZIP2 = "compressed with bzip2"
XZ = "compressed with xz"
ZSTD = "compressed with zstd"
ZIP = "a zip archive"
TAR = "a tar archive"

_PACKED = {  # how packed files begin
    rb".{257}ustar(\x00|  \x00)": TAR,  # first, because it begins with the name of a file, which can be anything
    rb"\x1f\x8b": GZIP,
    rb"BZh[1-9](1AY&SY|\x17rE8P)": BZIP2,
    rb"\xfd7zXZ\x00": XZ,
    rb"\x28\xb5\x2f\xfd": ZSTD,
    rb"PK\x03\x04|PK\x05\x06": ZIP,
    rb"7z\xbc\xaf\x27\x1c": "a 7z archive",
    rb"Rar!\x1a\x07": "a rar archive",
}
_NOT_TEXT = {rb"%PDF-": "a PDF document", rb"\x89PNG|\xff\xd8\xff": "a picture", rb"SQLite format 3\x00": "a database"}

RUN = "a run saved by raft_lab"
SHARE_LINE = "a share line"


class FileKind(NamedTuple):
    """A kind of text.

    Attributes:
        description: what it is, such as "a notebook".
        advice: a sentence on how to open it.
    """

    description: str
    advice: str


class OwnKind(NamedTuple):
    """A kind of file that we write, and may therefore replace.

    Attributes:
        description: what it is, such as "a run saved by raft_lab".
        matches: whether a file that begins with this text is of this kind, from any version of raft_lab.
    """

    description: str
    matches: Callable[[str], object]


_RUN_BEGINS = r'\{\s*"format":\s*"raft_lab trace"'
_HISTORY_BEGINS = r'\{\s*"format":\s*"raft_lab history"'
_PAGE_BEGINS = (
    r'<!doctype html>(\s*<[^<>]*>){3}\s*<meta name="generator" content="raft_lab">'
    r'|<!doctype html><html lang="en"><head><meta charset="utf-8"><title>History</title><style>:root \{ color-scheme'
)
# Our pictures have no mark, but all begin with our font and one of our two inks. An editor rewrites that beginning.
_PICTURE_BEGINS = r"<svg xmlns=[^>]* font-family=.Inter, system-ui, sans-serif. font-size=.12. fill=.#(22252b|565b64)"

OWN_RUN = OwnKind(RUN, re.compile(_RUN_BEGINS).match)
OWN_HISTORY = OwnKind("a history saved by raft_lab", re.compile(_HISTORY_BEGINS).match)
OWN_PAGE = OwnKind("a web page saved by raft_lab", re.compile(_PAGE_BEGINS).match)
OWN_PICTURE = OwnKind("a picture saved by raft_lab", re.compile(_PICTURE_BEGINS).match)

_TEXTS = {  # by how they begin
    _RUN_BEGINS: FileKind(RUN, "Open it with Cluster.load(path); check_linearizable(cluster) then checks its history"),
    _HISTORY_BEGINS: FileKind(
        "a history of clients' operations",
        f"Check it with {own_name()} check-history, or open it with History.load(path)",
    ),
    r"[\s>`'\"]*raft-lab:\d": FileKind(SHARE_LINE, "Open it with Cluster.from_share(line)"),
    r"[\s>`'\"]*raft-lab-way:\d": FileKind("the answer to a puzzle", "Paste it into the puzzle's answer cell"),
    r"(?i)<!doctype html|<html": FileKind("a web page", "Open it in a browser"),
    r'\{\s*"cells":': FileKind("a notebook", "Open it in Jupyter"),
}


def packing_of(data: bytes) -> str:
    """Return how a file that begins with these bytes is packed, such as `GZIP` or `ZIP`, or '' if it is not."""
    return next((kind for pattern, kind in _PACKED.items() if re.match(pattern, data, re.DOTALL)), "")


def why_not_text(data: bytes) -> str:
    """Return why a file that begins with these bytes cannot be read as text, or '' if its format is not known."""
    if packing := packing_of(data):
        return f"it is {packing}; unpack it first"
    for pattern, kind in _NOT_TEXT.items():
        if re.match(pattern, data):
            return f"it is {kind}, not text"
    return ""


def kind_of(text: str) -> FileKind:
    """Return what a text is, and how to open it. Both are '' if its format is not known."""
    beginning = text[:1000].lstrip()
    for pattern, kind in _TEXTS.items():
        if re.match(pattern, beginning):
            return kind
    return FileKind("", "")
