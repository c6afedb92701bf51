"""Recognize a notebook that `raft-lab assign` has made, in this version or in an earlier one."""

from raft_lab.course.copies.notebook_files import Json, source_of

STAMP_COMMENT = "# raft_lab assignment "
"""The beginning of a comment in the code that says which assignment a notebook is from."""
HAND_IN_CELL = "how-to-hand-in"
"""The id of the cell that ends a lesson's first part, if that is assigned alone."""
HOW_TO_HAND_IN = "**Hand in your work.** Save the notebook in JupyterLab, with its outputs, and hand in that file."
"""The text of that cell."""

_CALL_OF_A_QUIZ = "quiz_puzzle("


def comes_from_assign(notebook: Json) -> bool:
    """Return whether a notebook has work to hand in: an exercise, a lesson's first part, or the puzzles of a quiz."""
    return any(map(_is_added_by_assign, notebook["cells"]))


def comes_from_nbgrader(notebook: Json) -> bool:
    """Return whether nbgrader has released a notebook. It gives a checksum to each cell that it grades."""
    return any("checksum" in cell["metadata"].get("nbgrader", {}) for cell in notebook["cells"])


def _is_added_by_assign(cell: Json) -> bool:
    grading = cell["metadata"].get("nbgrader", {})
    if grading.get("grade") or grading.get("locked") or cell.get("id") == HAND_IN_CELL:
        return True
    code = source_of(cell) if cell["cell_type"] == "code" else ""
    return STAMP_COMMENT in code or _CALL_OF_A_QUIZ in code
