"""Keep the text of a file in memory, and note the lines that cannot be read.

All files are read before any line is interpreted, because a pipe can be read only once, and because names and copies
depend on all files. The text is kept compressed, which takes about a tenth of the memory.
"""

import codecs
import hashlib
import re
import zlib
from collections.abc import Iterator
from typing import IO, NamedTuple

from raft_lab.tools.replay.files.archives import chunks_of
from raft_lab.tools.replay.files.limits import MAX_LINE_BYTES, MIB
from raft_lab.tools.replay.files.logs import RawLine
from raft_lab.tools.replay.files.obstacles import Gap, Obstacle, Place

_LINE_END = re.compile(r"\r{1,3}\n")  # each copy in text mode on Windows adds a carriage return
_HOLE = "\0" * 8  # a run of at least eight NUL bytes means that a crash has lost data
_CONTROL = re.compile(r"[\0-\x06\x0e-\x1a\x1c-\x1f]")  # without those that programs send to terminals
_CONTROL_BYTES = bytes(byte for byte in range(32) if _CONTROL.match(chr(byte)))
_INVALID = re.compile(r"[\udc80-\udcff]")
_REPLACEMENTS = {0xDC00 + byte: f"\ufffd{byte:x}" for byte in range(0x80, 0x100)}
"""An invalid byte becomes U+FFFD and its number. Without the number, two servers could get the same name."""
_NAME_THE_ENCODING = (
    'If it is a log, save it as UTF-8, or name its encoding. After ">" in Windows PowerShell, '
    'that is --encoding utf-16, or encoding="utf-16" in Python.'
)


class _Damage(NamedTuple):
    """A way in which a line can be unreadable."""

    description: str
    advice: str


_TOO_LONG = _Damage(f"is longer than {MAX_LINE_BYTES // MIB} MiB", "If it is a list in JSON, split it: jq -c '.[]'")
_LOST = _Damage("has NUL bytes in place of text, as after a crash", "")
_BINARY = _Damage("is binary data, or in another encoding", "If you have joined files, pass them separately.")


class Text:
    """The text of one file.

    Attributes:
        place: where the file is.
        line_count: how many line ends it has.
        size: its size in UTF-8, in bytes.
        is_blank: whether it has nothing but white space.
    """

    def __init__(self, place: Place, encoding: str) -> None:
        self.place = place
        self._encoding = encoding
        self.line_count = 0
        self.size = 0
        self.is_blank = True
        self._blocks: list[bytes] = []
        self._digest = hashlib.sha256()
        self._first_damaged_line: dict[_Damage, int] = {}
        self._damaged_line_count: dict[_Damage, int] = {}

    def read(self, file: IO[bytes]) -> Iterator[None]:
        """Read a file, and pause after each block for a look at the limits. Raise an `Obstacle` if it is not text."""
        unfinished = ""  # the last line so far
        try:
            for chunk in codecs.iterdecode(chunks_of(file), self._encoding, errors="surrogateescape"):
                if self.size == 0 and not unfinished:
                    chunk = chunk.lstrip("\0")  # logrotate's copytruncate leaves these in place of the rotated text
                lines, line_end, rest = chunk.rpartition("\n")
                if line_end:
                    self._add(unfinished + lines + line_end)
                    unfinished = ""
                unfinished += rest
                if len(unfinished) > MAX_LINE_BYTES:  # only its length matters now
                    unfinished = "x" * (MAX_LINE_BYTES + 1)
                yield
        except UnicodeError:
            raise self._not_text() from None
        self._add(unfinished)
        yield

    def _not_text(self) -> Obstacle:
        is_named = codecs.lookup(self._encoding).name != "utf-8"
        advice = "The encoding applies to all logs. If theirs differ, save them all as UTF-8."
        return Obstacle(f"it is not text in {self._encoding.upper()}", advice if is_named else _NAME_THE_ENCODING)

    def _add(self, block: str) -> None:
        block = _with_unix_line_ends(block.replace("\ufeff", ""))  # joined files have several byte order marks
        if not _is_plain_text(block):
            block = self._readable_part(block)
        data = block.encode()
        self._blocks.append(zlib.compress(data, level=1))
        self._digest.update(data)
        self.line_count += block.count("\n")
        self.size += len(data)
        self.is_blank = self.is_blank and not block.strip()

    def lines(self) -> Iterator[RawLine]:
        """Yield the lines, without their ends. A lone carriage return starts a new line with the same number."""
        number = 1
        for block in self._blocks:
            *whole_lines, unfinished = zlib.decompress(block).decode().split("\n")
            for line in whole_lines:
                for part in line.split("\r"):
                    yield RawLine(number, part)
                number += 1
            for part in filter(None, unfinished.split("\r")):
                yield RawLine(number, part)

    def digest(self) -> bytes:
        """Return a value that only equal texts have in common."""
        return self._digest.digest()

    def gaps(self) -> Iterator[Gap]:
        """Yield one gap for each kind of unreadable line."""
        for damage, number in self._first_damaged_line.items():
            reason = f"line {number:,} {damage.description}"
            if (count := self._damaged_line_count[damage]) > 1:
                reason += f" ({count:,} lines in all)"
            yield Gap(self.place, reason, damage.advice)

    def _readable_part(self, block: str) -> str:
        """Return a block without its unreadable parts."""
        lines = block.split("\n")
        if self.is_blank and 2 * sum(len(line) for line in lines if _is_binary(line)) > len(block):
            raise self._not_text()
        first_number = self.line_count + 1
        return "\n".join(self._readable_line(line, number) for number, line in enumerate(lines, first_number))

    def _readable_line(self, line: str, number: int) -> str:
        if len(line) > MAX_LINE_BYTES:
            self._note(_TOO_LONG, number)
            return ""
        if _HOLE in line:
            self._note(_LOST, number)
            line = line.rpartition(_HOLE)[2]  # the text before the hole is cut off, perhaps within a number
        if _is_binary(line):
            self._note(_BINARY, number)
            return ""
        # Programs in C sometimes write the NUL byte at the end of a string.
        return line.strip("\0").replace("\0", " ").translate(_REPLACEMENTS)

    def _note(self, damage: _Damage, number: int) -> None:
        self._first_damaged_line.setdefault(damage, number)
        self._damaged_line_count[damage] = self._damaged_line_count.get(damage, 0) + 1


def _with_unix_line_ends(block: str) -> str:
    """Replace the line ends of Windows and of old Macs. A few carriage returns, as from progress bars, remain."""
    if "\r" not in block:
        return block
    block = _LINE_END.sub("\n", block)
    has_other_line_ends = "\n" in block.rstrip("\n")
    return block if has_other_line_ends else block.replace("\r", "\n")


def _is_plain_text(block: str) -> bool:
    """Return whether a block can be kept as it is. This is ten times quicker than a regular expression."""
    try:
        data = block.encode()
    except UnicodeEncodeError:
        return False
    return len(block) <= MAX_LINE_BYTES and len(data.translate(None, delete=_CONTROL_BYTES)) == len(data)


def _is_binary(line: str) -> bool:
    """Return whether a line is full of control characters. Text that only has some invalid bytes has none."""
    sample = line.replace(_HOLE, "").strip("\0")[:1000]
    controls = len(_CONTROL.findall(sample))
    return controls > 0 and 4 * (controls + len(_INVALID.findall(sample))) > len(sample)
