"""Records a student's `my-lessons` after a first day in JupyterLab, with the checkout of this file. See README.md."""

import shutil
import sys
import tempfile
from pathlib import Path

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import sync_playwright
from compatibility.coursework import progress_in
from compatibility.make_saved import write_json
from journeys.checkouts import Checkout, command_in_the_readme
from journeys.test_student import REPLICATION, do_half_of_lesson_01, play_five_minutes_of_the_tour
from journeys.visits import visiting
from lessons.using import reword


def first_day(checkout: Checkout) -> Path:
    """Play a part of the tour, solve an exercise of lesson 01, and take notes. Return the student's folder."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        with checkout.sitting(command_in_the_readme("first command")) as jupyter, visiting(browser, jupyter) as visit:
            play_five_minutes_of_the_tour(visit)
            do_half_of_lesson_01(visit)
    reword(jupyter.root / REPLICATION, "My note.")
    (jupyter.root / "notes.md").write_text("Ask about split votes in the café.\n", encoding="utf-8")
    return jupyter.root


if __name__ == "__main__":
    saved = Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as home:
        folder = first_day(Checkout(Path(home)))
        shutil.copytree(folder, saved / "my-lessons", ignore=shutil.ignore_patterns("images", ".ipynb_checkpoints"))
        write_json(saved / "my-lessons.json", progress_in(folder, ["TALLY"]))
