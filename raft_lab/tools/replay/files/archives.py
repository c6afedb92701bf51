"""Open compressed files and archives with Python's libraries. Each function raises an error for damaged data."""

import gzip
import posixpath
import stat
import tarfile
import zipfile
from collections.abc import Iterator
from functools import partial
from typing import IO, NamedTuple

from raft_lab.base.file_kinds import BZIP2, GZIP
from raft_lab.tools.replay.files.limits import MIB
from raft_lab.tools.replay.files.obstacles import Obstacle, Place

_END_OF_ZIP_BYTES = 22


class Member(NamedTuple):
    """An entry of an archive. A file has `content`, a link has a `target`, and a folder has neither."""

    path: Place
    content: Iterator[bytes] | None = None
    target: Place | None = None


def chunks_of(file: IO[bytes] | gzip.GzipFile) -> Iterator[bytes]:
    """Yield the rest of a file."""
    return iter(partial(file.read, MIB), b"")


def decompressed(file: IO[bytes], packing: str) -> Iterator[bytes]:
    """Yield the content of a compressed file. `bz2.open` and `lzma.open` would silently stop at a damaged part."""
    if packing == GZIP:
        yield from chunks_of(gzip.GzipFile(fileobj=file, mode="rb"))
        return
    import bz2  # a Python that was compiled without these two must still read other files
    import lzma

    data = b""
    while data := data or file.read(MIB):
        part = bz2.BZ2Decompressor() if packing == BZIP2 else lzma.LZMADecompressor()
        while not part.eof:
            if part.needs_input and not (data := data or file.read(MIB)):
                raise EOFError
            yield part.decompress(data, MIB)
            data = b""
        data = part.unused_data


def tar_members(file: IO[bytes]) -> Iterator[Member]:
    """Yield the files, folders and links of a tar archive."""
    with tarfile.open(fileobj=file, mode="r:", errors="replace") as archive:
        for entry in archive:
            if entry.issym():
                yield _symbolic_link(entry.name, entry.linkname)
            elif entry.islnk():
                yield Member(_parts_of(entry.name), target=_parts_of(entry.linkname))
            elif entry.isdir():
                yield Member(_parts_of(entry.name))
            elif content := archive.extractfile(entry):
                yield Member(_parts_of(entry.name), chunks_of(content))
        file.seek(archive.offset)
    # tarfile takes a damaged or missing header for the end. At the true end, there are only NUL bytes.
    if file.read(tarfile.BLOCKSIZE) != bytes(tarfile.BLOCKSIZE) or any(part.strip(b"\0") for part in chunks_of(file)):
        raise tarfile.ReadError


def zip_members(file: IO[bytes]) -> Iterator[Member]:
    """Yield the files, folders and links of a zip archive."""
    with zipfile.ZipFile(file) as archive:
        file.seek(-_END_OF_ZIP_BYTES, 2)
        end = file.read()
        stated_count = int.from_bytes(end[10:12], "little") if end.startswith(b"PK\5\6") else 0
        if len(archive.infolist()) < stated_count < 0xFFFF:  # zipfile overlooks the entries after a damaged one
            raise zipfile.BadZipFile
        for entry in archive.infolist():
            if entry.filename.endswith(("/", "\\")):
                yield Member(_parts_of(entry.filename))
            elif stat.S_ISLNK(entry.external_attr >> 16):
                yield _symbolic_link(entry.filename, next(_content(archive, entry), b"").decode(errors="replace"))
            else:
                yield Member(_parts_of(entry.filename), _content(archive, entry))


def _content(archive: zipfile.ZipFile, entry: zipfile.ZipInfo) -> Iterator[bytes]:
    if entry.flag_bits & 1:
        raise Obstacle("it is encrypted", "Unpack the archive with its password first.")
    if entry.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
        # zipfile knows two more methods, but does not limit the memory that they use.
        raise Obstacle("the zip archive uses an unusual compression for it", "Unpack the archive first.")
    with archive.open(entry) as content:
        yield from chunks_of(content)


def _parts_of(name: str) -> Place:
    """Split a path. Some zip programs on Windows write backslashes."""
    return tuple(part for part in posixpath.normpath(name.replace("\\", "/")).split("/") if part not in ("", "."))


def _symbolic_link(name: str, target: str) -> Member:
    return Member(_parts_of(name), target=_parts_of(posixpath.join(posixpath.dirname(name), target)))
