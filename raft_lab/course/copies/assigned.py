"""What the course needs to know about the notebooks of an assignment. `base/assigned.py` recognizes them."""

from raft_lab.base.assigned import HAND_IN_CELL as HAND_IN_CELL
from raft_lab.course.copies.notebook_files import Json

HOW_TO_HAND_IN = "**Hand in your work.** Save the notebook in JupyterLab, with its outputs, and hand in that file."
"""The text of the `HAND_IN_CELL`."""


def comes_from_nbgrader(notebook: Json) -> bool:
    """Return whether nbgrader has released a notebook. It gives a checksum to each cell that it grades."""
    return any("checksum" in cell["metadata"].get("nbgrader", {}) for cell in notebook["cells"])
