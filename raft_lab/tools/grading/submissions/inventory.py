"""List everything in a download, including what is never read, in order to recognize it and to copy it."""

import hashlib
import shutil
import stat
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.submissions.archives import CHECKPOINTS
from raft_lab.tools.grading.submissions.downloads import MAX_FILES, MAX_UNPACKED_BYTES, Zipped, entries
from raft_lab.tools.grading.submissions.listing import Parts, is_single_file
from raft_lab.tools.grading.submissions.notebooks import MAX_FILE_BYTES


class Item(NamedTuple):
    """A file, link or folder in a download.

    Attributes:
        parts: its path within the download. For a folder that is not hidden, the last name is ''.
        content: where it can be read. Only ordinary files that are not hidden have any.
        is_link: whether it is a symbolic link that is not followed, or a pipe or the like.
    """

    parts: Parts
    content: Path | Zipped | None = None
    is_link: bool = False


def inventory(root: Path) -> Iterator[Item]:
    """Yield what is in a folder or zip file, or the file itself if it is neither."""
    if root.is_dir():
        yield from _in_folder(root, ())
    elif is_single_file(root):
        yield Item((root.name,), root)
    else:
        for parts, entry in entries(root, with_links=True):
            if entry.is_dir():
                yield Item((*parts, ""))
            elif entry.is_symlink() or any(map(_is_hidden, parts)):
                yield Item(parts, is_link=entry.is_symlink())
            else:
                yield Item(parts, entry)


def _in_folder(folder: Path, parents: Parts) -> Iterator[Item]:
    """Yield what is in a folder. As in `listing.py`, links are followed only at the top."""
    try:
        paths = sorted(folder.iterdir())
    except PermissionError:
        if not parents:
            raise
        yield Item(parents, folder)  # like a file that cannot be read, so it is never copied as an empty folder
        return
    for path in paths:
        parts = (*parents, path.name.encode(errors="backslashreplace").decode())
        if _is_hidden(path.name):
            yield Item(parts)
        elif (parents and path.is_symlink()) or not (path.is_dir() or path.is_file()):
            yield Item(parts, is_link=True)
        elif path.is_dir():
            yield Item((*parts, ""))
            yield from _in_folder(path, parts)
        else:
            yield Item(parts, path)


def _is_hidden(name: str) -> bool:
    return name.startswith(".") and name != CHECKPOINTS


def fingerprint(root: Path) -> str:
    """Return a hash of the names, sizes and checksums of a download's files.

    A platform packs the same files differently each time. Their checksums stay equal, and a zip file lists them, so
    nothing has to be unpacked.
    """
    items = list(inventory(root))
    in_use = {item.parts[:depth] for item in items if item.parts[-1] for depth in range(len(item.parts))}
    files_and_empty_folders = [item for item in items if item.parts[-1] or item.parts[:-1] not in in_use]
    listed = sorted((item.parts, _size_and_checksum(item.content)) for item in files_and_empty_folders)
    return hashlib.sha256(ascii(listed).encode()).hexdigest()


def _size_and_checksum(content: Path | Zipped | None) -> tuple[int, ...]:
    """Return nothing for a file that is not read, for example because it is too large."""
    if isinstance(content, Zipped) and content.size <= MAX_FILE_BYTES:
        return content.size, content.header.CRC
    with suppress(OSError):
        if isinstance(content, Path) and content.stat().st_size <= MAX_FILE_BYTES:
            data = content.read_bytes()
            return len(data), zlib.crc32(data)
    return ()


def pack(folder: Path, target: Path, follow_links: bool) -> None:
    """Copy a folder into a zip file. Of links and hidden files, only the names are kept.

    Unlike a folder, a zip file survives Git and other systems with all of its names, line endings and empty folders.

    Args:
        folder: the download.
        target: the new zip file.
        follow_links: whether the links directly in the folder are the instructor's, and not a student's.

    Raises:
        OSError: a file cannot be read or written.
    """
    top = (target.stem,)  # `entries` removes this folder again
    if follow_links:
        items = [item._replace(parts=top + item.parts) for item in _in_folder(folder, ())]
    else:
        items = list(_in_folder(folder, top))
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for item in items:
            header = zipfile.ZipInfo("/".join(item.parts))
            if isinstance(item.content, Path):
                with item.content.open("rb") as source, archive.open(header.filename, "w", force_zip64=True) as copy:
                    shutil.copyfileobj(source, copy)
            elif item.parts[-1]:
                header.external_attr = ((stat.S_IFLNK if item.is_link else stat.S_IFREG) | 0o600) << 16
                archive.writestr(header, b"")
            else:
                archive.mkdir(header.filename)


def refuse_too_large(folder: Path) -> None:
    """Raise a `RaftLabError` if a folder has more than the zip file of a class may have."""
    total_bytes = 0
    for count, item in enumerate(_in_folder(folder, ()), start=1):
        if isinstance(item.content, Path):
            total_bytes += item.content.stat().st_size
        if count > MAX_FILES or total_bytes > MAX_UNPACKED_BYTES:
            raise RaftLabError(
                f"{folder} contains more than {MAX_FILES:,} files or {MAX_UNPACKED_BYTES >> 30} GiB. "
                "Divide the students among several folders, and grade each of them."
            )
