"""Recognize what a file contains, so that a refusal can say what the user has opened by mistake."""

import re

_PACKED = {  # how packed files begin
    rb"\x1f\x8b": "compressed with gzip",
    rb"BZh[1-9]1AY&SY": "compressed with bzip2",
    rb"\xfd7zXZ\x00": "compressed with xz",
    rb"\x28\xb5\x2f\xfd": "compressed with zstd",
    rb"PK\x03\x04|PK\x05\x06": "a zip archive",
    rb"7z\xbc\xaf\x27\x1c": "a 7z archive",
    rb".{257}ustar[\x00 ]": "a tar archive",
}
_NOT_TEXT = {rb"%PDF-": "a PDF document", rb"\x89PNG|\xff\xd8\xff": "a picture", rb"SQLite format 3\x00": "a database"}

RUN = "a run saved by raft_lab"
SHARE_LINE = "a share line"
_TEXTS = {  # how texts begin, what they are, and what to do with them
    r'\{\s*"format":\s*"raft_lab trace"': (
        RUN,
        "Open it with Cluster.load(path); check_linearizable(cluster) then checks its history",
    ),
    r'\{\s*"format":\s*"raft_lab history"': (
        "a history of clients' operations",
        "Check it with raft-lab check-history, or open it with History.load(path)",
    ),
    r"[\s>`'\"]*raft-lab:\d": (SHARE_LINE, "Open it with Cluster.from_share(line)"),
    r"[\s>`'\"]*raft-lab-way:\d": ("the answer to a puzzle", "Paste it into the puzzle's answer cell"),
    r"(?i)<!doctype html|<html": ("a web page", "Open it in a browser"),
    r'\{\s*"cells":': ("a notebook", "Open it in Jupyter"),
}


def why_not_text(data: bytes) -> str:
    """Return why a file that begins with these bytes cannot be read as text, or '' if its format is not known."""
    for pattern, kind in _PACKED.items():
        if re.match(pattern, data, re.DOTALL):
            return f"it is {kind}; unpack it first"
    for pattern, kind in _NOT_TEXT.items():
        if re.match(pattern, data):
            return f"it is {kind}, not text"
    return ""


def kind_of(text: str) -> tuple[str, str]:
    """Return what a text is, and a sentence on how to open it. Both are '' if its format is not known."""
    beginning = text[:1000].lstrip()
    return next((found for pattern, found in _TEXTS.items() if re.match(pattern, beginning)), ("", ""))
