"""Read a student's own archive into memory, within its limits, and leave out the files that are no homework."""

import gzip
import io
import re
import tarfile
import zipfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from pathlib import PureWindowsPath
from typing import NamedTuple

from raft_lab.base.file_kinds import BZIP2, GZIP, TAR, XZ, ZIP, packing_of
from raft_lab.base.files import Unreadable
from raft_lab.tools.grading.submissions.zip_entries import ZipEntry, unpacking

MAX_FILES = 2_000  # the most files in an archive
MAX_UNPACKED_BYTES = 64 * 2**20  # of all of them together
CHECKPOINTS = ".ipynb_checkpoints"  # the folder in which Jupyter keeps a copy of each notebook
ARCHIVE = re.compile(r"\.(zip|tar|tgz|tar\.\w+)$", re.IGNORECASE)

# What the notebooks keep for a student; see `course/progress/saving.py`. A student's program may be in my_raft, too.
_PROGRESS = re.compile(
    r"(?:^|/)my_raft/(?:README\.md|picture\.svg|(?:test_)?my_raft\.py|lesson_\d\d_\w+\.py|(?:ticks|earlier|__pycache__)(?:/.*)?)$"
)

# Each file in an archive has one of these marks in its header
_ZIP_ENTRY = b"PK\1\2"
_TAR_ENTRY = b"ustar"

_Member = tuple[list[str], Callable[[], bytes] | None]
"""The parts of a path in an archive, and a function that reads the file. A link or a device has none."""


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
    with unpacking():
        data = _decompressed(data)
        if packing_of(data) not in (ZIP, TAR):
            yield NamedBytes(name, data)
        for parts, read in _members(data):
            names = [part for part in parts if not (with_checkpoints and part == CHECKPOINTS)]
            is_hidden = any(part.startswith((".", "__MACOSX")) for part in names)
            if read and not (is_hidden or is_progress(parts)):
                yield NamedBytes("/".join((name, *parts)), read())


def names_in(name: str, data: bytes) -> Iterator[tuple[str, bool]]:
    """Yield the path of each file in an archive that `unpacked` has accepted, and whether it is an ordinary one.

    Unlike `unpacked`, this includes links and hidden files.
    """
    with suppress(Unreadable), unpacking():
        for parts, read in _members(_decompressed(data)):
            yield "/".join((name, *parts)), read is not None


def is_progress(parts: Sequence[str]) -> bool:
    """Return whether a path leads to a file that the notebooks keep in `my_raft`. Such a file is no homework."""
    return _PROGRESS.search("/".join(parts)) is not None


def _safe_parts(name: str) -> list[str]:
    """Return the parts of a path, without those that would lead out of the archive."""
    path = PureWindowsPath(name)  # which reads both kinds of slashes
    return [part for part in path.parts if part not in ("..", path.anchor)]


def _decompressed(data: bytes) -> bytes:
    """Undo a compression, if there is one. Some Pythons lack `bz2` or `lzma`, and must still read other files."""
    packing, packed = packing_of(data), io.BytesIO(data)
    if packing == GZIP:
        data = gzip.GzipFile(fileobj=packed).read(MAX_UNPACKED_BYTES + 1)
    elif packing == BZIP2:
        import bz2

        data = bz2.BZ2File(packed).read(MAX_UNPACKED_BYTES + 1)
    elif packing == XZ:
        import lzma

        data = lzma.LZMAFile(packed).read(MAX_UNPACKED_BYTES + 1)  # noqa: SIM115  in memory
    else:
        return data
    _refuse_too_large(size=len(data))
    return data


def _members(data: bytes) -> Iterator[_Member]:
    """Yield all entries of a zip or tar archive, except for folders. Other data has none."""
    if members_of := {ZIP: _members_of_zip, TAR: _members_of_tar}.get(packing_of(data)):
        # Reading a long list of files takes long, so first estimate their number.
        _refuse_too_large(len(data), file_count=max(data.count(_ZIP_ENTRY), data.count(_TAR_ENTRY)))
        yield from members_of(data)


def _members_of_zip(data: bytes) -> Iterator[_Member]:
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        entries = [ZipEntry(archive, header) for header in archive.infolist()]
        _refuse_too_large(size=sum(entry.size for entry in entries))
        for entry in entries:
            if not entry.is_dir():
                yield _safe_parts(entry.name), None if entry.is_symlink() else entry.read_bytes


def _members_of_tar(data: bytes) -> Iterator[_Member]:
    with tarfile.open(fileobj=io.BytesIO(data), mode="r:", encoding="utf-8") as archive:
        for count, member in enumerate(archive, start=1):
            _refuse_too_large(file_count=count)
            is_ordinary = member.isreg() and not member.issparse()  # a sparse file can have any size
            file = archive.extractfile(member) if is_ordinary else None
            if not member.isdir():
                yield _safe_parts(member.name), file.read if file else None


def _refuse_too_large(size: int = 0, file_count: int = 0) -> None:
    if size > MAX_UNPACKED_BYTES or file_count > MAX_FILES:
        raise Unreadable(f"more than {MAX_FILES:,} files or {MAX_UNPACKED_BYTES >> 20} MiB")
