"""The code of each lesson as we ship it. Unlike the notebooks, this record does not change when a lesson is used.

Authors edit the notebooks, and `tests/lessons/shipping.py` writes `shipped.toml` from them. It has no text, so
rewording a lesson needs no further step.
"""

import functools
import tomllib
from pathlib import Path

from raft_lab.course.copies.notebook_files import Json, code_cell

FILE = Path(__file__).with_name("shipped.toml")


@functools.cache
def _record() -> Json:
    return tomllib.loads(FILE.read_text(encoding="utf-8"))


def shipped_lessons() -> list[str]:
    """Return the names of our lessons, such as "01-leader-election", and that of the notebook for free play."""
    return list(_record())


def order_of_cells(lesson: str) -> list[str]:
    """Return the ids of all cells of a lesson, including its text."""
    return list(_record()[lesson]["order"])


def shipped_code(lesson: str) -> dict[str, Json]:
    """Return the code cells of a lesson by their ids, without outputs."""
    cells = _record()[lesson]["code"]
    return {cell["id"]: code_cell(cell["id"], cell["source"], dict(cell.get("metadata", {}))) for cell in cells}
