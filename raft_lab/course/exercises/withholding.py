"""Decide where a verdict may offer our answer: only in a lesson that is known not to be an assignment."""

import functools
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.assigned import comes_from_assign, is_in_a_handout
from raft_lab.base.browser import on_a_page
from raft_lab.course.copies.notebook_files import DamagedNotebook, versions_in
from raft_lab.course.folders import lesson_folders
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.progress import folder
from raft_lab.course.progress.answers import memory
from raft_lab.guard.tracing.disclosure import Disclosure, are_turned_off


def may_offer_an_answer(task: Task) -> bool:
    """Return whether the running notebook may show our answer to a task."""
    home = folder.beside_the_notebooks()
    if home is None or not task.is_ours or are_turned_off(home):
        return False
    if on_a_page():
        return True
    running = folder.running_notebook()
    candidates = [
        *folder.copies_of_lesson(task.lesson),
        *([] if running else home.glob("*.ipynb")),
    ]  # it may be renamed
    copies = [file for file in candidates if task.name in _facts_of(file).grade_ids]
    return bool(copies) and not any(is_assigned(file) for file in (*copies, running) if file)


def disclosure_in_a_notebook(method: str) -> Disclosure:
    """Return how the workbench shows one of our methods that solve a task.

    An assignment withholds all of them, because its students may get any other task later.
    """
    home = folder.beside_the_notebooks()
    if home is None:
        return Disclosure.OPEN
    if are_turned_off(home) or is_in_a_handout(home):
        return Disclosure.WITHHELD
    if not on_a_page():
        running, notebooks = folder.running_notebook(), list(home.glob("*.ipynb"))
        if not any(map(_is_of_the_course, [running] if running else notebooks)):
            return Disclosure.OPEN if running else Disclosure.WITHHELD  # as in Colab, where it may be assigned
        if any(map(is_assigned, filter(None, [running, *notebooks]))):
            return Disclosure.WITHHELD
    return Disclosure.OPEN if method in memory.offered else Disclosure.FOLDED


def _is_of_the_course(notebook: Path) -> bool:
    """Return whether a notebook is a lesson or an assignment. Only those with tasks are recognized under any name."""
    is_named = any(notebook.name.startswith(lesson.notebook) for lesson in lesson_folders())
    return is_named or is_assigned(notebook) or bool(_facts_of(notebook).grade_ids)


def tasks_in(notebook: Path) -> frozenset[str]:
    """Return the names of the tasks for which a notebook has a cell."""
    return _facts_of(notebook).grade_ids


def is_assigned(notebook: Path) -> bool:
    """Return whether a file is a notebook with work to hand in, from any version of `raft-lab assign`."""
    return _facts_of(notebook).is_assigned


class _Facts(NamedTuple):
    """The names of a notebook's cells for nbgrader, and whether it is an assignment."""

    grade_ids: frozenset[str] = frozenset()
    is_assigned: bool = False


def _facts_of(notebook: Path) -> _Facts:
    try:
        status = notebook.stat()
        return _read_facts(notebook, (status.st_mtime_ns, status.st_size))
    except (OSError, DamagedNotebook, LookupError, TypeError, AttributeError):
        return _Facts()


@functools.lru_cache(maxsize=64)
def _read_facts(file: Path, _version: tuple[int, int]) -> _Facts:
    notebook = versions_in(file)[0]
    marks = (cell["metadata"].get("nbgrader", {}) for cell in notebook["cells"])
    return _Facts(frozenset(mark["grade_id"] for mark in marks if "grade_id" in mark), comes_from_assign(notebook))
