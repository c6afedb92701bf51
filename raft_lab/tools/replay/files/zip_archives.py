"""List the files in a zip archive of logs, and salvage those of a damaged one."""

import io
import struct
import zipfile
import zlib
from collections.abc import Iterator
from typing import IO, Any

from raft_lab.tools.archives.byte_stream import CHUNK_BYTES, ByteStream, chunks_of
from raft_lab.tools.archives.compressions import one_compressed_part
from raft_lab.tools.archives.members import Member, WithSmallReads, parts_of, symbolic_link
from raft_lab.tools.archives.obstacles import Corrupt, ListingTooLong, Obstacle
from raft_lab.tools.archives.zip_archives import IS_ENCRYPTED, ZipEntry, zip_entries
from raft_lab.tools.replay.files.archives import too_many_files
from raft_lab.tools.replay.files.limits import MAX_FILES, MAX_ZIP_IN_MEMORY_BYTES, MIB

_MAX_LINK_BYTES = 4096
_HEADER_MARK = b"PK\3\4"
_HEADER = struct.Struct("<6xHH4xI8xHH")  # flags, method, checksum, and the sizes of the name and of further fields


def in_memory(stream: ByteStream) -> IO[bytes]:
    """Return a zip archive from a pipe, or from another archive, as a file in which `zipfile` can jump around."""
    file = io.BytesIO()
    for chunk in stream.rest():
        file.write(chunk)
        if file.tell() > MAX_ZIP_IN_MEMORY_BYTES:
            raise Obstacle(
                f"it is a zip archive of more than {MAX_ZIP_IN_MEMORY_BYTES // MIB} MiB",
                "Save it as a file of its own, and pass that file.",
            )
    return file


def zip_members(file: IO[bytes]) -> Iterator[Member]:
    """Yield the members of a zip archive.

    Raises:
        Obstacle: the list of its files is missing, damaged or too long.
    """
    careful_file: Any = WithSmallReads(file)
    try:
        entries = zip_entries(careful_file)
    except ListingTooLong:
        raise too_many_files() from None
    except Corrupt:
        file.seek(0)
        yield from _salvaged_members(ByteStream(chunks_of(file)))
        raise Obstacle("it is cut short or damaged", "Copy it again.") from None
    if len(entries) > MAX_FILES:
        raise too_many_files()
    for entry in entries:
        if entry.is_dir():
            yield Member(parts_of(entry.name))
        elif entry.is_symlink():
            target = ByteStream(_zip_content(entry)).read(_MAX_LINK_BYTES)
            yield symbolic_link(entry.name, target.decode(errors="replace"))
        else:
            yield Member(parts_of(entry.name), _zip_content(entry))


def _zip_content(entry: ZipEntry) -> Iterator[bytes]:
    if entry.is_encrypted():
        raise Obstacle("it is encrypted", "Unpack the archive with its password first.")
    if entry.header.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
        # zipfile knows two more methods, but does not limit the memory that they use.
        raise Obstacle("the zip archive uses an unusual compression for it", "Unpack the archive first.")
    yield from entry.chunks()


def _salvaged_members(stream: ByteStream) -> Iterator[Member]:
    """Yield the compressed files of an archive that lacks its final list. A header precedes each of them, too."""
    while _skip_to_header(stream):
        flags, method, checksum, name_size, extra_size = _HEADER.unpack(stream.read(_HEADER.size))
        name = stream.read(name_size).decode(errors="replace")
        stream.read(extra_size)
        if method == zipfile.ZIP_DEFLATED and not flags & IS_ENCRYPTED and not name.endswith("/"):
            yield Member(parts_of(name), _salvaged_content(stream, checksum))


def _skip_to_header(stream: ByteStream) -> bool:
    """Go to the next whole header, and return whether there is one."""
    while len(ahead := stream.peek(CHUNK_BYTES)) >= _HEADER.size:
        position = ahead.find(_HEADER_MARK)
        if position == 0:
            return True
        stream.read(position if position > 0 else len(ahead) - len(_HEADER_MARK))
    return False


def _salvaged_content(stream: ByteStream, checksum_in_header: int) -> Iterator[bytes]:
    checksum = 0
    for chunk in one_compressed_part(stream, zlib.decompressobj(-zlib.MAX_WBITS)):
        checksum = zlib.crc32(chunk, checksum)
        yield chunk
    # A program that writes an archive to a pipe puts the checksum after the data, with or without a mark before it.
    if checksum != checksum_in_header and checksum.to_bytes(4, "little") not in stream.peek(8):
        raise Corrupt
