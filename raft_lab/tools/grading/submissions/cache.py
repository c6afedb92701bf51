"""Remember the code in a download's notebooks, because parsing them with all their outputs takes long.

The cache contains no facts: if it is missing, damaged or from another version, the download is read again.
"""

import gzip
import hashlib
import json
import zlib
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import fields
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import write_whole
from raft_lab.course.exercises.record import Record
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.submissions.downloads import Zipped
from raft_lab.tools.grading.submissions.folders import File
from raft_lab.tools.grading.submissions.forms import READ, Cell
from raft_lab.tools.grading.submissions.left_out import LeftOut, Reason, not_read
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission, read_submission

FORMAT = JsonFormat("raft_lab read notebooks", version=1)


class Read(NamedTuple):
    """What one student has in a download: the work, and the files that are not graded."""

    submission: Submission
    left_out: list[LeftOut]


class CachedReader:
    """Reads the submissions in one download.

    Args:
        file: the cache, or None. Its name must depend on the download's content and on the version of our code.
        programs: the names of programs to read instead of notebooks. They need no parsing, so they are not cached.
    """

    def __init__(self, file: Path | None, programs: Sequence[str]) -> None:
        self._file = None if programs else file
        self._programs = programs
        self._known: dict[str, Read] = {}
        self._has_changed = False
        if self._file:
            with suppress(OSError, EOFError, zlib.error, *DAMAGE):
                self._known = _decoded(FORMAT.fields_in(gzip.decompress(self._file.read_bytes())))

    def read(self, student: str, files: Sequence[File]) -> Read:
        """Return what is in a student's files. Which files these are may change with the class list."""
        places = [file.path.name if isinstance(file.path, Zipped) else str(file.path) for file in files]
        names_and_times = [(file.name, file.time, file.is_for_old_assignment) for file in files]
        key = hashlib.sha256(ascii((student, places, names_and_times)).encode()).hexdigest()
        if key in self._known:
            return self._known[key]
        submission = read_submission(student, files, self._programs)
        read = Read(submission, not_read(files, submission, bool(self._programs)))
        if not any(map(_may_be_readable_later, submission.notebooks)):
            self._known[key] = read
            self._has_changed = True
        return read

    def save(self) -> None:
        """Write the cache, if that is necessary and possible."""
        if self._file and self._has_changed:
            with suppress(OSError, RaftLabError):
                self._file.parent.mkdir(parents=True, exist_ok=True)
                text = FORMAT.text(_encoded(self._known))
                write_whole(self._file, gzip.compress(text.encode(), compresslevel=1))


def _may_be_readable_later(file: Notebook) -> bool:
    """Return whether a file may be readable next time, for example with more memory. A PDF never is."""
    return file.is_unreadable and READ.search(file.name) is not None


def _fields_of(value: Cell | Record | Notebook) -> dict[str, Any]:
    return {field.name: getattr(value, field.name) for field in fields(value)}


def _encoded(known: dict[str, Read]) -> dict[str, Any]:
    """Return plain data. Most cells are equal for the whole class, so notebooks refer to them by number."""
    numbers: dict[str, int] = {}

    def notebook(file: Notebook) -> dict[str, Any]:
        cells = [json.dumps(cell, default=_fields_of) for cell in file.cells]
        return _fields_of(file) | {"cells": [numbers.setdefault(cell, len(numbers)) for cell in cells]}

    students = {
        key: [work.student, list(map(notebook, work.notebooks)), list(map(notebook, work.skipped)), left_out]
        for key, (work, left_out) in known.items()
    }
    return {"students": students, "cells": list(map(json.loads, numbers))}


def _decoded(content: dict[str, Any]) -> dict[str, Read]:
    cells = []
    for cell in content["cells"]:
        records = tuple(Record(**record) for record in cell["records"])
        tuples = {"names": tuple(cell["names"]), "failed_with": tuple(cell["failed_with"]), "records": records}
        cells.append(Cell(**cell | tuples))

    def notebook(saved: dict[str, Any]) -> Notebook:
        own_cells = tuple(cells[number] for number in saved["cells"])
        fields: dict[str, Any] = saved | {"cells": own_cells, "files": (), "other_stamps": ()}
        return Notebook(**fields)

    known = {}
    for key, (student, notebooks, skipped, left_out) in content["students"].items():
        submission = Submission(student, tuple(map(notebook, notebooks)), skipped=tuple(map(notebook, skipped)))
        known[key] = Read(submission, [LeftOut(name, Reason(reason)) for name, reason in left_out])
    return known
