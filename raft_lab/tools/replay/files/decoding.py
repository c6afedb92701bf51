"""Turn a log into lines while it is read. It may have gigabytes, and holes that a crash has left.

Its encoding can even change, as after `>>` in Windows PowerShell. All other files are read whole and have one
encoding; use `base/decoding.py` for them.
"""

import codecs
import re
from collections.abc import Iterator
from itertools import chain

from raft_lab.tools.archives.obstacles import Obstacle
from raft_lab.tools.replay.files.limits import MAX_LINE_BYTES

HOLE = "\0" * 8
"""A run of NUL bytes is at least this long in the text, if it stands for data that a crash has lost."""
LONG_LINE = "\uffff"
"""This stands in for a line that is too long. Unicode reserves the character for such uses."""

_MAX_LINE_END_BYTES = 4  # \r\n in UTF-16
_SHORTENED_HOLE = bytes(2 * len(HOLE))  # some of it may turn out to belong to a character in UTF-16
_LONG_HOLE = re.compile(_SHORTENED_HOLE + rb"\0+")

_ASCII = r"[\t\n\r\x1b -~]"
_ANY_MARK = r"\xef\xbb\xbf|\xff\xfe|\xfe\xff"


def _run_of_utf_16(mark: str, unit: str, other_order: str) -> str:
    """Return the pattern for text in UTF-16. `unit` and `other_order` show where a character has its NUL byte.

    In a log, nearly every other byte is NUL. A run begins with a byte order mark or with four characters of ASCII, and
    ends where NUL bytes stop appearing in their usual places.
    """
    line_end = unit.format(r"\n")
    beginning = rf"{mark}|(?!\n)(?=(?:{unit.format(_ASCII)}){{4}})"
    next_line_in_utf_8 = rf"(?:(?<={line_end})|(?<={mark}))(?:[^\0]{{32}}|{_ASCII}*\n)"
    end = rf"\0\0|{_ANY_MARK}|{_ASCII}{{16}}|(?:{other_order.format(_ASCII)}){{3}}|{next_line_in_utf_8}"
    latin_character = unit.format(r"[^\0]")
    return rf"(?:{beginning})(?>{latin_character}|(?!{end})..)*+"


_LITTLE_ENDIAN = _run_of_utf_16(r"\xff\xfe", unit=r"{}\0", other_order=r"\0{}")
_BIG_ENDIAN = _run_of_utf_16(r"\xfe\xff", unit=r"\0{}", other_order=r"{}\0")
_UTF_16 = re.compile(f"(?P<little>{_LITTLE_ENDIAN})|(?P<big>{_BIG_ENDIAN})".encode(), re.DOTALL)


def blocks_of_text(chunks: Iterator[bytes]) -> Iterator[str]:
    """Yield the text in blocks of whole lines. Bytes that are not UTF-8 become surrogates, as in names of files.

    If `chunks` raises an `Obstacle`, an unfinished line is left out: its last number may lack digits.
    """
    waiting = bytearray()
    try:
        for chunk in chunks:
            waiting += _with_short_holes(chunk)
            if len(waiting) > MAX_LINE_BYTES:
                waiting = _without_long_line(waiting, chunks)
            elif b"\n" not in chunk and b"\r" not in chunk:
                continue
            if end := _end_of_last_line(waiting):
                text, waiting = _decode_up_to(end, waiting)
                yield text
    except Obstacle:
        text, _ = _decode_up_to(len(waiting), waiting)
        yield text[: text.rfind("\n") + 1]
        raise
    text, _ = _decode_up_to(len(waiting), waiting)
    yield text


def _without_long_line(data: bytearray, next_chunks: Iterator[bytes]) -> bytearray:
    """Replace the first line of `data` if it is too long. Its remainder in the next chunks is skipped."""
    if _end_of_last_line(data[:MAX_LINE_BYTES]):
        return data
    replacement = bytearray(LONG_LINE.encode())
    for chunk in chain([bytes(data[MAX_LINE_BYTES - _MAX_LINE_END_BYTES :])], next_chunks):
        if (line_end := chunk.find(b"\n")) >= 0:
            return replacement + chunk[line_end:]
    return replacement


def _with_short_holes(data: bytes) -> bytes:
    """Shorten long runs of NUL bytes. They can have gigabytes if a file was emptied while a server wrote to it."""
    if b"\0" not in data:
        return data
    if data == bytes(len(data)):
        return data[: len(_SHORTENED_HOLE)]
    return _LONG_HOLE.sub(_SHORTENED_HOLE, data)


def _end_of_last_line(data: bytearray) -> int:
    """Return the position after the last line end, or 0. A line end in the very last bytes may be incomplete."""
    for line_end in (b"\n\0", b"\n", b"\r"):  # in UTF-16, the byte \n alone can be half of another character
        position = data.rfind(line_end, 0, -_MAX_LINE_END_BYTES)
        is_half_of_pair = line_end == b"\r" and b"\n" in data[position:]
        if position >= 0 and not is_half_of_pair:
            return position + 1
    return 0


def _decode_up_to(end: int, data: bytearray) -> tuple[str, bytearray]:
    """Return the text before `end`, and the remaining bytes. If they go on in UTF-16, they get a byte order mark."""
    may_have_utf_16 = b"\0" in data or data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    runs = list(_UTF_16.finditer(data, 0, end)) if may_have_utf_16 else []
    pieces = []
    position = 0
    for run in runs:
        pieces.append(data[position : run.start()].decode(errors="surrogateescape"))
        pieces.append(run[0].decode("utf-16-le" if run["little"] else "utf-16-be", errors="replace"))
        position = run.end()
    pieces.append(data[position:end].decode(errors="surrogateescape"))

    rest = data[end:]
    if runs and runs[-1]["little"] and position == end - 1 and rest.startswith(b"\0"):
        rest[:1] = codecs.BOM_UTF16_LE  # the NUL byte was the second half of the line end
    elif runs and runs[-1]["big"] and position == end:
        rest[:0] = codecs.BOM_UTF16_BE
    return "".join(pieces).replace("\ufeff", ""), rest
