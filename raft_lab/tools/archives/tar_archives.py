"""List the files in a tar archive, while reading it once from beginning to end."""

import tarfile
from collections.abc import Iterator
from typing import Any

from raft_lab.tools.archives.byte_stream import ByteStream
from raft_lab.tools.archives.members import Member, WithSmallReads, parts_of, symbolic_link
from raft_lab.tools.archives.obstacles import SPECIAL_FILE, CutShort, Obstacle


def tar_members(stream: ByteStream) -> Iterator[Member]:
    """Yield the members of a tar archive, or of several that were joined.

    Raises:
        Obstacle: the archive is cut short or damaged.
    """
    while True:
        entry = _next_tar_entry(stream)
        end = stream.tell() + _stored_size(entry)
        if entry.isreg():
            yield Member(parts_of(entry.name), stream.up_to(end), is_ordinary=not entry.issparse())
        else:
            yield _tar_member_without_content(entry)
        for _ in stream.up_to(end):
            pass  # the caller has not read all of the file
        padding = stream.skip_padding()
        if not stream.peek(1):
            has_end_mark = padding >= tarfile.BLOCKSIZE
            if not has_end_mark:
                raise CutShort
            return


def _next_tar_entry(stream: ByteStream) -> tarfile.TarInfo:
    """Read one header. A `TarFile` that is asked for the next one would take a damaged header for the end."""
    has_whole_header = len(stream.peek(tarfile.BLOCKSIZE)) == tarfile.BLOCKSIZE
    file: Any = WithSmallReads(stream)
    try:
        entry = tarfile.TarFile(fileobj=file, errors="replace").next()
    except Exception:  # tarfile raises many kinds, depending on the damage
        entry = None
    if entry is not None:
        return entry
    for _ in stream.rest():
        pass  # if the archive is compressed, only the checksum at its end shows whether the earlier files are intact
    raise Obstacle("it is damaged", "Copy it again.") if has_whole_header else CutShort()


def _stored_size(entry: tarfile.TarInfo) -> int:
    """Return how many bytes follow a header. The holes of a sparse file are not stored."""
    pieces: Any = entry.sparse
    if pieces is not None:
        return sum(size for _, size in pieces)
    return entry.size if entry.isreg() or entry.type not in tarfile.SUPPORTED_TYPES else 0


def _tar_member_without_content(entry: tarfile.TarInfo) -> Member:
    if entry.isdir():
        return Member(parts_of(entry.name))
    if entry.issym():
        return symbolic_link(entry.name, entry.linkname)
    if entry.islnk():
        return Member(parts_of(entry.name), target=parts_of(entry.linkname))
    return Member(parts_of(entry.name), _refused(Obstacle(SPECIAL_FILE, is_harmless=True)), is_ordinary=False)


def _refused(obstacle: Obstacle) -> Iterator[bytes]:
    """Stand in for the content of a file that cannot be read."""
    yield b""
    raise obstacle
