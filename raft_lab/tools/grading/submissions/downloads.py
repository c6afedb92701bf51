"""Read the zip file of a whole class, as a learning platform delivers it, as if it were a folder.

Nothing is unpacked to the disk, so no name in the zip file can reach another file. A student's own archive is a
different matter: it has smaller limits, and its faults cost only that student's points. See `archives.py`.
"""

from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.archives.obstacles import Obstacle
from raft_lab.tools.archives.zip_archives import ZipEntry, zip_entries

MAX_FILES = 100_000  # the most files and folders in the zip file of a class
MAX_UNPACKED_BYTES = 8 * 2**30  # of all of them together, after unpacking


class Zipped(ZipEntry):
    """A file or folder in the zip file of a class, which can be read like a `Path`."""

    def read_bytes(self) -> bytes:
        """Return the content.

        Raises:
            RaftLabError: the zip file is damaged. That is not the student's fault, so it must not become a grade.
        """
        try:
            return b"".join(self.chunks())
        except Obstacle as error:
            raise _unreadable(self.archive.filename, error) from None


def entries(path: Path, with_links: bool = False) -> list[tuple[tuple[str, ...], Zipped]]:
    """Return the files and folders in a zip file, each with the parts of its path. Links are listed on request.

    "Compress" in a file manager puts everything into a folder with the name of the zip file. The paths begin below it.

    Raises:
        RaftLabError: the zip file is damaged, too large, or needs a password.
    """
    listed = [entry for entry in _listed(path) if with_links or not entry.is_symlink()]
    files = [(_parts(entry), Zipped(entry.archive, entry.header)) for entry in listed]
    files = [(parts, file) for parts, file in files if parts and parts[0] != "__MACOSX"]
    is_all_in_one_folder = all(parts[0] == path.stem for parts, _ in files)
    if is_all_in_one_folder:
        return [(parts[1:], file) for parts, file in files if len(parts) > 1]  # without that folder's own entry
    return files


def _listed(path: Path) -> list[ZipEntry]:
    """Return all entries of a zip file. Raise a `RaftLabError` if it is damaged, too large, or needs a password."""
    try:
        listed = zip_entries(path)
    except Obstacle as error:
        raise _unreadable(path, error) from None
    if len(listed) > MAX_FILES or sum(entry.size for entry in listed) > MAX_UNPACKED_BYTES:
        raise RaftLabError(
            f"{path} contains more than {MAX_FILES:,} files or {MAX_UNPACKED_BYTES >> 30} GiB. "
            "Unpack it, and grade the folder"
        )
    if any(entry.is_encrypted() for entry in listed):
        raise RaftLabError(f"{path} needs a password. Unpack it, and grade the folder")
    return listed


def _parts(entry: ZipEntry) -> tuple[str, ...]:
    """Return the parts of an entry's path. A `..` is left out, so that it cannot lead to another student's folder."""
    return tuple(part for part in entry.name.split("/") if part not in ("", ".", ".."))


def _unreadable(path: object, error: Obstacle) -> RaftLabError:
    return RaftLabError(
        f"{path} cannot be read ({error.detail[:200]}). Download it again, or unpack it and grade the folder"
    )
