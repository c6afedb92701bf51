"""The guesses about encodings that raft_lab made until version 2.1. Only assignments from those versions need them.

Their downloads are kept byte for byte, and must keep their points. Their students must keep their names, because
corrections, extensions and a quiz's puzzles depend on them. All other text must be UTF-8, or have its encoding named.
"""

import codecs
import io
import json

LAST_VERSION_WITH_GUESSES = "2.1"


def made_guesses(version: str) -> bool:
    """Return whether an assignment of this version may have files that were read with these guesses."""
    return version.startswith(("1.", "2.0", "2.1.")) or version == LAST_VERSION_WITH_GUESSES


def guessed_text(data: bytes) -> str:
    """Return a stored file's text, as those versions have read it."""
    try:
        return io.TextIOWrapper(io.BytesIO(data), json.detect_encoding(data)).read()  # UTF-8, UTF-16 or UTF-32
    except UnicodeError:
        return io.TextIOWrapper(io.BytesIO(data.removeprefix(codecs.BOM_UTF8)), "cp1252", errors="replace").read()


def misread_name(name: str, encoding: str) -> str:
    """Return what version 1 has stored for a name in this encoding, which it took for Windows-1252."""
    return name.encode(encoding, "replace").decode("cp1252", "replace")


def restored_text(text: str) -> str:
    """Return a text as it was before a spreadsheet mistook UTF-8 for Windows-1252: NÃºÃ±ez is Núñez."""
    try:
        return text.encode("cp1252").decode("utf-8")
    except UnicodeError:
        return text
