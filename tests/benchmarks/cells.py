"""How long a student waits for the cells of the lessons, in this checkout and in another one.

    git worktree add ../before main
    python -m benchmarks.cells ../../before [--lessons 01 08]

Each lesson runs in a new kernel, and each exercise once as its draft and once with its solution. The two checkouts
take turns, each with its own notebooks. The table has the kernel's processor time in seconds, without its start.
"""

import argparse
import json
import os
import shutil
import tempfile
from pathlib import Path
from typing import NamedTuple

import nbformat
from nbformat.v4 import new_code_cell

from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.website.recording import NotebookRunner

HERE = Path(__file__).parents[2]
TASK_OF_CELL = {task.cell: task for task in GRADED.values()}
CHART = "application/vnd.plotly.v1+json"
NOTE_TIMES = """\
from time import process_time as _clock
_times = []
get_ipython().events.register("post_run_cell", lambda _: _times.append(_clock()))"""


class Wait(NamedTuple):
    cell: str
    seconds: float
    is_chart: bool


def cells_of(book: nbformat.NotebookNode) -> dict[str, str]:
    """Return the code that a student runs, by the names of the cells."""
    cells = {}
    for cell in book.cells:
        if cell.cell_type == "code":
            cells[cell.id] = cell.source
            if cell.id in TASK_OF_CELL:
                cells[f"{cell.id}, solved"] = between(cell.source, TASK_OF_CELL[cell.id].solution)
    return cells


def waits_in(checkout: Path, lesson: str) -> list[Wait]:
    (file,) = checkout.glob(f"lessons/{lesson}-*.ipynb")
    book = nbformat.read(file, as_version=4)
    cells = cells_of(book)
    book.cells = [new_code_cell(source) for source in (NOTE_TIMES, *cells.values(), "print(_times)")]
    environment = os.environ | {"PYTHONPATH": str(checkout), "_RAFT_LAB_PRACTICE_SEED": "1"}
    with tempfile.TemporaryDirectory() as folder:
        lessons = shutil.copytree(checkout / "lessons", Path(folder, "lessons"))
        client = NotebookRunner(book, kernel_name="python3", shutdown_kernel="immediate")
        client.execute(cwd=str(lessons), env=environment)
    times = json.loads("".join(output.text for output in book.cells[-1].outputs))
    return [
        Wait(name, end - start, any(CHART in output.get("data", {}) for output in cell.outputs))
        for name, cell, start, end in zip(cells, book.cells[1:-1], times[:-1], times[1:], strict=True)
    ]


def print_row(name: str, other: float, this: float) -> None:
    print(f"{name:36}{other:8.2f}{this:8.2f}{this / other:8.2f}", flush=True)


def total(waits: list[Wait]) -> float:
    return sum(wait.seconds for wait in waits)


def main() -> None:
    """Print the table, and the slowest cells of this checkout."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path)
    parser.add_argument("--lessons", nargs="+", default=[f"{number:02}" for number in range(8)])
    options = parser.parse_args()
    all_other, all_these = [], []
    print(f"{'':36}{'other':>8}{'this':>8}{'ratio':>8}")
    for lesson in options.lessons:
        other, these = waits_in(options.other.resolve(), lesson), waits_in(HERE, lesson)
        print_row(f"lesson {lesson}", total(other), total(these))
        first_charts = [next((wait for wait in waits if wait.is_chart), None) for waits in (other, these)]
        if all(first_charts):
            print_row("  its first chart", *(wait.seconds for wait in first_charts))
        all_other += other
        all_these += these
    print_row("all cells", total(all_other), total(all_these))
    print("\nThe slowest cells of this checkout:")
    for wait in sorted(all_these, key=lambda wait: wait.seconds, reverse=True)[:10]:
        print(f"{wait.cell:44}{wait.seconds:8.2f}")


if __name__ == "__main__":
    main()
