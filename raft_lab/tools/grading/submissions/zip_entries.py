"""List the entries of a zip archive, and read them in any order."""

import stat
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from raft_lab.base.files import Unreadable

_NAME_IS_UTF_8 = 0x800  # a flag of an entry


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
        """The path within the archive. macOS writes UTF-8 without saying so, and PowerShell writes backslashes."""
        name = self.header.filename
        if not self.header.flag_bits & _NAME_IS_UTF_8:
            with suppress(UnicodeError):
                name = name.encode("cp437").decode("utf-8")
        return name.replace("\\", "/")

    @property
    def size(self) -> int:
        """The number of bytes after unpacking. `read_bytes` never returns more than these."""
        return self.header.file_size

    def is_dir(self) -> bool:
        """Return whether this is a folder."""
        return self.name.endswith("/")

    def is_symlink(self) -> bool:
        """Return whether this is a symbolic link."""
        unix_mode = self.header.external_attr >> 16
        return stat.S_ISLNK(unix_mode)

    def read_bytes(self) -> bytes:
        """Return the content."""
        with self.archive.open(self.header) as file:
            return file.read(self.size + 1)  # if the size is a lie, do not unpack much more


@contextmanager
def unpacking() -> Iterator[None]:
    """Turn any error into an `Unreadable`. `zipfile` and `tarfile` raise a dozen kinds, depending on the damage."""
    try:
        yield
    except MemoryError:  # zipfile does not limit the memory for bzip2 and LZMA
        raise Unreadable("the archive cannot be unpacked: it needs too much memory") from None
    except Exception as error:
        raise Unreadable(f"the archive cannot be unpacked: {error}"[:200]) from None
