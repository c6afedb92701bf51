"""Check that a finished site works: `python -m website.try_out SITE`. The workflow runs this before it deploys.

It opens the lessons' pages until one has a lab that asks a question, answers it, and waits for Python's reply. Then it
starts that lesson's full notebook, and runs the first experiment. This needs Pyodide's CDN, unless the site was built
with `--pyodide`.
"""

from __future__ import annotations

import sys
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Locator, Page, sync_playwright
from raft_lab.base.lessons_folder import FREE_PLAY
from website.lessons import open_notebook, run_lesson
from website.live import serving
from website.pyodide import has_standins

PATIENCE_MS = 180_000
STEP_CHANGES = """(lab, [step, patienceMs]) => new Promise((resolve, reject) => {
  const check = () => lab.dataset.step !== step && resolve();
  new MutationObserver(check).observe(lab, { attributeFilter: ["data-step"] });
  check();
  setTimeout(() => reject(new Error("The lab did not answer the click.")), patienceMs);
})"""


def find_out(lab: Locator) -> None:
    """Answer a lab's question, press "Find out", and wait until the lab shows the next step."""
    step = lab.get_attribute("data-step")
    lab.get_by_role("radio").first.check()
    lab.get_by_role("button", name="Find out").click()
    lab.evaluate(STEP_CHANGES, [step, PATIENCE_MS])


def click_in_a_lab(page: Page, address: str, lessons: list[str]) -> str:
    """Make a click that needs Python on the first lesson's page that offers one. Return that lesson."""
    for lesson in lessons:
        page.goto(f"{address}{lesson}.html")
        page.locator("html[data-drawn]").wait_for()
        asking = page.locator(".raft-lab[data-step]", has=page.get_by_role("radio"))
        if asking.count():
            cell = asking.first.evaluate("(lab) => lab.closest('.cell').id")
            find_out(page.locator(f"[id='{cell}'] .raft-lab[data-step]").first)
            if page.get_attribute("html", "data-python") != "ready":  # the lab has only played its recording
                sys.exit(f"Python did not start on {lesson}.html.")
            return lesson
    sys.exit("No lesson has a lab that asks a question, so no click could be tried.")


def run_an_experiment(page: Page, address: str, site: Path) -> None:
    """Run the first lesson's cells that need the full notebook, as a reader does who follows the link to them."""
    lessons = sorted(path.stem for path in site.glob("files/*.ipynb") if b'"needs-notebook"' in path.read_bytes())
    if not lessons or has_standins(site):
        print("No experiment was tried: the site has none, or lacks the real pandas.")
        return
    for cell in run_lesson(page, address, lessons[0], experiments=True):
        if cell["error"] or not cell["ran"]:
            sys.exit(f"In {lessons[0]}, this cell ended with {cell['error'] or 'no result'}:\n{cell['source']}")
    print(f"notebook.html#{lessons[0]}: the experiment ran.")


def try_out(page: Page, site: Path) -> None:
    """Exit with a message, or raise an error, if the site does not work."""
    errors: list[str] = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    page.set_default_timeout(PATIENCE_MS)
    with serving(site) as server:
        lessons = sorted(path.stem for path in site.glob("files/*.ipynb") if path.name != FREE_PLAY)
        lesson = click_in_a_lab(page, server.address, lessons)
        if errors:
            sys.exit(f"A script failed: {errors[0]}")
        print(f"{lesson}.html: Python answered a click.", flush=True)
        open_notebook(page, server.address, lesson)
        print(f"notebook.html#{lesson}: Python started.")
        run_an_experiment(page, server.address, site)


if __name__ == "__main__":
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        try_out(browser.new_page(), Path(sys.argv[1]))
