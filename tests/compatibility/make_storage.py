"""Records what a browser keeps for the site and the game, with the raft_lab that it finds. See README.md."""

import json
import sys
import tempfile
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Page, sync_playwright
from compatibility.make_saved import write_json
from compatibility.scripts import page_with_scripts
from grading.handed_in import cell, notebook
from website import live
from website.reader import solve

WIN_TWO_LEVELS = """async () => {
  const { Memory } = await import("./view/static/game/memory.js");
  const memory = new Memory({});
  memory.noteWin(0, 4);
  memory.noteWin(3, 6);
  memory.noteSeen("send");
  return { ...localStorage };
}"""
COPY_A_LESSON = "async (lesson) => (await import('./tools/website/static/notebook/merge.js')).freshCopy(lesson)"


def work_on_lesson_07(page: Page) -> dict[str, str]:
    """Answer a question and solve an exercise on a real site. Return the browser's storage."""
    with tempfile.TemporaryDirectory() as place, live.serving(live.build(Path(place), ["07"])) as server:
        page.goto(f"{server.address}07-kubernetes.html")
        page.locator("#l7-token-ask").get_by_text("The resourceVersion at which").click()
        solve(page, "may-write")
        page.wait_for_function("Object.keys(localStorage).some((key) => key.includes('my_raft'))")
        return page.evaluate("({ ...localStorage })")


if __name__ == "__main__":
    folder = Path(sys.argv[1], "browser")
    lesson = json.loads(notebook([cell("untouched", "seat = 14  # ✓"), cell("edited", "buyer = None")]))
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        write_json(folder / "site.json", work_on_lesson_07(browser.new_page(service_workers="block")))
        with page_with_scripts(browser) as page:
            write_json(folder / "game.json", page.evaluate(WIN_TWO_LEVELS))
            write_json(folder / "copy.ipynb", page.evaluate(COPY_A_LESSON, lesson))
