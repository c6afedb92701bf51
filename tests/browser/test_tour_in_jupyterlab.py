"""A short visit of the tour. `python -m browser.talk` and `python -m browser.clicker` make long ones."""

import re
import shutil

import pytest

from browser.clicker import Findings, click_at_random
from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import LAPTOP, Notebook
from browser.talk import Talk
from lessons.cells import TOUR

pytestmark = pytest.mark.browser


def give_a_part_as_a_talk(lesson: Notebook) -> None:
    """Press only Page Down, from the sale to the line to repair. Each press shows one new thing."""
    for cell in ("tour-sale-lab", "tour-votes-lab", "tour-repair-lab", "tour-rule-lab"):
        lesson.run_cell(cell)
        lesson.cell(cell).locator(".raft-lab[data-settled]").first.wait_for()
    talk = Talk(lesson, "tour-sale-lab")
    seen = [talk.forward() for _ in range(5)]
    key_steps = int(re.search(r"step 1 of (\d+)", seen[-1])[1])
    wanted = [
        *("move 2 of 3", "move 3 of 3", "the end", "guess first"),
        *(f"step {number} of" for number in range(1, key_steps)),
        "What happened",
        *("Every future leader has every committed entry.", "What if the logs differ?"),
        *("move 1 of 2", "move 2 of 2", "the end", "Repair one line of Raft", "# repair this line"),
    ]

    seen += [talk.forward() for _ in wanted[5:]]
    assert [words for words, screen in zip(wanted, seen, strict=True) if words not in screen] == []
    assert sum("What happened" in screen for screen in seen) == 1

    seen_again = [talk.back() for _ in wanted[3:]]
    assert [words for words, screen in zip(wanted[-2::-1], seen_again, strict=False) if words not in screen] == []
    talk.leave()
    expect(lesson.page.get_by_text("How many does it get").first).to_be_in_viewport()


def press_at_random(lesson: Notebook) -> None:
    """Try a story of each kind, and a question."""
    lesson.page.set_viewport_size(LAPTOP)
    findings = Findings()
    for cell, presses in {"start-backup-lab": 20, "start-two-lab": 6, "tour-repair-lab": 10}.items():
        lesson.run_cell(cell)
        click_at_random(lesson, cell, seed=1, presses=presses, findings=findings)

    assert findings.faults == []
    assert findings.off_the_story > 0
    assert findings.with_story_text > 0


def test_a_remote_gives_a_talk_and_random_presses_cause_no_contradiction(page: Page, jupyter: Jupyter) -> None:
    lesson = Notebook(page, jupyter, shutil.copy(TOUR, jupyter.scratch))
    give_a_part_as_a_talk(lesson)
    press_at_random(lesson)
    assert lesson.errors() == []
