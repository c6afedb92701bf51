"""Decide whether a data folder may have lost writes that clients have heard about.

If SQLite's WAL is cut or damaged, SQLite silently drops everything from there on, and the rest has a correct checksum.
So while we run, a third file counts the finished writes, and a mark in the database says that this file must exist.
The count is changed after each write, and before any client hears about it. So after a crash at any moment, it equals
the database's own number, or is one behind. A proper stop removes the mark, moves everything into the main file, and
deletes the count last.
"""

import os
import struct
import sys
from enum import IntEnum
from pathlib import Path

_COUNT_BYTES = 8
_WAL_HEADER = struct.Struct(">8xI4x8s8x")  # the size of a page, and the salt that all current frames have
_FRAME_HEADER = struct.Struct(">II8s8x")  # the number of its page, nonzero if it ends a transaction, and the salt
_SMALLEST_WAL_BYTES = _WAL_HEADER.size + _FRAME_HEADER.size + 4096  # it has one page of SQLite's default size


class Mark(IntEnum):
    """What SQLite's `user_version` says about the other files."""

    NONE = 0
    NEEDS_WAL = 1  # raft_lab 2.0 and 2.1 put this into the main file, and took it back in the WAL
    NEEDS_COUNT = 2


class LostWrites:
    """Keeps the count, and compares it with the database. Make it after locking the database, before any change.

    Attributes:
        wal: SQLite's second file.
        count_file: the file with the count.
    """

    def __init__(self, database: Path, mark: int) -> None:
        self.wal = Path(f"{database}-wal")
        self.count_file = Path(f"{database}-count")
        self._mark = mark
        self._wal_bytes = self.wal.stat().st_size if self.wal.exists() else 0

    def note_count(self, writes: int) -> None:
        """Overwrite the count in place, and return when it is on the disk."""
        is_new = not self.count_file.exists()
        self.count_file.touch(0o600)
        with self.count_file.open("r+b", buffering=0) as file:
            file.write(writes.to_bytes(_COUNT_BYTES))
            file.truncate()
            os.fsync(file.fileno())
        if is_new and sys.platform != "win32":
            folder = os.open(self.count_file.parent, os.O_RDONLY)
            try:
                os.fsync(folder)
            finally:
                os.close(folder)

    def doubt(self, writes: int, *, is_counted: bool) -> str:
        """Return why writes may be lost, or ''.

        Args:
            writes: how many the database has.
            is_counted: whether its version of the format has a count.
        """
        content = self.count_file.read_bytes() if self.count_file.exists() else b""
        count = int.from_bytes(content) if len(content) == _COUNT_BYTES else None
        lacks_wal = self._wal_bytes < _SMALLEST_WAL_BYTES
        if count is not None and count > writes:
            return f"its latest changes are lost, because {self.wal.name} is missing or damaged"
        if self._mark == Mark.NEEDS_WAL and lacks_wal:
            return f"its latest changes are lost, because {self.wal.name} is missing or empty"

        if self._mark == Mark.NEEDS_COUNT:
            is_sure = bool(count) and count in (writes, writes - 1)
        elif lacks_wal or not is_counted:
            is_sure = True
        else:  # raft_lab 2.1 did not wait for the disk, so its count may be far behind after a power failure
            is_sure = bool(count) or (count == 0 and writes <= 1) or self._was_killed_while_stopping()
        if is_sure:
            return ""
        files = f"{self.wal.name} is missing, and " if lacks_wal else ""
        return f"its latest changes may be lost, because {files}{self.count_file.name} is missing or damaged"

    def _was_killed_while_stopping(self) -> bool:
        """Return whether the WAL ends as raft_lab 2.1 left it just before it deleted the count.

        Its last transaction then only removes the mark, which is on page 1. See https://sqlite.org/fileformat.html.
        """
        content = self.wal.read_bytes()
        page_bytes, salt = _WAL_HEADER.unpack_from(content)
        frame_bytes = _FRAME_HEADER.size + page_bytes
        starts = range(_WAL_HEADER.size, len(content) - frame_bytes + 1, frame_bytes)
        headers = (_FRAME_HEADER.unpack_from(content, start) for start in starts)
        match [(page, bool(ends)) for page, ends, own_salt in headers if own_salt == salt]:
            case [*_, (_, True), (1, True)]:
                return self._mark == Mark.NONE
        return False
