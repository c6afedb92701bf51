"""Open files, and unpack them layer by layer until text appears. A file that meets an obstacle gives no line at all."""

import io
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from raft_lab.base.file_kinds import BZIP2, GZIP, TAR, XZ, ZIP, packing_of
from raft_lab.tools.replay.files import formats, limits
from raft_lab.tools.replay.files.archives import Member, chunks_of, decompressed, tar_members, zip_members
from raft_lab.tools.replay.files.limits import MIB, ONLY_LOGS
from raft_lab.tools.replay.files.obstacles import SPECIAL_FILE, Gap, Obstacle, Place, obstacle_for
from raft_lab.tools.replay.files.texts import Text

STANDARD_INPUT = Path("-")

_FEWER_LINES = "Pass only the hours that matter, or only the servers' lines."


class Unpacker:
    """Collects the texts in files, within the limits.

    Attributes:
        found: the texts, and whatever gave none, in the order of the files.
    """

    def __init__(self, encoding: str) -> None:
        self.found: list[Text | Gap] = []
        self._encoding = encoding
        self._line_count = 0  # of all texts
        self._text_bytes = 0
        self._member_count = 0  # of the file that is being read
        self._unpacked_bytes = 0

    def read(self, path: Path) -> None:
        """Add what a file, a pipe or the standard input contains."""
        self._member_count = self._unpacked_bytes = 0
        whole_path = (str(path),)  # as a name that is not shortened: "/dev/fd/63" says more than "63"
        try:
            if path == STANDARD_INPUT:
                self._add(chunks_of(getattr(sys.stdin, "buffer", io.BytesIO())), ("standard input",))
            elif path.exists() and not (path.is_file() or path.is_fifo()):
                self.found.append(Gap(whole_path, SPECIAL_FILE))
            else:
                with path.open("rb") as file:
                    if path.is_fifo():
                        self._add(chunks_of(file), whole_path)
                    else:
                        self._add(file, path.parts)
        except OSError as error:
            self.found.append(obstacle_for(error).at(whole_path))

    def _add(self, source: io.BufferedReader | Iterator[bytes], place: Place, layers: int = 0) -> None:
        """Add the texts in a file or in chunks of data, or else one gap."""
        earlier = len(self.found), self._line_count, self._text_bytes
        try:
            if isinstance(source, io.BufferedReader):
                self._unpack(source, place, layers)
            else:
                self._unpack_copy(source, place, layers)
        except Obstacle as obstacle:
            count, self._line_count, self._text_bytes = earlier
            self.found[count:] = [obstacle.at(place)]

    def _unpack_copy(self, chunks: Iterator[bytes], place: Place, layers: int) -> None:
        """Read all chunks first. Only the checksum at their end shows whether they can be trusted."""
        with tempfile.SpooledTemporaryFile(limits.MAX_IN_MEMORY_BYTES) as copy:
            for chunk in _unless_damaged(chunks):
                self._unpacked_bytes += len(chunk)
                if self._unpacked_bytes > limits.MAX_UNPACKED_BYTES:
                    raise Obstacle(f"the file unpacks to more than {limits.MAX_UNPACKED_BYTES // MIB:,} MiB", ONLY_LOGS)
                copy.write(chunk)
            copy.seek(0)
            self._unpack(copy, place, layers)

    def _unpack(self, file: IO[bytes], place: Place, layers: int) -> None:
        if layers > limits.MAX_LAYERS:
            raise Obstacle(f"it is packed more than {limits.MAX_LAYERS} times", "Unpack the outer archives first.")
        beginning = file.read(formats.BEGINNING_BYTES)
        file.seek(0)
        formats.refuse_known_binary(beginning)
        packing = packing_of(beginning)
        if packing in (GZIP, BZIP2, XZ):
            self._unpack_copy(decompressed(file, packing), place, layers + 1)
        elif packing in (TAR, ZIP):
            self._read_members(tar_members(file) if packing == TAR else zip_members(file), place, layers + 1)
        else:
            formats.refuse_other_than_log(beginning)
            self._read_text(file, place)

    def _read_members(self, members: Iterator[Member], place: Place, layers: int) -> None:
        listed = []
        for member in _unless_damaged(members):
            self._member_count += 1
            if self._member_count > limits.MAX_FILES:
                raise Obstacle(f"it contains more than {limits.MAX_FILES:,} files", ONLY_LOGS)
            if clutter := formats.clutter_in(member.path):
                self.found.append(Gap(place + clutter, formats.CLUTTER, is_harmless=True))
                continue
            listed.append(member)
            if member.content is not None:
                self._add(member.content, place + member.path, layers)
        if not listed:
            raise Obstacle("it is an empty archive")
        self.found += _without_content(listed, place)

    def _read_text(self, file: IO[bytes], place: Place) -> None:
        self._check_room(file.seek(0, io.SEEK_END), line_count=0)
        file.seek(0)
        text = Text(place, self._encoding)
        for _ in text.read(file):
            self._check_room(text.size, text.line_count)
        if not text.is_blank:
            self.found.append(text)
            self._line_count += text.line_count
            self._text_bytes += text.size
        elif not any(text.gaps()):
            raise Obstacle("it is empty" if text.size or not file.tell() else "it contains no text")
        self.found += text.gaps()

    def _check_room(self, size_bytes: int, line_count: int) -> None:
        if self._text_bytes + size_bytes > limits.MAX_TEXT_BYTES:
            raise Obstacle(f"with it, the logs have more than {limits.MAX_TEXT_BYTES // MIB:,} MiB", _FEWER_LINES)
        if self._line_count + line_count > limits.MAX_LINES:
            raise Obstacle(f"with it, the logs have more than {limits.MAX_LINES:,} lines", _FEWER_LINES)


def _unless_damaged[Item](items: Iterator[Item]) -> Iterator[Item]:
    """Yield what a library unpacks, and turn its errors into obstacles."""
    try:
        yield from items
    except (Obstacle, MemoryError):
        raise
    except ImportError:
        raise Obstacle("this Python cannot unpack it", "Unpack it first.") from None
    except Exception as error:  # each library raises many kinds, depending on the damage
        raise Obstacle("it is cut short or damaged", "Copy it again, or unpack it yourself.") from error


def _without_content(members: list[Member], archive: Place) -> Iterator[Gap]:
    """Yield the empty folders in an archive, and the links that lead out of it."""
    parents = {member.path[:depth] for member in members for depth in range(len(member.path))}
    paths = parents | {member.path for member in members}
    for member in members:
        if member.target is not None:
            if member.target not in paths:
                advice = "Pack the file itself, for example with tar -h."
                yield Gap(archive + member.path, "it is a link to a file outside of the archive", advice)
        elif member.content is None and member.path not in parents:
            yield Gap(archive + member.path, formats.EMPTY_FOLDER)
