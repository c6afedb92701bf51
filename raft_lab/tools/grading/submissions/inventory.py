"""List everything in a download, including what is never read, in order to recognize it and to copy it."""

import hashlib
import shutil
import stat
import zipfile
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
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


def newest_date_in(root: Path) -> datetime | None:
    """Return the newest date of a file in a zip file. Those without a date have 1980, the format's first year."""
    dates = [item.content.header.date_time for item in inventory(root) if isinstance(item.content, Zipped)]
    with suppress(ValueError):  # there is no date, or an impossible one
        return datetime(*max(date for date in dates if date[0] > 1980))
    return None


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
    """Return a hash of the names and contents of a download's files. A platform packs them differently each time."""
    listed = [(item.parts, _digest(item.content)) for item in _files_and_empty_folders(root)]
    return hashlib.sha256(ascii(listed).encode()).hexdigest()


def have_same_files(first: Path, second: Path) -> bool:
    """Return whether two downloads have the same fingerprint. This unpacks nothing after the first difference."""
    ours, theirs = _files_and_empty_folders(first), _files_and_empty_folders(second)
    if [item.parts for item in ours] != [item.parts for item in theirs]:
        return False
    return all(_digest(one.content) == _digest(other.content) for one, other in zip(ours, theirs, strict=True))


def cache_key(root: Path) -> str:
    """Return a hash that changes whenever a download does. Every command needs it, so a zip file is not unpacked."""
    if root.is_dir():
        return fingerprint(root)
    with root.open("rb") as file:
        content = hashlib.file_digest(file, "sha256").hexdigest()
    return hashlib.sha256(ascii((root.name, content)).encode()).hexdigest()


def _files_and_empty_folders(root: Path) -> list[Item]:
    items = sorted(inventory(root), key=lambda item: item.parts)
    in_use = {item.parts[:depth] for item in items if item.parts[-1] for depth in range(len(item.parts))}
    return [item for item in items if item.parts[-1] or item.parts[:-1] not in in_use]


def _digest(content: Path | Zipped | None) -> str:
    """Return a hash of a file, or '' if it is never read, for example because it is too large."""
    if content is None:
        return ""
    with suppress(OSError):
        size = content.size if isinstance(content, Zipped) else content.stat().st_size
        if size <= MAX_FILE_BYTES:
            return hashlib.sha256(content.read_bytes()).hexdigest()
    return ""


def pack(folder: Path, target: Path, follow_links: bool) -> None:
    """Copy a folder into a zip file. Of links and hidden files, only the names are kept.

    Unlike a folder, a zip file survives Git and other systems with its names, dates, line endings and empty folders.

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
                header.date_time = zipfile.ZipInfo.from_file(item.content, strict_timestamps=False).date_time
                header.compress_type, header.compress_level = archive.compression, archive.compresslevel
                with item.content.open("rb") as source, archive.open(header, "w", force_zip64=True) as copy:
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
