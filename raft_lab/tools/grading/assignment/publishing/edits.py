"""Refuse to replace a table or an export in which the instructor has written something that would be lost.

A spreadsheet may sort a table, change its delimiter and its numbers, or save an older copy again. None of that is an
edit. So we remember a hash of each cell that we have ever written, with its column, and look for other cells.
"""

import csv
import hashlib
import io
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.classroom.tables import is_utf_8, number, read_rows, unescaped
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat

FORMAT = JsonFormat("raft_lab own cells", version=1)

_FILE = "cells.json"


class OwnCells:
    """What grading has written into an assignment's tables and exports. `saved` is the folder that remembers it."""

    def __init__(self, transaction: Transaction, saved: Path) -> None:
        self._transaction = transaction
        self._file = saved / _FILE
        self._hashes: dict[str, set[str]] = {}
        with suppress(OSError, *DAMAGE):
            hashes = FORMAT.fields_in(self._file.read_bytes())["hashes"]
            self._hashes = {name: set(text.split()) for name, text in hashes.items()}

    def replace_table(self, file: Path, text: str, only: Collection[str] = ()) -> None:
        """Note a table's new text. Check all its present columns, or `only` those that no other code reads.

        Raises:
            RaftLabError: the file has a cell that we did not write.
        """
        rows = list(csv.reader(io.StringIO(text.removeprefix("\ufeff"))))
        is_remembered = file.name in self._hashes
        known = self._hashes.setdefault(file.name, set())
        known.update(_hash_of(column, cell) for column, cell in _cells_in(rows))
        self._transaction.watch(file)
        if not (file.is_file() and (rows or is_remembered)) or (only and not is_utf_8(file.read_bytes())):
            return
        for column, cell in _cells_in(_rows_in(file, rows[0] if rows else only)):
            could_be_older = not is_remembered and column in rows[0]
            if (column in only or not only) and not could_be_older and _hash_of(column, cell) not in known:
                entry = repr(printable(cell[:40]))
                raise RaftLabError(f"Grading replaces {file}, so your entry {entry} would be lost. Rename the file.")

    def replace_exports(self, folder: Path, texts: dict[str, str]) -> None:
        """Note the new texts of the files in a folder, by their paths in it.

        Raises:
            RaftLabError: we have exported there before, and one of these files has been edited.
        """
        key = f"{folder.resolve().name}/"
        is_remembered = key in self._hashes
        known = self._hashes.setdefault(key, set())
        known.update(_hash_of("", text) for text in texts.values())
        for file in filter(Path.is_file, (folder / name for name in texts)):
            present = file.read_text(encoding="utf-8-sig", errors="replace")
            if not is_remembered:
                known.add(_hash_of("", present))
            elif present.strip() and _hash_of("", present) not in known:
                raise RaftLabError(f"Grading replaces {file}, so your changes would be lost. Export to a new folder.")

    def save(self) -> None:
        """Stage what the next command must know."""
        hashes = {name: " ".join(sorted(known)) for name, known in sorted(self._hashes.items())}
        self._transaction.write(self._file, FORMAT.text({"hashes": hashes}))


def _rows_in(file: Path, columns: Collection[str]) -> Sequence[Sequence[str]]:
    """Return a table's rows, the header first."""
    if not file.read_bytes().strip():
        return []
    _, rows = read_rows(file, list(columns).count, "")
    header = max(rows, key=lambda row: sum(cell in columns for cell in row), default=[])
    return [header, *(row for row in rows if row != header)]


def _cells_in(rows: Iterable[Sequence[str]]) -> Iterator[tuple[str, str]]:
    """Yield each filled cell below the header, after the title of its column."""
    header, *lines = list(rows) or [[]]
    for line in lines:
        for position, cell in enumerate(line):
            if cell.strip():
                yield (header[position] if position < len(header) else ""), cell


def _hash_of(column: str, cell: str) -> str:
    value = number(cell)
    text = " ".join(unescaped(cell).split()) if value is None else f"{value:g}"
    return hashlib.sha256(ascii((column, text)).encode()).hexdigest()[:12]
