"""How long a reader waits in "Safe or not?", in a real JupyterLab: python -m benchmarks.safe_or_not.

The first question is timed from running the cell in a new kernel, and each later one from the click on "Next". Beside
these stands level 3 of the game, which has the same picture.
"""

import os
import statistics
import tempfile
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from benchmarks.shifts import MS_UNTIL_PAINTED
from browser.chromium import ARGUMENTS, find_chromium
from browser.jupyter import Jupyter, running_jupyter
from browser.notebook import Notebook, write_notebook

MAX_FIRST_MS, MAX_NEXT_MS = 2000, 500
QUESTIONS = 40
_OPEN_QUESTION = '.rl-game[data-phase="playing"] [data-move]'


def first_ms(page: Page, jupyter: Jupyter, name: str, code: str) -> float:
    Notebook(page, jupyter, write_notebook(jupyter.root / f"{name}.ipynb", code))
    return page.evaluate(MS_UNTIL_PAINTED, ["run", _OPEN_QUESTION])


def next_ms(page: Page) -> float:
    for name in ("Hint", "Show all"):
        page.get_by_role("button", name=name).click()
    page.get_by_role("button", name="Skip").or_(page.get_by_role("button", name="Next", exact=True)).wait_for()
    if (skip := page.get_by_role("button", name="Skip")).count():
        skip.click()
    return page.evaluate(MS_UNTIL_PAINTED, [".rl-game .rl-main", _OPEN_QUESTION])


def main() -> None:
    os.environ.pop("_RAFT_LAB_PRACTICE_SEED", None)
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home)) as jupyter,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 650})
        level = first_ms(page, jupyter, "level", "import raft_lab\nraft_lab.play(3)")
        first = first_ms(page, jupyter, "practice", "from raft_lab import course\ncourse.safe_or_not()")
        later = [next_ms(page) for _ in range(QUESTIONS)]
    print(f"the first question after {first:.0f} ms, and level 3 after {level:.0f} ms")
    print(f"the next after {statistics.median(later):.0f} ms (median), at most {max(later):.0f} ms")
    raise SystemExit(first > MAX_FIRST_MS or max(later) > MAX_NEXT_MS)


if __name__ == "__main__":
    main()
