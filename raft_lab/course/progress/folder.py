"""Find the folder `my_raft`, in which a student's progress is kept beside the notebooks."""

import functools
import os
import sys
from pathlib import Path
from typing import Any

from raft_lab.base.browser import IN_BROWSER, on_a_page
from raft_lab.base.lessons_folder import has_the_originals

NAME = "my_raft"
ENDING_OF_PART_2 = "-part-2"  # of a notebook's name, if an assignment has only the lesson's second part
THIS_LESSON = "this-lesson.txt"  # on a page of the site, this file has the name of its lesson
_SET_BY_NBGRADER = "NBGRADER_EXECUTION"  # while it runs a notebook, to validate or to grade it
_RUNNING_NOTEBOOK = "JPY_SESSION_NAME"  # Jupyter sets this variable to the path of a kernel's notebook


def beside_the_notebooks() -> Path | None:
    """Return the folder of the running notebook, or None if this is not a notebook's kernel.

    The answer stays the same if a cell calls `os.chdir`.
    """
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython else None
    if not hasattr(shell, "kernel"):  # a script, or IPython in a terminal
        return None
    return _home_of(shell)


@functools.lru_cache(maxsize=1)
def _home_of(shell: Any) -> Path:
    """Jupyter starts a kernel in the notebook's folder. Some editors, and a browser tab, move it there afterwards."""
    started_in = Path(shell.starting_dir)
    try:
        current = Path.cwd()
    except OSError:  # the current folder was deleted
        return started_in
    if IN_BROWSER or (_has_lessons(current) and not _has_lessons(started_in)):
        return current
    return started_in


def _has_lessons(folder: Path) -> bool:
    return any(folder.glob("[01][0-9]-*.ipynb"))


def running_notebook() -> Path | None:
    """Return the file of the notebook that this kernel runs, or None. Only Jupyter's own server tells a kernel that."""
    home = beside_the_notebooks() or Path()
    if on_a_page() and (home / THIS_LESSON).is_file():  # the page stands for a notebook, whose file is not there
        return home / f"{(home / THIS_LESSON).read_text(encoding='utf-8')}.ipynb"
    path = Path(os.environ.get(_RUNNING_NOTEBOOK, ""))
    candidates = (path, home / path.name)  # the path may be relative to the server's folder
    return next(filter(os.path.isfile, candidates), None)


def file_of_lesson(notebook: str) -> str:
    """Return the name of a lesson's file. The Python of a page has an empty file for each lesson of its site."""
    return f"{notebook}.html" if on_a_page() else f"{notebook}.ipynb"


def with_lesson(notebook: str) -> Path | None:
    """Return the folder in which the student has a lesson's notebook, or None.

    It is usually that of the running notebook. But nbgrader fetches each lesson into a folder of its own.
    """
    home = beside_the_notebooks()
    if home is None:
        return None
    folders = (home, home.parent / notebook)
    # Unlike `Path.is_file`, this raises no error if the folder may not be read.
    return next((folder for folder in folders if os.path.isfile(folder / file_of_lesson(notebook))), None)  # noqa: PTH113


def copies_of_lesson(notebook: str) -> list[Path]:
    """Return the files in which the student may have worked on a lesson. The one with its exact name comes first.

    A browser calls a second download "NAME (1).ipynb". On Binder, an upload can also land above the lessons.
    """
    home = with_lesson(notebook) or beside_the_notebooks()
    if home is None:
        return []
    folders = [home, home.parent] if has_the_originals(home) else [home]
    copies = [file for folder in folders for file in sorted(folder.glob(f"{notebook}*.ipynb"))]
    candidates = [home / f"{notebook}.ipynb", running_notebook(), *copies]
    return [file for file in dict.fromkeys(candidates) if file]


def my_raft(notebook: str) -> Path | None:
    """Return the folder with the student's progress, which may not exist yet. Return None if progress is not kept.

    Args:
        notebook: the lesson whose progress is wanted.
    """
    home = _home_for(notebook)
    return None if home is None or is_for_nbgrader(notebook) else home / NAME


def is_for_nbgrader(notebook: str) -> bool:
    """Return whether nbgrader runs a lesson, or this is the instructor's source for it."""
    home = _home_for(notebook)
    return _SET_BY_NBGRADER in os.environ or (home is not None and _is_source_for_nbgrader(home))


def _home_for(notebook: str) -> Path | None:
    return (notebook and with_lesson(notebook)) or beside_the_notebooks()


def _is_source_for_nbgrader(home: Path) -> bool:
    """An instructor's copy has the solutions, and nbgrader hands out every other file in its folder as it is."""
    return home.parent.name == "source" and _has_lessons(home) and home.name[:2].isdigit()
