"""How long a reader waits in a shift, in a real JupyterLab: python -m benchmarks.shifts [ROLE ...].

The first decision is timed from running the cell in a new kernel, and each later one from the click on "Next decision".
The reader takes one second for a verdict, and is wrong about half of the time. Beside these stands the first question
of `practice("win")`, which has to load as much of raft_lab.
"""

import os
import statistics
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from browser.chromium import ARGUMENTS, find_chromium
from browser.jupyter import Jupyter, running_jupyter
from browser.notebook import Notebook, write_notebook
from raft_lab.course.shifts.roles import ROLES

MAX_FIRST_MS, MAX_NEXT_MS = 2000, 200
READING_MS = 1000
DECISIONS = 20
MS_UNTIL_PAINTED = """async ([start, selector]) => {
  const nextPainting = () => new Promise((painted) => requestAnimationFrame(() => setTimeout(painted)));
  const began = performance.now();
  if (start === "run") jupyterapp.commands.execute("notebook:run-all-cells");
  else document.querySelector(start).click();
  do await nextPainting(); while (!document.querySelector(selector));
  return performance.now() - began;
}"""


def first_ms(page: Page, jupyter: Jupyter, kind: str) -> float:
    path = write_notebook(jupyter.root / f"{kind}.ipynb", f"from raft_lab import course\ncourse.practice({kind!r})")
    Notebook(page, jupyter, path)
    return page.evaluate(MS_UNTIL_PAINTED, ["run", "button.shift-option, .pr-board"])


def later_ms(page: Page) -> list[float]:
    times = []
    while len(times) < DECISIONS:
        page.locator("button.shift-option").first.click()
        page.wait_for_timeout(READING_MS)
        times.append(page.evaluate(MS_UNTIL_PAINTED, [".shift .rl-main", "button.shift-option"]))
    return times


def main() -> None:
    os.environ.pop("_RAFT_LAB_PRACTICE_SEED", None)
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home)) as jupyter,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 650})
        print(f"win: the first question after {first_ms(page, jupyter, 'win'):.0f} ms")
        are_quick = []
        for name in sys.argv[1:] or ROLES:
            first, later = first_ms(page, jupyter, name), later_ms(page)
            print(f"{name}: the first decision after {first:.0f} ms,", end=" ")
            print(f"the next after {statistics.median(later):.0f} ms (median), at most {max(later):.0f} ms", flush=True)
            are_quick.append(first <= MAX_FIRST_MS and max(later) <= MAX_NEXT_MS)
    raise SystemExit(not all(are_quick))


if __name__ == "__main__":
    main()
