"""A short run of the clicker, on a story of each kind and a question. `python -m browser.clicker` makes a long one."""

import pytest

from browser.clicker import Findings, click_at_random
from browser.driver import Page
from browser.jupyter import Jupyter
from browser.notebook import LAPTOP, Notebook

pytestmark = pytest.mark.browser


def test_random_presses_cause_no_error_and_no_text_that_contradicts_the_picture(page: Page, jupyter: Jupyter) -> None:
    page.set_viewport_size(LAPTOP)
    notebook = Notebook(page, jupyter, jupyter.root / "lessons" / "00-start-here.ipynb")
    findings = Findings()

    for cell, presses in {"start-backup-lab": 20, "start-two-lab": 6, "tour-repair-lab": 10}.items():
        notebook.run_cell(cell)
        click_at_random(notebook, cell, seed=1, presses=presses, findings=findings)

    assert findings.faults == []
    assert findings.off_the_story > 0
    assert findings.with_story_text > 0
