"""Open files, and unpack them layer by layer until text appears. An obstacle affects only the file that has it."""

import os
import stat
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from raft_lab.base.file_kinds import TAR, ZIP, packing_of
from raft_lab.tools.archives.byte_stream import ByteStream, chunks_of
from raft_lab.tools.archives.compressions import DECOMPRESSORS, decompressed
from raft_lab.tools.archives.members import Member
from raft_lab.tools.archives.obstacles import SPECIAL_FILE, Corrupt, Gap, Obstacle, Place, obstacle_for
from raft_lab.tools.archives.tar_archives import tar_members
from raft_lab.tools.replay.files import archives, formats
from raft_lab.tools.replay.files.decoding import blocks_of_text
from raft_lab.tools.replay.files.limits import (
    MAX_FILES,
    MAX_LAYERS,
    MAX_LINES,
    MAX_TEXT_BYTES,
    MAX_UNPACKED_BYTES,
    MIB,
    ONLY_LOGS,
)
from raft_lab.tools.replay.files.texts import Text
from raft_lab.tools.replay.files.zip_archives import in_memory, zip_members

STANDARD_INPUT = Path("-")


class _TooMuchText(Obstacle):
    """A log does not fit within the limits. None of it is kept, so that the other logs still fit."""

    def __init__(self, limit: str) -> None:
        super().__init__(
            f"with it, the logs have more than {limit}", "Pass only the hours that matter, or only the servers' lines."
        )


class Unpacker:
    """Collects the texts in files, within the limits.

    Attributes:
        found: the texts, and whatever gave none, in the order of the files.
    """

    def __init__(self) -> None:
        self.found: list[Text | Gap] = []
        self._line_count = 0  # of all texts
        self._text_bytes = 0
        self._member_count = 0  # of the file that is being read
        self._unpacked_bytes = 0

    def read(self, path: Path) -> None:
        """Add what a file, a pipe or the standard input contains."""
        self._member_count = self._unpacked_bytes = 0
        place = path.parts
        whole_path = (str(path),)  # as a name that is not shortened: "/dev/fd/63" says more than "63"
        try:
            if path == STANDARD_INPUT:
                place = ("standard input",)
                self._read_file(ByteStream(chunks_of(_standard_input())), place)
            elif stat.S_ISFIFO(path.stat().st_mode):
                with path.open("rb") as pipe:
                    self._read_file(ByteStream(chunks_of(pipe)), whole_path)
            elif path.is_file():
                with path.open("rb") as file:
                    self._read_file(ByteStream(chunks_of(file)), place, on_disk=file)
            else:
                self.found.append(Gap(whole_path, SPECIAL_FILE))
        except Obstacle as obstacle:
            self.found.append(obstacle.at(place))
        except OSError as error:
            self.found.append(obstacle_for(error).at(whole_path))

    def _read_file(self, stream: ByteStream, place: Place, layers: int = 0, on_disk: IO[bytes] | None = None) -> None:
        """Add the texts in a file or a member of an archive, and a gap if an obstacle comes up."""
        earlier_count = len(self.found)
        try:
            self._unpack(stream, place, layers, on_disk)
        except Obstacle as obstacle:
            if isinstance(obstacle, Corrupt):
                del self.found[earlier_count:]
            self.found.append(obstacle.at(place))

    def _unpack(self, stream: ByteStream, place: Place, layers: int, on_disk: IO[bytes] | None = None) -> None:
        if layers > MAX_LAYERS:
            raise Obstacle(f"it is packed more than {MAX_LAYERS} times", "Unpack the outer archives first.")
        beginning = stream.peek(formats.BEGINNING_BYTES)
        formats.refuse_known_binary(beginning)
        packing = packing_of(beginning)
        if packing in DECOMPRESSORS:
            self._unpack(self._limited(decompressed(stream)), place, layers + 1)
        elif packing == TAR:
            self._read_members(tar_members(stream), place, layers + 1, is_compressed=False)
        elif packing == ZIP:
            members = zip_members(on_disk or in_memory(stream))
            self._read_members(members, place, layers + 1, is_compressed=True)
        else:
            formats.refuse_other_than_log(beginning)
            if on_disk:
                self._check_room(os.fstat(on_disk.fileno()).st_size, line_count=0)
            self._read_text(stream, place)

    def _read_members(self, members: Iterator[Member], place: Place, layers: int, is_compressed: bool) -> None:
        listed = []
        clutter = set()
        for member in members:
            self._member_count += 1
            if self._member_count > MAX_FILES:
                raise archives.too_many_files()
            if path := formats.clutter_in(member.path):
                clutter.add(path)
                continue
            listed.append(member)
            if member.content is not None:
                stream = self._limited(member.content) if is_compressed else ByteStream(member.content)
                self._read_file(stream, place + member.path, layers)
        self.found += archives.gaps_without_content(listed, place)
        self.found += [Gap(place + path, formats.CLUTTER, is_harmless=True) for path in sorted(clutter)]

    def _limited(self, chunks: Iterator[bytes]) -> ByteStream:
        """Return a stream of unpacked data that ends at the limit. A small archive can unpack to terabytes."""

        def counted() -> Iterator[bytes]:
            for chunk in chunks:
                self._unpacked_bytes += len(chunk)
                if self._unpacked_bytes > MAX_UNPACKED_BYTES:
                    raise Obstacle(f"the file unpacks to more than {MAX_UNPACKED_BYTES // MIB:,} MiB", ONLY_LOGS)
                yield chunk

        return ByteStream(counted())

    def _read_text(self, stream: ByteStream, place: Place) -> None:
        text = Text(place)

        def counted() -> Iterator[bytes]:
            for chunk in stream.rest():
                self._check_room(stream.tell(), text.line_count)
                yield chunk

        try:
            for block in blocks_of_text(counted()):
                text.add(block)
            self._check_room(stream.tell(), text.line_count)
        except _TooMuchText:
            raise
        except Obstacle:
            self._keep(text)
            raise
        self._keep(text)
        if text.is_blank and not any(text.gaps()):
            raise Obstacle("it is empty" if text.size or not stream.tell() else "it contains no text")

    def _check_room(self, size_bytes: int, line_count: int) -> None:
        if self._text_bytes + size_bytes > MAX_TEXT_BYTES:
            raise _TooMuchText(f"{MAX_TEXT_BYTES // MIB:,} MiB")
        if self._line_count + line_count > MAX_LINES:
            raise _TooMuchText(f"{MAX_LINES:,} lines")

    def _keep(self, text: Text) -> None:
        if not text.is_blank:
            self.found.append(text)
            self._line_count += text.line_count
            self._text_bytes += text.size
        self.found += text.gaps()


def _standard_input() -> IO[bytes]:
    file: IO[bytes] | None = getattr(sys.stdin, "buffer", None)
    if file is None:
        raise Obstacle("it is closed")
    return file
