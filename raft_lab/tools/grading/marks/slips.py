"""Recognize slips in Python that also fail in the student's notebook. Their zeros are final.

`shown.py` still doubts such a zero if the notebook has a ✓ for the task.
"""

import re

from raft_lab.tools.grading.sandbox.excerpt import Found
from raft_lab.tools.grading.sandbox.obstacles import NOT_PYTHON, UNDEFINED
from raft_lab.tools.grading.submissions.notebooks import Notebook

_FROM_IPYTHON = re.compile(r"In|Out|get_ipython|_+i*\d*")
_MAY_DEFINE_ANY_NAME = r"import \*|%(run|load|store)\b|\b(exec|globals)\("


def has_syntax_error(found: Found, notebook: Notebook) -> bool:
    """Return whether the answer is in a cell that Jupyter cannot run. A script or a text cell says nothing of that."""
    number = found.get("invalid_cell")
    return number is not None and bool(notebook.cells[number].names) and not notebook.cells[number].is_text


def is_slip(obstacle: str, source: str, notebook: Notebook) -> bool:
    """Return whether what has stopped the code in `source` is a syntax error, or a name that no cell defines."""
    undefined = [name for name in set(re.findall(r"\w+", source)) if obstacle == UNDEFINED.format(name)]
    return obstacle == NOT_PYTHON or any(not _may_be_defined(name, notebook) for name in undefined)


def _may_be_defined(name: str, notebook: Notebook) -> bool:
    """Search the text, because a definition may be in a cell that the grader cannot parse or run."""
    definition = rf"\b(def|class|global|as) {name}\b|\bimport (\([\w\s,]{{0,2000}}|[\w ,]{{0,200}})\b{name}\b"
    assignment = rf"^([\w ,]{{0,200}}, *)?{name}\b[\w ,:]{{0,200}}=(?!=)"
    pattern = re.compile(f"{definition}|{assignment}|{_MAY_DEFINE_ANY_NAME}", re.MULTILINE)
    return bool(_FROM_IPYTHON.fullmatch(name)) or any(pattern.search(cell.source) for cell in notebook.cells)
