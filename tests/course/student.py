"""A student with a folder of lessons, who works on several days."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from course.answer_cells import LESSONS, solved
from course.kernel import Kernel
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.progress import answers


def copy_lessons(home: Path, *numbers: str) -> Path:
    """Copy all notebooks into a folder, or those with these numbers."""
    home.mkdir(parents=True, exist_ok=True)
    for notebook in LESSONS.glob("*.ipynb"):
        if not numbers or notebook.name[:2] in numbers:
            shutil.copy(notebook, home)
    return home


@contextmanager
def new_kernel(home: Path) -> Iterator[Kernel]:
    """Start a kernel that knows nothing yet, as Jupyter does for a notebook in `home`."""
    answers.memory.clear()
    with Kernel() as kernel:
        kernel.shell.kernel = object()
        kernel.shell.starting_dir = str(home)
        yield kernel


def solve(kernel: Kernel, task: str) -> dict:
    """Run an exercise's cell with its solution, and return the cell with its output."""
    cell = kernel.run(solved(GRADED[task]), GRADED[task].cell)
    assert kernel.error is None
    return cell
