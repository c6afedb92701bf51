"""Run the cells of the capstone's finale on a page."""

import contextlib
import io

from lessons.cells import source_of
from raft_lab.course import YOUR_RAFT
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.progress.answers import remember


def run_on(page, cell_id):
    """Return the cell's variables, with the value of its last line as "shown"."""
    remember(YOUR_RAFT, page, CapstoneVerdict(False, ""))
    statements, _, last_line = source_of(cell_id).rpartition("\n")
    variables = {}
    with contextlib.redirect_stdout(io.StringIO()):
        exec(f"{statements}\nshown = {last_line}", variables)
    return variables


def rough_night(page):
    return run_on(page, "l14-rough-chart")["cluster"]
