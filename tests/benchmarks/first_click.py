"""What the first picture and the first click that needs Python cost on lesson 01's page, and in JupyterLite.

`python -m benchmarks.first_click SITE [ROUNDS]`, on Linux. SITE comes from `raft-lab site SITE --pyodide FOLDER`, and
`python -m website.pyodide FOLDER` makes that copy of Pyodide. Its stand-ins for pandas and numpy are tiny, so real
readers wait longer for JupyterLite than we measure. `--jupyterlite OTHER_SITE` takes JupyterLite from another site.

Each visit has a new browser with an empty profile. The server is on loopback, and compresses like GitHub Pages.
Processor time is that of all the browser's processes, and depends less on other programs than wall time does.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import re
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from playwright.sync_api import Page, Playwright, sync_playwright

from browser.chromium import ARGUMENTS, find_chromium
from website import live
from website.try_out import PATIENCE_MS, find_out

LESSON = "01-leader-election"
LAB = ".raft-lab[data-step]"
MAX_PICTURE_BYTES, MAX_CLICK_BYTES, MIN_SPEEDUP = 200_000, 6_000_000, 6
NOTE_FIRST_PICTURE = f"""new MutationObserver((_, observer) => {{
  if (!document.querySelector("{LAB}")) return;
  window.drawnAt = performance.now();
  observer.disconnect();
}}).observe(document, {{ subtree: true, childList: true, attributeFilter: ["data-step"] }})"""
BYTES_UNTIL_PICTURE = """() => performance.getEntries()
  .filter((file) => file.encodedBodySize && file.responseEnd <= window.drawnAt)
  .reduce((sum, file) => sum + file.encodedBodySize, 0)"""


class Cost(NamedTuple):
    """What a visit has cost until its click was answered."""

    wall_s: float
    processor_s: float
    size: float
    size_until_picture: float

    def __str__(self) -> str:
        return f"{self.wall_s:5.1f} s wall, {self.processor_s:5.1f} s processor, {self.size / 1e6:5.2f} MB"


def browser_seconds() -> float:
    """Return the processor time of the browser's processes below this one, including those that have ended."""
    children: dict[int, list[int]] = {}
    ticks = {}
    for file in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            name, _, rest = file.read_text(encoding="utf-8", errors="replace").rpartition(")")
            fields, process = rest.split(), int(file.parent.name)
            children.setdefault(int(fields[1]), []).append(process)
            ticks[process] = sum(map(int, fields[11:15])) if "chrom" in name else 0
    ours = [os.getpid()]
    for process in ours:
        ours.extend(children.get(process, []))
    return sum(ticks[process] for process in ours) / os.sysconf("SC_CLK_TCK")


def wait_until_browser_rests() -> None:
    for _ in range(30):
        before = browser_seconds()
        time.sleep(1)
        if browser_seconds() - before < 0.03:
            return


def click_on_the_page(page: Page, address: str) -> None:
    page.goto(f"{address}{LESSON}.html", wait_until="commit")
    find_out(page.locator(f"#l1-first-lab {LAB}"))
    assert page.get_attribute("html", "data-python") == "ready", "a recording has answered"


def click_in_jupyterlite(page: Page, address: str) -> None:
    page.goto(f"{address}lab/index.html?path={LESSON}.ipynb", wait_until="commit")
    cell = page.locator(".jp-Notebook .jp-CodeCell", has_text="five_servers_start")  # at first, there is an empty cell
    while not re.search(r"[*\d]", cell.locator(".jp-InputPrompt").inner_text()):  # keys can come too early
        cell.click()
        page.keyboard.press("Shift+Enter")
        page.wait_for_timeout(300)
    find_out(page.locator(f".jp-OutputArea {LAB}").first)


def measure(playwright: Playwright, site: Path, click: Callable[[Page, str], None]) -> Cost:
    browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
    with browser, live.serving(site) as server:
        server.compress_ahead()
        page = browser.new_page(viewport={"width": 1280, "height": 800}, reduced_motion="reduce")
        page.set_default_timeout(PATIENCE_MS)
        page.add_init_script(NOTE_FIRST_PICTURE)
        wait_until_browser_rests()
        wall_s, processor_s = time.monotonic(), browser_seconds()
        click(page, server.address)
        wall_s, processor_s = time.monotonic() - wall_s, browser_seconds() - processor_s
        return Cost(wall_s, processor_s, sum(size for _, size in server.sent), page.evaluate(BYTES_UNTIL_PICTURE))


def median(costs: list[Cost]) -> Cost:
    return Cost(*map(statistics.median, zip(*costs, strict=True)))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("site", type=Path)
    parser.add_argument("rounds", type=int, nargs="?", default=3)
    parser.add_argument("--jupyterlite", type=Path, metavar="OTHER_SITE")
    options = parser.parse_args()
    on_pages, in_notebooks = [], []
    with sync_playwright() as playwright:
        for _ in range(options.rounds):
            on_pages.append(measure(playwright, options.site, click_on_the_page))
            in_notebooks.append(measure(playwright, options.jupyterlite or options.site, click_in_jupyterlite))
            print(f"page: {on_pages[-1]}    JupyterLite: {in_notebooks[-1]}", flush=True)
    page, notebook = median(on_pages), median(in_notebooks)
    by_wall, by_processor = notebook.wall_s / page.wall_s, notebook.processor_s / page.processor_s
    goals = {
        f"first picture after {page.size_until_picture / 1e3:.0f} kB": page.size_until_picture <= MAX_PICTURE_BYTES,
        f"first click answered after {page.size / 1e6:.2f} MB": page.size <= MAX_CLICK_BYTES,
        f"JupyterLite needs {by_wall:.1f} times the wall time": by_wall >= MIN_SPEEDUP,
        f"JupyterLite needs {by_processor:.1f} times the processor time": by_processor >= MIN_SPEEDUP,
    }
    for median_result, is_met in goals.items():
        print(f"{'met   ' if is_met else 'MISSED'} {median_result}")
    return int(not all(goals.values()))


if __name__ == "__main__":
    sys.exit(main())
