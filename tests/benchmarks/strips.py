"""What the rules of a lesson cost, in a real JupyterLab: python -m benchmarks.strips 01.

First, a new kernel makes and shows the lesson's cards, after the imports that a first lab needs anyway. That plays
both runs of every clause. Then each clause is struck out in turn, and timed until the browser has painted its strip.
For comparison, a click on the barest widget goes to Python and comes back as a text. Numbers are milliseconds.
"""

import statistics
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import sync_playwright

from benchmarks.click_latency import BARE, MEASURE, WITHOUT_DELAY
from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from browser.jupyter import running_jupyter
from browser.notebook import Notebook, write_notebook

ROUNDS = 5
CARDS = """
import time
from raft_lab import course
from raft_lab.course.scenes import membership

display(membership.jonas_switches_directly())
began = time.perf_counter()
from raft_lab.course.clauses.catalogue import course_rules
for rule in course_rules():
    if rule.lesson == "{lesson}":
        display(course.rule(rule.name))
cards_ms = (time.perf_counter() - began) * 1000
"""
CLICKS = """async (rounds) => {
  const took = { "a clause, until its strip is painted": [], "the bare widget's button": [] };
  const [strips, bare] = Object.values(took);
  const painted = async (element, button) => {
    button.scrollIntoView({ block: "center" });
    await rest(100);
    const began = performance.now();
    await seenChange(element, (each) => each.textContent, () => button.click());
    await nextFrame();
    return performance.now() - began;
  };
  for (let round = 0; round < rounds; round++) {
    for (const clause of document.querySelectorAll(".strip-clause")) {
      strips.push(await painted(clause.closest(".strip-card"), clause));
      bare.push(await painted(document.querySelector("output.bare-answer"), document.querySelector("button.bare")));
    }
  }
  return took;
}"""


def main(lesson: str = "01") -> None:
    """Measure once and print the results."""
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(HOW_TO_GET_ONE)
    with (
        tempfile.TemporaryDirectory() as home,
        running_jupyter(Path(home), Path(sys.executable), WITHOUT_DELAY) as jupyter,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=chromium, args=ARGUMENTS) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 650})
        cell = CARDS.format(lesson=lesson) + BARE
        notebook = Notebook(page, jupyter, write_notebook(jupyter.root / "strips.ipynb", cell))
        notebook.run_all()
        page.locator("button.bare").wait_for()
        print(f"making the lesson's cards: {notebook.value('cards_ms'):.0f}   (goal: at most 2000)")
        page.evaluate(f"() => {{ {MEASURE} }}")
        for name, took in page.evaluate(CLICKS, ROUNDS).items():
            print(f"{name}: median {statistics.median(took):.0f}, most {max(took):.0f}, in {len(took)} clicks")


if __name__ == "__main__":
    main(*sys.argv[1:])
