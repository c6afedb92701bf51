"""Recognize slips in Python that also fail in the student's notebook. Their zeros are final.

`shown.py` still doubts such a zero if the notebook has a ✓ for the task. And a name that no cell defines may be a
helper from the student's file, which only a check's record brings to the grader; see `course/own_raft/lending.py`.
"""

import re

from raft_lab.course.own_raft.sections import BY_TASK
from raft_lab.tools.grading.sandbox.excerpt import Found
from raft_lab.tools.grading.sandbox.obstacles import HIDDEN, NO_ATTRIBUTE, NOT_PYTHON, UNDEFINED
from raft_lab.tools.grading.submissions.notebooks import Notebook

_FROM_IPYTHON = re.compile(r"In|Out|get_ipython|_+i*\d*")
_MAY_DEFINE_ANY_NAME = r"import \*|%(run|load|store)\b|\b(exec|globals)\("


def has_syntax_error(found: Found, notebook: Notebook) -> bool:
    """Return whether the answer is in a cell that Jupyter cannot run. A script or a text cell says nothing of that."""
    number = found.get("invalid_cell")
    return number is not None and bool(notebook.cells[number].names) and not notebook.cells[number].is_text


def is_slip(obstacle: str, source: str, notebook: Notebook) -> bool:
    """Return whether what has stopped the code in `source` is a syntax error, or a name that no cell defines."""
    undefined = _named_by(obstacle, UNDEFINED)
    is_undefined = undefined in re.findall(r"\w+", source) and not _may_be_defined(undefined, notebook)
    return obstacle == NOT_PYTHON or is_undefined


def lost_helper(task: str, obstacle: str, notebook: Notebook) -> str:
    """Return the name that has stopped an answer, if it may be a helper that the notebook's check had; or ''."""
    name = _named_by(obstacle, UNDEFINED) or _named_by(obstacle, NO_ATTRIBUTE)
    has_failed_there = any(name in cell.failed_with for cell in notebook.cells)
    return name if task in BY_TASK and not has_failed_there else ""


def lacks_an_attribute(obstacle: str) -> bool:
    """Return whether a server lacks an attribute. Unless that is a `lost_helper`, it does so in the notebook, too."""
    return bool(_named_by(obstacle, NO_ATTRIBUTE))


def hides_a_builtin(obstacle: str) -> bool:
    """Return whether a built-in name has another value. That is a slip if the answer's own cell gives it that value."""
    return bool(_named_by(obstacle, HIDDEN))


def _named_by(obstacle: str, pattern: str) -> str:
    """Return the name in an obstacle of this kind, or ''."""
    return next((name for name in re.findall(r"\w+", obstacle) if obstacle == pattern.format(name)), "")


def _may_be_defined(name: str, notebook: Notebook) -> bool:
    """Search the text, because a definition may be in a cell that the grader cannot parse or run."""
    definition = rf"\b(def|class|global|as) {name}\b|\bimport (\([\w\s,]{{0,2000}}|[\w ,]{{0,200}})\b{name}\b"
    assignment = rf"^([\w ,]{{0,200}}, *)?{name}\b[\w ,:]{{0,200}}=(?!=)"
    pattern = re.compile(f"{definition}|{assignment}|{_MAY_DEFINE_ANY_NAME}", re.MULTILINE)
    return bool(_FROM_IPYTHON.fullmatch(name)) or any(pattern.search(cell.source) for cell in notebook.cells)
