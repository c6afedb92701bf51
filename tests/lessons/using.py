"""Change a notebook's file as its reader or its author would."""

import contextlib
import io
import json

from course.kernel import Kernel
from raft_lab.course.copies.notebook_files import source_of, text_of
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.progress.answers import memory


@contextlib.contextmanager
def editing(file):
    """Yield a notebook, and save it afterwards."""
    notebook = json.loads(file.read_bytes())
    yield notebook
    file.write_text(text_of(notebook), encoding="utf-8")


def cell_in(notebook, cell_id):
    return next(cell for cell in notebook["cells"] if cell["id"] == cell_id)


def solve(file, *tasks, run=True):
    """Type the solutions of these exercises into a notebook, check them unless `run` is false, and save it."""
    with editing(file) as notebook:
        for task in map(GRADED.get, tasks):
            cell = cell_in(notebook, task.cell)
            cell["source"] = between(source_of(cell), task.solution).splitlines(keepends=True)
            if run:
                with contextlib.redirect_stdout(io.StringIO()), Kernel() as kernel:
                    cell.update(outputs=kernel.run(source_of(cell))["outputs"], execution_count=1)
    memory.clear()


def reword(file, sentence):
    """Add a sentence to the first text of a notebook."""
    with editing(file) as notebook:
        notebook["cells"][0]["source"][-1] += f" {sentence}"
