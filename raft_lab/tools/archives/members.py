"""What tar and zip archives have in common."""

import posixpath
from collections.abc import Iterator
from typing import IO, Any, NamedTuple

from raft_lab.tools.archives.byte_stream import ByteStream
from raft_lab.tools.archives.obstacles import ListingTooLong, Place

_MAX_LISTING_BYTES = 4 * 2**20  # enough for a zip's list of 10,000 files, or for any header in a tar


class Member(NamedTuple):
    """An entry of an archive.

    Attributes:
        path: its path within the archive.
        content: the bytes of a file. Read them before you ask for the next member. None for a folder or a link.
        target: the path that a link points to. None for a file or a folder.
        is_ordinary: False for a device or a pipe, and for a sparse file, whose content comes without its holes.
    """

    path: Place
    content: Iterator[bytes] | None = None
    target: Place | None = None
    is_ordinary: bool = True


def parts_of(name: str) -> Place:
    """Split a path. Some zip programs on Windows write backslashes."""
    return tuple(part for part in posixpath.normpath(name.replace("\\", "/")).split("/") if part not in ("", "."))


def symbolic_link(name: str, target: str) -> Member:
    """Return a link whose target is relative to its folder."""
    return Member(parts_of(name), target=parts_of(posixpath.join(posixpath.dirname(name), target)))


class WithSmallReads:
    """A file for `tarfile` and `zipfile`, which would otherwise load a header or a list of files of any size."""

    def __init__(self, file: ByteStream | IO[bytes]) -> None:
        self._file = file

    def read(self, size: int = _MAX_LISTING_BYTES) -> bytes:
        if size > _MAX_LISTING_BYTES:
            raise ListingTooLong
        return self._file.read(size)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._file, name)
