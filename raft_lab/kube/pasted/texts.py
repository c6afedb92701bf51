"""Tell the name of a file from a text, and get the lines out of a text, an open file, or bytes."""

import os
import re
from typing import TypeGuard

from raft_lab.kube.records import BadRecord

_LIKE_A_FILE_NAME = re.compile(r"-|[^\s\"'={]{1,200}\.(json|ya?ml|log|txt|gz|zip)", re.IGNORECASE)


def is_text(given: object) -> bool:
    """Return whether a value is of a type that can contain a text or name a file."""
    return isinstance(given, str | bytes | os.PathLike) or hasattr(given, "read")


def names_a_file(given: object) -> TypeGuard[str | os.PathLike[str]]:
    """Return whether a value is a path, or a string that is meant as one."""
    if not isinstance(given, str):
        return isinstance(given, os.PathLike)
    exists = os.path.exists(given)  # noqa: PTH110  unlike Path.exists, it accepts text of any length
    return exists or _LIKE_A_FILE_NAME.fullmatch(given) is not None


def lines_in(given: object, encoding: str = "utf-8") -> list[str]:
    """Return the lines of a text, of an open file, or of bytes."""
    content = given.read() if hasattr(given, "read") else given
    text = content.decode(encoding, errors="replace") if isinstance(content, bytes) else str(content)
    if 4 * text.count("\0") > len(text):
        raise BadRecord('this is not text in UTF-8. Decode it first, as in data.decode("utf-16"), or save it as UTF-8')
    return text.removeprefix("\ufeff").splitlines()
