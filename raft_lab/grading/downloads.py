"""Read the zip file of a whole class, as a learning platform delivers it, as if it were a folder.

Nothing is unpacked to the disk, so no name in the zip file can reach another file. A student's own archive is a
different matter: it has smaller limits, and its faults cost only that student's points. See `archives.py`.
"""

import zipfile
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.grading.archives import is_link

MOST_FILES = 100_000  # the most files and folders in the zip file of a class
LARGEST_BYTES = 8 * 2**30  # of all of them together, after unpacking

# Flags of the zip format
_ENCRYPTED = 0x1
_NAMES_IN_UTF_8 = 0x800


@dataclass(frozen=True)
class Zipped:
    """A file or folder in the zip file of a class.

    Attributes:
        archive: the open zip file. It closes when its last entry is no longer used.
        entry: the entry in it.
    """

    archive: zipfile.ZipFile
    entry: zipfile.ZipInfo

    @property
    def size(self) -> int:
        """The number of bytes after unpacking. No more than these are ever read."""
        return self.entry.file_size

    def is_dir(self) -> bool:
        """Return whether this is a folder."""
        return self.entry.filename.endswith(("/", "\\"))

    def read_bytes(self) -> bytes:
        """Return the content.

        Raises:
            RaftLabError: the zip file is damaged. That is not the student's fault, so it must not become a grade.
        """
        try:
            with self.archive.open(self.entry) as file:
                return file.read(self.size)
        except Exception as error:  # zipfile raises a dozen kinds, depending on the damage
            raise _unreadable(self.archive.filename, error) from None


def entries(path: Path) -> list[tuple[tuple[str, ...], Zipped]]:
    """Return the files and folders in a zip file, without links, each with the parts of its path.

    "Compress" in a file manager puts everything into a folder with the name of the zip file. The paths begin below it.

    Raises:
        RaftLabError: the zip file is damaged, too large, or needs a password.
    """
    archive = _opened(path)
    files = [(_parts(entry), Zipped(archive, entry)) for entry in archive.infolist() if not is_link(entry)]
    files = [(parts, file) for parts, file in files if parts and parts[0] != "__MACOSX"]
    is_all_in_one_folder = all(parts[0] == path.stem for parts, _ in files)
    if is_all_in_one_folder:
        return [(parts[1:], file) for parts, file in files if len(parts) > 1]  # without that folder's own entry
    return files


def _opened(path: Path) -> zipfile.ZipFile:
    """Open a zip file. Raise a `RaftLabError` if it is damaged, too large, or needs a password."""
    try:
        archive = zipfile.ZipFile(path)
    except (zipfile.BadZipFile, ValueError, NotImplementedError) as error:
        raise _unreadable(path, error) from None
    listed = archive.infolist()
    if len(listed) > MOST_FILES or sum(entry.file_size for entry in listed) > LARGEST_BYTES:
        raise RaftLabError(
            f"{path} contains more than {MOST_FILES:,} files or {LARGEST_BYTES >> 30} GiB. "
            "Unpack it, and grade the folder"
        )
    if any(entry.flag_bits & _ENCRYPTED for entry in listed):
        raise RaftLabError(f"{path} needs a password. Unpack it, and grade the folder")
    return archive


def _parts(entry: zipfile.ZipInfo) -> tuple[str, ...]:
    """Return the parts of an entry's path. Some programs write UTF-8 without saying so, and some write backslashes."""
    name = entry.filename
    if not entry.flag_bits & _NAMES_IN_UTF_8:
        with suppress(UnicodeError):
            name = name.encode("cp437").decode("utf-8")
    return tuple(part for part in name.replace("\\", "/").split("/") if part not in ("", ".", ".."))


def _unreadable(path: object, error: Exception) -> RaftLabError:
    return RaftLabError(
        f"{path} cannot be read ({str(error)[:200]}). Download it again, or unpack it and grade the folder"
    )
