"""What a reader does with the editors of a lesson's page."""

import csv
import re
import tempfile
from pathlib import Path

import nbformat
import pytest

from browser.driver import expect
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED

PATIENCE_MS = 180_000


def at_night_only(number: str, lessons: list[str]) -> list:
    """Return the lessons as cases of a test. The night takes one of them, and `--every-case` takes all."""
    return [pytest.param(name, marks=() if name.startswith(number) else pytest.mark.at_night(0)) for name in lessons]


class Bench:
    """A cell with an editor."""

    def __init__(self, page, cell_id: str) -> None:
        self.root = page.locator(f"#{cell_id}")
        self.field = self.root.locator("textarea")
        self.outputs = self.root.locator(".outputs")

    def press(self, name: str) -> None:
        self.root.get_by_role("button", name=name, exact=True).click()

    def write(self, lines: str) -> None:
        self.field.fill(between(self.field.input_value(), lines))

    def run(self) -> None:
        """Press Check or Run, and wait for the result."""
        self.root.locator(".workbench .primary").click()
        expect(self.root).not_to_have_attribute("data-running", "", timeout=PATIENCE_MS)


def solve(page, task: str) -> Bench:
    bench = Bench(page, GRADED[task].cell)
    bench.write(GRADED[task].solution)
    bench.run()
    return bench


def expect_to_see(page, cell_id: str, text: str) -> None:
    """Scroll to a cell, and wait until it shows a text."""
    cell = page.locator(f"#{cell_id}")
    cell.evaluate("(cell) => cell.scrollIntoView()")
    expect(cell).to_contain_text(text, use_inner_text=True, timeout=PATIENCE_MS)


def points_shown(page) -> dict[str, float]:
    """Return the points of each task in the list at the end of the lesson."""
    points = {}
    for row in page.locator("#my-work .tasks li").all():
        task = row.locator("a").get_attribute("href").removeprefix("#exercise-")
        earned = re.search(r"([\d.]+) of [\d.]+ point", row.locator("span").inner_text())
        points[task] = float(earned[1]) if earned else 0.0
    return points


def download(page, folder: Path, student: str) -> Path:
    """Press "Download my work", and hand the notebook in."""
    with page.expect_download() as begun:
        page.get_by_role("button", name="Download my work").click()
    file = folder / "handed-in" / student / begun.value.suggested_filename
    begun.value.save_as(file)
    nbformat.validate(nbformat.read(file, as_version=4))
    return file


def points_graded(folder: Path, lesson: str, *options: str) -> dict[str, dict[str, float]]:
    """Run `raft-lab grade` on all that was handed in, and return the points by student and task."""
    with tempfile.TemporaryDirectory() as assignment:
        assert main(["assign", assignment, "--lessons", lesson, "--seed", "0", *options]) == 0
        assert main(["grade", assignment, str(folder / "handed-in"), "--workers", "1"]) == 0
        table = Path(assignment, "grades.csv").read_text(encoding="utf-8-sig")
    rows = csv.DictReader(table.splitlines())
    tasks = rows.fieldnames[1 : rows.fieldnames.index("max_points") - 1]  # the total comes between them
    return {row["student"]: {task: float(row[task]) for task in tasks} for row in rows}
