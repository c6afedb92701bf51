"""Read the lessons' notebooks as they are saved: for their headings, and for the answers in their outputs."""

import functools
import json
import re
from pathlib import Path
from typing import Any

import raft_lab
from raft_lab.base.files import Unreadable, read_whole
from raft_lab.course.exercises.record import Record, records_in
from raft_lab.course.progress import outline

_PACKAGE = Path(raft_lab.__file__).parent
_ORIGINALS = (_PACKAGE / "_lessons", _PACKAGE.parent / "lessons")  # in an installation, and in a checkout
_HEADING = re.compile(r"^#{2,4} +(.+)$", re.MULTILINE)
# What reading a notebook raises if its file is missing or damaged
_DAMAGED = (OSError, Unreadable, ValueError, LookupError, TypeError, AttributeError, RecursionError)


def heading_above(call: re.Pattern[str], notebook: str, home: Path | None) -> str:
    """Return the last heading above the first cell with a call, or ''. The student's copy in `home` comes first."""
    folders = (home, *_ORIGINALS) if home else _ORIGINALS
    headings = (_heading_in(folder / f"{notebook}.ipynb", call) for folder in folders)
    return next(filter(None, headings), "")


def _cells_of(file: Path) -> Any:
    return json.loads(read_whole(file))["cells"]


def _heading_in(file: Path, call: re.Pattern[str]) -> str:
    heading = ""
    try:
        for cell in _cells_of(file):
            source = "".join(cell["source"])
            if cell["cell_type"] == "code" and call.search(source):
                return heading
            if cell["cell_type"] == "markdown" and (found := _HEADING.findall(source)):
                heading = found[-1].strip()
    except _DAMAGED:
        pass
    return ""


def recorded_in(file: Path) -> dict[str, Record]:
    """Return the last record of each exercise in a saved notebook, if that answer has passed."""
    try:
        status = file.stat()
    except OSError:
        return {}
    return _recorded_in(file, (status.st_mtime_ns, status.st_size))


@functools.lru_cache(maxsize=16)
def _recorded_in(file: Path, _version: tuple[int, int]) -> dict[str, Record]:
    try:
        cells = [json.dumps(cell.get("outputs"), ensure_ascii=False) for cell in _cells_of(file)]
    except _DAMAGED:
        return {}
    return {record.task: record for output in cells for record in records_in(output) if _has_passed(record, output)}


def _has_passed(record: Record, output: str) -> bool:
    """A check also records an answer that earns only some of the points. The verdict beside it tells them apart."""
    if record.line:
        return True
    if record.share < 1:
        return False
    tasks = [item.task for stop in outline.stops() for item in stop.items if item.task]
    return any(task.name == record.task and re.search(task.exercise.praise, output) for task in tasks)
