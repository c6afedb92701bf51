"""Read the zip file of a whole class, as a learning platform delivers it, as if it were a folder.

Nothing is unpacked to the disk, so no name in the zip file can reach another file. A student's own archive is a
different matter: it has smaller limits, and its faults cost only that student's points. See `archives.py`.
"""

import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.tools.grading.submissions.zip_entries import ZipEntry, unpacking

MAX_FILES = 100_000  # the most files and folders in the zip file of a class
MAX_UNPACKED_BYTES = 8 * 2**30  # of all of them together, after unpacking

_IS_ENCRYPTED = 0x1  # a flag of an entry


class Zipped(ZipEntry):
    """A file or folder in the zip file of a class, which can be read like a `Path`."""

    def read_bytes(self) -> bytes:
        """Return the content.

        Raises:
            RaftLabError: the zip file is damaged. That is not the student's fault, so it must not become a grade.
        """
        with _reading(self.archive.filename):
            return super().read_bytes()


def entries(path: Path, with_links: bool = False) -> list[tuple[tuple[str, ...], Zipped]]:
    """Return the files and folders in a zip file, each with the parts of its path. Links are listed on request.

    "Compress" in a file manager puts everything into a folder with the name of the zip file. The paths begin below it.

    Raises:
        RaftLabError: the zip file is damaged, too large, or needs a password.
    """
    files = [(_parts(entry), entry) for entry in _listed(path) if with_links or not entry.is_symlink()]
    files = [(parts, file) for parts, file in files if parts and parts[0] != "__MACOSX"]
    is_all_in_one_folder = all(parts[0] == path.stem for parts, _ in files)
    if is_all_in_one_folder:
        return [(parts[1:], file) for parts, file in files if len(parts) > 1]  # without that folder's own entry
    return files


def _listed(path: Path) -> list[Zipped]:
    """Return all entries of a zip file. Raise a `RaftLabError` if it is damaged, too large, or needs a password."""
    with _reading(path):
        archive = zipfile.ZipFile(path)
    listed = [Zipped(archive, header) for header in archive.infolist()]
    if len(listed) > MAX_FILES or sum(entry.size for entry in listed) > MAX_UNPACKED_BYTES:
        raise RaftLabError(
            f"{path} contains more than {MAX_FILES:,} files or {MAX_UNPACKED_BYTES >> 30} GiB. "
            "Unpack it, and grade the folder"
        )
    if any(entry.header.flag_bits & _IS_ENCRYPTED for entry in listed):
        raise RaftLabError(f"{path} needs a password. Unpack it, and grade the folder")
    return listed


def _parts(entry: ZipEntry) -> tuple[str, ...]:
    """Return the parts of an entry's path. A `..` is left out, so that it cannot lead to another student's folder."""
    return tuple(part for part in entry.name.split("/") if part not in ("", ".", ".."))


@contextmanager
def _reading(path: object) -> Iterator[None]:
    try:
        with unpacking():
            yield
    except Unreadable as why:
        raise RaftLabError(
            f"{path} cannot be read ({why}). Download it again, or unpack it and grade the folder"
        ) from None
