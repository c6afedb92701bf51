"""A stage of the capstone that passes is the first thing that its student sees."""

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP
from course.pages import PLAIN
from raft_lab.course.capstone.stages import STAGES

pytestmark = [pytest.mark.browser, pytest.mark.nightly]


def test_the_row_of_stages_stays_in_view_although_the_notebook_had_no_widget_before(open_notebook, page):
    page.set_viewport_size(LAPTOP)
    later_stages = "\n".join(f"del Raft.{name}" for stage in STAGES[1:] for name in stage.needs)
    notebook = open_notebook(f"from raft_lab.course import YOUR_RAFT\n{PLAIN}\n{later_stages}", "pass", "pass")
    notebook.cell("cell-1").locator(".cm-content").fill("YOUR_RAFT.check(Raft)")

    page.keyboard.press("Shift+Enter")

    expect(page.locator(".raft-lab[data-settled]")).to_be_attached(timeout=60_000)
    expect(page.get_by_role("img", name="Stage 1, the voter: passed")).to_be_in_viewport(ratio=1)
