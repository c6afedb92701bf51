"""The kernel's memory while a slider of `experiments.md` replaces its lab 200 times, in a real JupyterLab.

    python -m benchmarks.sliders [--keep]

With `--keep`, no lab is freed, as with plain ipywidgets.
"""

import sys
import tempfile
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import sync_playwright
from browser.jupyter import running_jupyter
from browser.test_sliders import OPEN_LABS, move, open_sliders

MEBIBYTES = "(__import__('gc').collect(), __import__('psutil').Process().memory_info().rss >> 20)[1]"


def main() -> None:
    with tempfile.TemporaryDirectory() as home, running_jupyter(Path(home)) as jupyter, sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS).new_page()
        notebook = open_sliders(page, jupyter)
        if "--keep" in sys.argv:
            notebook.kernel("import raft_lab.view.widget as module; module.note_shown = lambda lab: None")
        for moves in range(201):
            if moves % 50 == 0:
                print(f"{moves} moves: {notebook.value(MEBIBYTES)} MiB, {notebook.value(OPEN_LABS)} open labs")
            move(page, notebook, moves)


if __name__ == "__main__":
    main()
