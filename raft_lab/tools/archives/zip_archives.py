"""List the entries of a zip archive, and read them in any order."""

import stat
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from raft_lab.tools.archives.byte_stream import CHUNK_BYTES
from raft_lab.tools.archives.obstacles import Corrupt, Obstacle

# Flags of an entry
IS_ENCRYPTED = 0x1
_NAME_IS_UTF_8 = 0x800


@dataclass(frozen=True)
class ZipEntry:
    """A file, folder or link in a zip archive.

    Attributes:
        archive: the open archive. It closes when its last entry is no longer used.
        header: what the archive says about this entry.
    """

    archive: zipfile.ZipFile
    header: zipfile.ZipInfo

    @property
    def name(self) -> str:
        """The path within the archive. Some programs write UTF-8 without saying so, and some write backslashes."""
        name = self.header.filename
        if not self.header.flag_bits & _NAME_IS_UTF_8:
            with suppress(UnicodeError):
                name = name.encode("cp437").decode("utf-8")
        return name.replace("\\", "/")

    @property
    def size(self) -> int:
        """The number of bytes after unpacking. `chunks` never yields more than these."""
        return self.header.file_size

    def is_dir(self) -> bool:
        """Return whether this is a folder."""
        return self.name.endswith("/")

    def is_symlink(self) -> bool:
        """Return whether this is a symbolic link. Its content is then the path that it points to."""
        unix_mode = self.header.external_attr >> 16
        return stat.S_ISLNK(unix_mode)

    def is_encrypted(self) -> bool:
        """Return whether the content needs a password."""
        return bool(self.header.flag_bits & IS_ENCRYPTED)

    def chunks(self) -> Iterator[bytes]:
        """Yield the content. Raise `Corrupt` if it cannot be unpacked."""
        chunk_bytes = min(CHUNK_BYTES, self.size + 1)  # if the size is a lie, do not unpack much more
        with _reporting_damage(), self.archive.open(self.header) as file:
            while chunk := file.read(chunk_bytes):
                yield chunk


def zip_entries(file: Path | IO[bytes]) -> list[ZipEntry]:
    """Return the entries of a zip archive. Raise `Corrupt` if their list is missing or damaged."""
    with _reporting_damage():
        archive = zipfile.ZipFile(file)
    return [ZipEntry(archive, header) for header in archive.infolist()]


@contextmanager
def _reporting_damage() -> Iterator[None]:
    try:
        yield
    except (Obstacle, MemoryError):
        raise
    except Exception as error:  # zipfile raises a dozen kinds, depending on the damage
        raise Corrupt from error
