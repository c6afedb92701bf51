"""Tell the notebooks of one assignment from those of another that has the same tasks.

A stamp is random, so it reveals nothing. It is a comment in the locked cell above each answer, and in a shift's cell,
because code outlasts every editor and every export, while metadata and the ids of cells do not.
"""

import copy
import re
import secrets
from collections.abc import Iterable
from pathlib import Path

from raft_lab.base.assigned import STAMP_COMMENT
from raft_lab.course.copies.notebook_files import Json, source_of
from raft_lab.tools.grading.submissions.progress import shifts_in

_STAMP = re.compile(rf"{STAMP_COMMENT}([0-9a-f]{{8}})\b")


def stamps_for(students: Path) -> tuple[str, ...]:
    """Return a new stamp, unless an interrupted command has already left notebooks in the folder for `students`."""
    texts = (file.read_text(encoding="utf-8", errors="replace") for file in students.glob("*.ipynb"))
    return stamps_in(texts) or (secrets.token_hex(4),)


def stamps_in(texts: Iterable[str]) -> tuple[str, ...]:
    """Return the different stamps in these texts."""
    return tuple(sorted({stamp for text in texts for stamp in _STAMP.findall(text)}))


def stamped(notebook: Json, stamp: str, with_shifts: bool = False) -> Json:
    """Return a stamped copy of a notebook that has the cells for grading. A first part may have only shifts."""
    notebook = copy.deepcopy(notebook)
    for cell in notebook["cells"]:
        is_shift = with_shifts and cell["cell_type"] == "code" and shifts_in(source_of(cell))
        if is_shift or cell["metadata"].get("nbgrader", {}).get("grade_id", "").endswith("-setup"):
            cell["source"] = f"{source_of(cell)}\n{STAMP_COMMENT}{stamp}".splitlines(keepends=True)
    return notebook
