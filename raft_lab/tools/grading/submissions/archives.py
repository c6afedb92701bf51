"""Read a student's own archive into memory, within its limits, and leave out the files that are no homework."""

import io
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import PureWindowsPath
from typing import NamedTuple

from raft_lab.base.file_kinds import TAR, ZIP, packing_of
from raft_lab.base.files import Unreadable
from raft_lab.tools.archives.byte_stream import ByteStream, chunks_of
from raft_lab.tools.archives.compressions import DECOMPRESSORS, decompressed
from raft_lab.tools.archives.members import Member
from raft_lab.tools.archives.obstacles import Obstacle, TrailingData
from raft_lab.tools.archives.tar_archives import tar_members
from raft_lab.tools.archives.zip_archives import zip_entries

MAX_FILES = 2_000  # the most files in an archive
MAX_UNPACKED_BYTES = 64 * 2**20  # of all of them together
CHECKPOINTS = ".ipynb_checkpoints"  # the folder in which Jupyter keeps a copy of each notebook
ARCHIVE = re.compile(r"\.(zip|tar|tgz|tar\.\w+)$", re.IGNORECASE)

# What the notebooks keep for a student; see `course/progress/saving.py`. A student's program may be in my_raft, too.
_PROGRESS = re.compile(r"(?:^|/)my_raft/(?:README\.md|lesson_\d\d_\w+\.py|(?:ticks|__pycache__)(?:/.*)?)$")

# Each file in an archive has one of these marks in its header
_ZIP_ENTRY = b"PK\1\2"
_TAR_ENTRY = b"ustar"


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
        if packing_of(data) in DECOMPRESSORS:
            data = _decompressed(data)
        if packing_of(data) == ZIP:
            files = _files_in_zip(data)
        elif packing_of(data) == TAR:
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
    except Obstacle as obstacle:
        raise Unreadable(f"the archive cannot be unpacked: {obstacle.detail}"[:200]) from None
    except MemoryError:  # zipfile does not limit the memory for bzip2 and LZMA. The other students still get grades.
        raise Unreadable("the archive cannot be unpacked: it needs too much memory") from None


def names_in(name: str, data: bytes) -> Iterator[tuple[str, bool]]:
    """Yield the path of each file in an archive that `unpacked` has accepted, and whether it is an ordinary one.

    Unlike `unpacked`, this includes links and hidden files.
    """
    with suppress(Obstacle):
        if packing_of(data) in DECOMPRESSORS:
            data = _decompressed(data)
        if packing_of(data) == ZIP:
            for entry in zip_entries(io.BytesIO(data)):
                if not entry.is_dir():
                    yield "/".join((name, *_safe_parts(entry.name))), not entry.is_symlink()
        elif packing_of(data) == TAR:
            for member in _listed_in_tar(data):
                is_ordinary = member.is_ordinary and member.target is None
                if member.content is not None or not is_ordinary:
                    yield "/".join((name, *_safe_parts("/".join(member.path)))), is_ordinary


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
    if len(data) > MAX_UNPACKED_BYTES or file_count > MAX_FILES:
        raise _too_large()


def _too_large() -> Obstacle:
    return Obstacle(f"more than {MAX_FILES:,} files or {MAX_UNPACKED_BYTES >> 20} MiB")


def _decompressed(data: bytes) -> bytes:
    content = io.BytesIO()
    with suppress(TrailingData):  # the homework before it is complete
        for chunk in decompressed(ByteStream(chunks_of(io.BytesIO(data)))):
            content.write(chunk)
            if content.tell() > MAX_UNPACKED_BYTES:
                raise _too_large()
    return content.getvalue()


def _files_in_zip(data: bytes) -> Iterator[NamedBytes]:
    _refuse_too_large(data)
    entries = zip_entries(io.BytesIO(data))
    if sum(entry.size for entry in entries) > MAX_UNPACKED_BYTES:
        raise Obstacle(f"more than {MAX_UNPACKED_BYTES >> 20} MiB")
    for entry in entries:
        if not entry.is_dir() and not entry.is_symlink():
            yield NamedBytes(entry.name, b"".join(entry.chunks()))


def _files_in_tar(data: bytes) -> Iterator[NamedBytes]:
    _refuse_too_large(data)
    for count, member in enumerate(_listed_in_tar(data), start=1):
        if count > MAX_FILES:
            raise _too_large()
        if member.content is not None and member.is_ordinary:
            yield NamedBytes("/".join(member.path), b"".join(member.content))


def _listed_in_tar(data: bytes) -> Iterator[Member]:
    """Yield the members of a tar archive. Whole files still count if the archive does not end properly after them."""
    members = tar_members(ByteStream(chunks_of(io.BytesIO(data))))
    yield next(members)
    with suppress(Obstacle):
        yield from members
