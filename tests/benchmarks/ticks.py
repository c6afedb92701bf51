"""How long a student waits for the ✓ on each solution, in this checkout and in another one.

    git worktree add ../before main
    python -m benchmarks.ticks ../../before [--rounds 3] [--alone] [--site] [--lessons 07 11]

Each lesson gets a new IPython shell, which runs its tasks in order. So a check also records its answer and rehearses
the grader. With `--alone`, every task is the first in its shell. The two checkouts take turns, and the table has each
task's median processor time in seconds, without the cell's own imports.

With `--site`, each checkout builds its site. The table then has the time on the clock from a click on "Check" to the
✓, in Chromium. An earlier click, on a cell with nothing but the imports, has started Python.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from collections import defaultdict
from pathlib import Path
from statistics import median

from benchmarks.first_click import wait_until_browser_rests
from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import expect, sync_playwright
from course import answer_cells
from raft_lab.course.lessons.declaration import Task
from website import live
from website.reader import Bench

HERE = Path(__file__).parents[2]
TASKS = [task for task in answer_cells.SHORT_TASKS.values() if task.defines != "my_run"]
IN_A_SHELL = """\
import json, sys, time
from IPython.core.interactiveshell import InteractiveShell
shell, seconds = InteractiveShell.instance(), []
for imports, cell in json.load(sys.stdin):
    shell.run_cell(imports)
    start = time.process_time()
    verdict = shell.run_cell(cell, store_history=True).result
    seconds.append(time.process_time() - start)
    assert verdict.passed and not verdict.record.warning
print(json.dumps(seconds))
"""
BUILD_THE_SITE = "import sys, pathlib; from website import live; live.build(pathlib.Path(sys.argv[1]), sys.argv[2:])"
CLICK_AND_WAIT = """(cell) => new Promise((resolve) => {
  const start = performance.now();
  new MutationObserver(() => "running" in cell.dataset || resolve((performance.now() - start) / 1000))
    .observe(cell, { attributeFilter: ["data-running"] });
  cell.querySelector(".workbench .primary").click();
})"""


def imports_and_solution(task: Task) -> tuple[str, str]:
    cell = answer_cells.solved(task)
    return "\n".join(line for line in cell.splitlines() if line.startswith("from ")), cell


def run_python(checkout: Path, *arguments: str, given: str = "") -> str:
    """Run Python with the package of a checkout, in an empty folder. Return what it prints."""
    environment = os.environ | {"PYTHONPATH": os.pathsep.join((str(checkout), str(checkout / "tests")))}
    with tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, "-c", *arguments]
        return subprocess.check_output(command, input=given, cwd=folder, env=environment, encoding="utf-8")


def in_a_shell(checkout: Path, tasks: list[Task]) -> list[float]:
    output = run_python(checkout, IN_A_SHELL, given=json.dumps([imports_and_solution(task) for task in tasks]))
    return json.loads(output.splitlines()[-1])


def on_a_page(site: Path, tasks: list[Task]) -> list[float]:
    seconds = []
    with sync_playwright() as playwright, live.serving(site) as server:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = browser.new_page(reduced_motion="reduce", service_workers="block")
        page.goto(f"{server.address}{tasks[0].lesson}.html")
        for task in tasks:
            bench = Bench(page, task.cell)
            imports, cell = imports_and_solution(task)
            bench.field.fill(imports)
            bench.run()
            bench.field.fill(cell)
            wait_until_browser_rests()
            seconds.append(bench.root.evaluate(CLICK_AND_WAIT))
            expect(bench.outputs).to_contain_text("✓")
    return seconds


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--alone", action="store_true")
    parser.add_argument("--site", action="store_true")
    parser.add_argument("--lessons", nargs="+", default=sorted({task.lesson[:2] for task in TASKS}))
    options = parser.parse_args()
    groups = defaultdict(list)
    for task in TASKS:
        if task.lesson[:2] in options.lessons:
            groups[task.name if options.alone else task.lesson].append(task)
    places, measure = [options.other.resolve(), HERE], in_a_shell
    rows = []
    with tempfile.TemporaryDirectory() as folder:
        if options.site:
            sites = [Path(folder, "other"), Path(folder, "this")]
            for checkout, site in zip(places, sites, strict=True):
                run_python(checkout, BUILD_THE_SITE, str(site), *options.lessons)
            places, measure = sites, on_a_page
        print(f"{'':18}{'other':>8}{'this':>8}{'ratio':>8}")
        for tasks in groups.values():
            rounds = [[measure(place, tasks) for place in places] for _ in range(options.rounds)]
            for number, task in enumerate(tasks):
                rows.append([median(both[side][number] for both in rounds) for side in (0, 1)])
                print_row(task.name, *rows[-1])
    print_row("median", *map(median, zip(*rows, strict=True)))


def print_row(name: str, other: float, this: float) -> None:
    print(f"{name:18}{other:8.2f}{this:8.2f}{this / other:8.2f}", flush=True)


if __name__ == "__main__":
    main()
