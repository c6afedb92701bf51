"""A part of the tour as a talk. `python -m browser.talk` gives all of it."""

import re
import shutil

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import Notebook
from browser.talk import Talk
from lessons.cells import TOUR
from lessons.using import editing

pytestmark = pytest.mark.browser


def give_a_part_as_a_talk(lesson: Notebook) -> None:
    """Press only Page Down, from a question to the line to repair. Each press shows one new thing."""
    for cell in ("tour-votes-lab", "tour-repair-lab", "tour-rule-lab"):
        lesson.run_cell(cell)
        lesson.cell(cell).locator(".raft-lab[data-settled]").first.wait_for()
    talk = Talk(lesson, "tour-votes-lab")
    seen = [talk.words, talk.forward()]
    key_steps = int(re.search(r"step 1 of (\d+)", seen[-1])[1])
    wanted = [
        "guess first",
        *(f"step {number} of" for number in range(1, key_steps)),
        "What happened",
        *("Every future leader has every committed entry.", "What if the logs differ?"),
        *("move 1 of 2", "move 2 of 2", "the end", "Repair one line of Raft", "# repair this line"),
    ]

    seen += [talk.forward() for _ in wanted[2:]]
    assert [words for words, screen in zip(wanted, seen, strict=True) if words not in screen] == []
    assert sum("What happened" in screen for screen in seen) == 1

    way_back = wanted[-2 : key_steps - 1 : -1]
    assert [words for words in way_back if words not in talk.back()] == []
    talk.leave()
    expect(lesson.page.get_by_text("What happened").first).to_be_in_viewport()


def test_a_remote_gives_a_talk(page: Page, jupyter: Jupyter) -> None:
    with editing(shutil.copy(TOUR, jupyter.scratch)) as tour:  # on a long page, each press takes much longer
        cells = ("start-backup-lab", "tour-votes", "tour-repair", "tour-rule")
        tour["cells"] = [cell for cell in tour["cells"] if cell["id"].startswith(cells)]
    lesson = Notebook(page, jupyter, jupyter.scratch)
    give_a_part_as_a_talk(lesson)
    assert lesson.errors() == []
