"""Read the files in zip and tar archives. They stay in memory: nothing is written anywhere, and no link is followed."""

import bz2
import gzip
import io
import lzma
import stat
import tarfile
import zipfile
from collections.abc import Iterator
from pathlib import PureWindowsPath
from typing import Any

from raft_lab.base.files import Unreadable

MOST_FILES = 2_000  # the most files in an archive
LARGEST = 64 * 2**20  # the most bytes in all of them together
_COMPRESSED: dict[bytes, Any] = {b"\x1f\x8b\x08": gzip, b"BZh": bz2, b"\xfd7z": lzma}


def unpacked(name: str, data: bytes) -> Iterator[tuple[str, bytes]]:
    """Yield the path and content of each file in an archive, without hidden ones. Yield other files as they are.

    Raise an `Unreadable` if the archive is damaged, too large, or needs a password.
    """
    try:
        if kind := _COMPRESSED.get(data[:3]):
            data = kind.open(io.BytesIO(data)).read(LARGEST + 1)
        read = _zipped if data[:4] in (b"PK\3\4", b"PK\5\6") else _tarred if data[257:262] == b"ustar" else None
        if read is None:
            yield name, data
            return
        # Count the marks of files first, since reading a long list of them takes long.
        if len(data) > LARGEST or max(data.count(b"PK\1\2"), data.count(b"ustar")) > MOST_FILES:
            raise ValueError(f"more than {MOST_FILES:,} files or {LARGEST >> 20} MiB")
        for inner, content in read(io.BytesIO(data)):
            path = PureWindowsPath(inner)  # which reads both kinds of slashes
            parts = [part for part in path.parts if part not in ("..", path.anchor)]
            if not any(part.startswith((".", "__MACOSX")) for part in parts):
                yield "/".join((name, *parts)), content
    except Exception as error:  # zipfile and tarfile raise a dozen kinds, depending on the damage
        raise Unreadable(f"the archive cannot be unpacked: {error}"[:200]) from None


def _zipped(file: io.BytesIO) -> Iterator[tuple[str, bytes]]:
    with zipfile.ZipFile(file) as archive:
        if sum(one.file_size for one in archive.infolist()) > LARGEST:
            raise ValueError(f"more than {LARGEST >> 20} MiB")
        for one in archive.infolist():
            if not one.is_dir() and not stat.S_ISLNK(one.external_attr >> 16):
                yield one.filename, archive.open(one).read(one.file_size)  # with a limit: the size may be wrong


def _tarred(file: io.BytesIO) -> Iterator[tuple[str, bytes]]:
    with tarfile.open(fileobj=file, mode="r:") as archive:
        for one in archive:
            if one.isreg() and not one.issparse() and (content := archive.extractfile(one)):
                yield one.name, content.read()
