"""Read the files in zip and tar archives. They stay in memory: nothing is written anywhere, and no link is followed."""

import bz2
import gzip
import io
import lzma
import re
import stat
import tarfile
import zipfile
from collections.abc import Iterator, Sequence
from pathlib import PureWindowsPath
from typing import Any, NamedTuple

from raft_lab.base.files import Unreadable

MOST_FILES = 2_000  # the most files in an archive
LARGEST_BYTES = 64 * 2**20  # of all of them together
CHECKPOINTS = ".ipynb_checkpoints"  # the folder in which Jupyter keeps a copy of each notebook

# What the notebooks keep for a student; see `course/progress/saving.py`. A student's program may be in my_raft, too.
_PROGRESS = re.compile(r"(?:^|/)my_raft/(?:README\.md|lesson_\d\d_\w+\.py|(?:ticks|__pycache__)(?:/.*)?)$")

# The marks by which the formats are recognized
_COMPRESSIONS: dict[bytes, Any] = {b"\x1f\x8b\x08": gzip, b"BZh": bz2, b"\xfd7z": lzma}
_ZIP_STARTS = (b"PK\3\4", b"PK\5\6")  # the second is that of an empty zip file
_ZIP_ENTRY = b"PK\1\2"
_TAR_ENTRY = b"ustar"
_TAR_ENTRY_OFFSET = 257


class NamedBytes(NamedTuple):
    """A file in memory: its path, and its content."""

    name: str
    data: bytes


def unpacked(name: str, data: bytes, with_checkpoints: bool = False) -> Iterator[NamedBytes]:
    """Yield each file in an archive, without hidden ones. Its path begins with `name`. Yield other files as they are.

    Args:
        name: the name of the file.
        data: its content.
        with_checkpoints: whether to include the hidden copies that Jupyter makes of notebooks.

    Raises:
        Unreadable: the archive is damaged, too large, or needs a password.
    """
    try:
        if compression := _COMPRESSIONS.get(data[:3]):
            data = compression.open(io.BytesIO(data)).read(LARGEST_BYTES + 1)
        if data.startswith(_ZIP_STARTS):
            files = _files_in_zip(data)
        elif data.startswith(_TAR_ENTRY, _TAR_ENTRY_OFFSET):
            files = _files_in_tar(data)
        else:
            yield NamedBytes(name, data)
            return
        for file in files:
            parts = _safe_parts(file.name)
            names = [part for part in parts if not (with_checkpoints and part == CHECKPOINTS)]
            is_hidden = any(part.startswith((".", "__MACOSX")) for part in names)
            if not (is_hidden or is_progress(parts)):
                yield NamedBytes("/".join((name, *parts)), file.data)
    except Exception as error:  # zipfile and tarfile raise a dozen kinds, depending on the damage
        raise Unreadable(f"the archive cannot be unpacked: {error}"[:200]) from None


def is_progress(parts: Sequence[str]) -> bool:
    """Return whether a path leads to a file that the notebooks keep in `my_raft`. Such a file is no homework."""
    return _PROGRESS.search("/".join(parts)) is not None


def _safe_parts(name: str) -> list[str]:
    """Return the parts of a path, without those that would lead out of the archive."""
    path = PureWindowsPath(name)  # which reads both kinds of slashes
    return [part for part in path.parts if part not in ("..", path.anchor)]


def _refuse_too_large(data: bytes) -> None:
    """Check an archive's size and its number of files without opening it, since reading a long list takes long.

    The header of each file contains the same few bytes, so counting these estimates the number of files.
    """
    file_count = max(data.count(_ZIP_ENTRY), data.count(_TAR_ENTRY))
    if len(data) > LARGEST_BYTES or file_count > MOST_FILES:
        raise ValueError(f"more than {MOST_FILES:,} files or {LARGEST_BYTES >> 20} MiB")


def _files_in_zip(data: bytes) -> Iterator[NamedBytes]:
    _refuse_too_large(data)
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        if sum(entry.file_size for entry in archive.infolist()) > LARGEST_BYTES:
            raise ValueError(f"more than {LARGEST_BYTES >> 20} MiB")
        for entry in archive.infolist():
            if not entry.is_dir() and not is_link(entry):
                content = archive.open(entry).read(entry.file_size)  # with a limit, because the size may be a lie
                yield NamedBytes(entry.filename, content)


def is_link(entry: zipfile.ZipInfo) -> bool:
    """Return whether an entry of a zip file is a symbolic link."""
    unix_mode = entry.external_attr >> 16
    return stat.S_ISLNK(unix_mode)


def _files_in_tar(data: bytes) -> Iterator[NamedBytes]:
    _refuse_too_large(data)
    with tarfile.open(fileobj=io.BytesIO(data), mode="r:") as archive:
        for entry in archive:
            is_ordinary_file = entry.isreg() and not entry.issparse()  # a sparse file can be huge once it is unpacked
            if is_ordinary_file and (content := archive.extractfile(entry)):
                yield NamedBytes(entry.name, content.read())
