"""Press the controls of a lesson's widgets at random, and look for errors and for texts that contradict the picture.

    python -m browser.clicker SEED [PRESSES]    # in the folder tests; shares the presses among lessons 00 to 07

A story is first played as it is meant, to learn which picture belongs to each of its texts. If such a text later stands
above other servers, logs or customers, that counts as a contradiction. A seed fixes the choices, but not their timing.
"""

import math
import random
import re
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from browser.chromium import ARGUMENTS, find_chromium
from browser.driver import Locator, sync_playwright
from browser.fast_forward import fast_forward
from browser.jupyter import running_jupyter
from browser.key_steps import follow_key_steps
from browser.notebook import LAPTOP, Notebook

_LOOK = (Path(__file__).with_suffix(".js")).read_text(encoding="utf-8")
_JUNK = re.compile(r"undefined|NaN|\[object|\bnull\b")
_PYTHON = re.compile(r"\w\.\w+\(|\w_\w+\(")
_SHARE_OF_DOUBLE_CLICKS = 0.1
_MOST_MOVES = 20
_WIDGETS_IN_00_TO_07 = 70  # about

Sight = dict[str, Any]
"""What clicker.js sees of a widget."""


@dataclass
class Findings:
    """What went wrong, and how much was tried."""

    faults: list[str] = field(default_factory=list)
    presses: int = 0
    with_story_text: int = 0
    off_the_story: int = 0


def click_at_random(notebook: Notebook, cell: str, seed: int, presses: int, findings: Findings) -> None:
    """Press the controls of the widget below a cell that has run."""
    widget = notebook.cell(cell).locator(".raft-lab[data-settled]").first
    widget.evaluate("(root) => root.scrollIntoView({ block: 'start' })")
    picture_of_text = _play_the_story(widget)
    dice = random.Random(f"{seed} {cell}")
    sight: Sight = widget.evaluate(_LOOK)
    for _ in range(presses):
        if not sight["controls"]:
            return  # a question that has been answered, or a picture without controls
        [control] = dice.choices(sight["controls"], [one["weight"] for one in sight["controls"]])
        x = control["x"] + control["range"] * dice.uniform(-0.45, 0.45)
        notebook.page.mouse.click(x, control["y"], click_count=2 if dice.random() < _SHARE_OF_DOUBLE_CLICKS else 1)
        sight = widget.evaluate(_LOOK)
        findings.presses += 1
        findings.with_story_text += sight["story"] in picture_of_text
        findings.off_the_story += sight["hasLeftStory"]
        findings.faults += [f"{cell}, after {control['name']!r}: {fault}" for fault in _faults(sight, picture_of_text)]


def _play_the_story(widget: Locator) -> dict[str, list[str]]:
    """Play a widget's story, if it has one, and start it again. Return the picture that belongs to each text."""
    if not widget.locator(".rl-tour").count():
        return {}
    pictures = {}
    for _ in range(_MOST_MOVES):
        sight: Sight = widget.evaluate(_LOOK, True)
        pictures[sight["story"]] = sight["picture"]
        widget.locator(".rl-strip-button").first.click()  # a wrong choice is not offered again at once
        if sight["hasEnded"]:
            break
        follow_key_steps(widget)
    return pictures


def _faults(sight: Sight, picture_of_text: dict[str, list[str]]) -> list[str]:
    faults = list(sight["errors"])
    if junk := _JUNK.search(sight["words"]):
        faults.append(f"the widget says {junk[0]!r}")
    if _PYTHON.search(sight["refusal"]):
        faults.append(f"a refusal names Python: {sight['refusal']}")
    if sight["isMenuCutOff"]:
        faults.append("the menu does not fit the screen")
    expected = picture_of_text.get(sight["story"], sight["picture"])
    if expected != sight["picture"] and not sight["isBusy"]:
        faults.append(f"{sight['story']!r} belongs to {expected}, but stands above {sight['picture']}")
    return faults


def main(seed: int, presses: int = 1000) -> None:
    findings = Findings()
    with tempfile.TemporaryDirectory() as home, running_jupyter(Path(home)) as jupyter, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(), args=ARGUMENTS)
        page = fast_forward(browser.new_page(viewport=LAPTOP, reduced_motion="reduce"))
        for lesson in sorted((jupyter.root / "lessons").glob("0[0-7]-*.ipynb")):
            notebook = Notebook(page, jupyter, lesson)
            for cell, _, widget in notebook.run_one_by_one():
                if widget:
                    click_at_random(notebook, cell, seed, math.ceil(presses / _WIDGETS_IN_00_TO_07), findings)
            findings.faults += notebook.errors()
            jupyter.stop_kernels()
            print(lesson.name, findings, flush=True)
    sys.exit("\n".join(findings.faults) or None)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
