"""Recognize a notebook that `raft-lab assign` has made, in this version or in an earlier one."""

import functools
import json
import os
from pathlib import Path
from typing import Any

STAMP_COMMENT = "# raft_lab assignment "
"""The beginning of a comment in the code that says which assignment a notebook is from."""
HAND_IN_CELL = "how-to-hand-in"
"""The id of the cell that ends a lesson's first part, if that is assigned alone."""

_CALL_OF_A_QUIZ = "quiz_puzzle("
_IN_EVERY_HANDOUT = "figure-2.md"


def comes_from_assign(notebook: dict[str, Any]) -> bool:
    """Return whether a notebook has work to hand in: an exercise, a lesson's first part, or the puzzles of a quiz."""
    return any(map(_is_added_by_assign, notebook["cells"]))


def is_in_a_handout(folder: Path) -> bool:
    """Return whether a folder has an assigned notebook, or lies inside a whole handout.

    A single notebook further up does not count, because that may be a stray download in the home folder.
    """
    folder = folder.absolute()
    above = (each for each in folder.parents if os.path.exists(each / _IN_EVERY_HANDOUT))  # noqa: PTH110  never raises
    return any(_is_assigned(file) for each in (folder, *above) for file in each.glob("*.ipynb"))


def _is_assigned(file: Path) -> bool:
    try:
        status = file.stat()
        return _was_assigned(file, (status.st_mtime_ns, status.st_size))
    except OSError:
        return False


@functools.lru_cache(maxsize=256)
def _was_assigned(file: Path, _version: tuple[int, int]) -> bool:
    data = file.read_bytes()
    try:
        return b"raft_lab" in data and comes_from_assign(json.loads(data))  # other courses use nbgrader, too
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError):
        return STAMP_COMMENT.encode() in data


def _is_added_by_assign(cell: dict[str, Any]) -> bool:
    grading = cell["metadata"].get("nbgrader", {})
    if grading.get("grade") or grading.get("locked") or cell.get("id") == HAND_IN_CELL:
        return True
    code = "".join(cell["source"]) if cell["cell_type"] == "code" else ""
    return STAMP_COMMENT in code or _CALL_OF_A_QUIZ in code
