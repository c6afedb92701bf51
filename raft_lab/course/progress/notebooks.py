"""Read the lessons' notebooks as they are saved: for their headings, and for what was achieved in them."""

import contextlib
import functools
import json
import re
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.files import Unreadable
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.course.copies.notebook_files import DamagedNotebook, saved_text, versions_in
from raft_lab.course.exercises.record import Record, records_in
from raft_lab.course.progress import outline
from raft_lab.course.progress.saving import MAX_FILE_BYTES

_SAVED_WIDGETS = "application/vnd.jupyter.widget-state+json"
_HEADING = re.compile(r"^#{2,4} +(.+)$", re.MULTILINE)
# What reading a notebook raises if its file is missing or damaged
_DAMAGED = (OSError, Unreadable, ValueError, LookupError, TypeError, AttributeError, RecursionError)


def heading_above(call: re.Pattern[str], notebook: str, home: Path | None) -> str:
    """Return the last heading above the first cell with a call, or ''. The student's copy in `home` comes first."""
    folders = (home, original_lessons()) if home else (original_lessons(),)
    headings = (heading_in(folder / f"{notebook}.ipynb", call) for folder in folders)
    return next(filter(None, headings), "")


def heading_in(file: Path, sought: re.Pattern[str]) -> str:
    """Return the first heading that begins like `sought`, or the last one above the first code that has it, or ''."""
    heading = ""
    try:
        for cell in versions_in(file)[0]["cells"]:
            source = "".join(cell["source"])
            if cell["cell_type"] == "code" and sought.search(source):
                return heading
            if cell["cell_type"] == "markdown" and (found := _HEADING.findall(source)):
                heading = str(next(filter(sought.match, found), found[-1])).strip()
                if sought.match(heading):
                    return heading
    except (DamagedNotebook, TypeError):
        pass
    return ""


class _Progress(NamedTuple):
    records: dict[str, Record]
    ticks: set[str]
    files: dict[str, str]


def recorded_in(file: Path) -> dict[str, Record]:
    """Return the last record of each exercise in a saved notebook, if that answer has passed."""
    return _progress_in(file).records


def ticks_in(file: Path) -> set[str]:
    """Return the keys of the goals that were reached in the labs of a saved notebook; see `earning.py`."""
    return _progress_in(file).ticks


def files_in(file: Path) -> dict[str, str]:
    """Return the texts of the files of `my_raft` that a download has, by their paths; see `carrying.py`."""
    return _progress_in(file).files


def _progress_in(file: Path) -> _Progress:
    try:
        status = file.stat()
        return _read_progress(file, (status.st_mtime_ns, status.st_size))
    except _DAMAGED:
        return _Progress({}, set(), {})


@functools.lru_cache(maxsize=128)
def _read_progress(file: Path, _version: tuple[int, int]) -> _Progress:
    notebook = json.loads(saved_text(file))
    outputs = [json.dumps(cell.get("outputs"), ensure_ascii=False) for cell in notebook["cells"]]
    passed = [record for output in outputs for record in records_in(output) if _has_passed(record, output)]
    return _Progress({record.task: record for record in passed}, ticks_of(notebook), _files_of(notebook))


def _files_of(notebook: Any) -> dict[str, str]:
    """The site puts them into the metadata of a cell, and JupyterLab into that of the notebook."""
    files: dict[str, str] = {}
    for part in (*notebook["cells"], notebook):
        with contextlib.suppress(*_DAMAGED):
            given = part["metadata"]["raft_lab_files"].items()
            files |= {path: text for path, text in given if isinstance(text, str) and len(text) <= MAX_FILE_BYTES}
    return files


def ticks_of(notebook: Any, *, even_if_cleared: bool = False) -> set[str]:
    """Return the keys of the ticks and their parts in a notebook's JSON, which may be damaged. This runs no code.

    They are in the states of its widgets or, in a download from the site, in the metadata of a cell. A damaged cell
    or widget does not hide the ticks of the others. A widget's state can stay in the file after its output was
    cleared. It then counts only with `even_if_cleared`.
    """
    ticks: set[str] = set()
    with contextlib.suppress(*_DAMAGED):
        outputs = ""
        for cell in notebook["cells"]:
            with contextlib.suppress(*_DAMAGED):
                outputs += json.dumps(cell.get("outputs"))
                if isinstance(keys := cell["metadata"]["raft_lab_ticks"], list):
                    ticks.update(key for key in keys if isinstance(key, str))
        for model_id, widget in notebook["metadata"]["widgets"][_SAVED_WIDGETS]["state"].items():
            if even_if_cleared or model_id in outputs:
                with contextlib.suppress(*_DAMAGED):
                    memory, noted = widget["state"].get("_memory", {}), widget["state"].get("_ticks", {})
                    ticks.update(key for key, earned in noted.items() if earned is True or memory.get(str(earned)))
    return ticks


def _has_passed(record: Record, output: str) -> bool:
    """A check also records an answer that earns only some of the points. The verdict beside it tells them apart."""
    if record.line:
        return True
    if record.share < 1:
        return False
    tasks = [item.task for stop in outline.stops() for item in stop.items if item.task]
    return any(task.name == record.task and re.search(task.exercise.praise, output) for task in tasks)
