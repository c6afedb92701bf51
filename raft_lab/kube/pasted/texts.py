"""Get lines out of whatever a user passes: the text itself, the name of a file, an open file, or bytes."""

import os
import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from raft_lab.base.decoding import decode_text
from raft_lab.kube.pasted.objects import LONGEST_TEXT
from raft_lab.kube.records import BadRecord
from raft_lab.recordings.files.finding import logs_in
from raft_lab.recordings.files.logs import Line, Log, Unread

PASTED = "the text"  # what messages call a text that is not from a file

_LIKE_A_FILE_NAME = re.compile(r"-|[^\s\"'={]{1,200}\.(json|ya?ml|log|txt|gz|zip)", re.IGNORECASE)


def is_text(given: object) -> bool:
    """Return whether `texts_in` accepts this type of value."""
    return isinstance(given, str | bytes | os.PathLike) or hasattr(given, "read")


def texts_in(given: object) -> tuple[list[Log], list[Unread]]:
    """Return the texts that a value contains or names, and the files that gave no text.

    Raises:
        BadRecord: a file does not exist.
        ReplayError: no file can be read.
    """
    if isinstance(given, os.PathLike) or (isinstance(given, str) and _names_a_file(given)):
        if str(given) != "-" and not Path(given).exists():
            raise BadRecord(f"there is no file {str(given)!r}")
        return logs_in([given])
    content = given.read() if hasattr(given, "read") else given
    text = decode_text(content, if_invalid="replace") if isinstance(content, bytes) else str(content)
    return [Log(PASTED, PASTED, partial(_lines, text))], []


def beginning_of(log: Log) -> str:
    """Return the whole text, or else just enough of it to show that it is too long for a Kubernetes object."""
    lines = []
    length = 0
    for line in log.lines():
        lines.append(line.text.rstrip("\r\n"))
        length += len(lines[-1]) + 1
        if length > LONGEST_TEXT + 1:
            break
    return "\n".join(lines)


def _names_a_file(text: str) -> bool:
    exists = os.path.exists(text)  # noqa: PTH110  unlike Path.exists, it accepts text of any length
    return exists or _LIKE_A_FILE_NAME.fullmatch(text) is not None


def _lines(text: str) -> Iterator[Line]:
    for number, line in enumerate(text.removeprefix("\ufeff").splitlines(), start=1):
        yield Line(number, line)
