"""In a real JupyterLab, a report quotes a log as it was written."""

import pytest

from browser.driver import expect
from browser.notebook import Notebook, write_notebook

pytestmark = pytest.mark.browser

WORDS = "Failed to heartbeat to 10.0.0.2:8300: lookup $HOST_A.$ZONE_B: no such host"
REPORT_AND_FORMULA = """
from IPython.display import HTML
from raft_lab import replay

display(replay("dollars.log"), HTML("<p id='formula'>$x^2$</p>"))
"""


def test_dollar_signs_in_a_log_are_no_formula(page, jupyter):
    (jupyter.root / "dollars.log").write_text(f"2024/02/01 09:00:02 [ERR] raft: {WORDS}\n", encoding="utf-8")
    notebook = Notebook(page, jupyter, write_notebook(jupyter.root / "dollars.ipynb", REPORT_AND_FORMULA))
    notebook.run_all()

    expect(page.locator("#formula mjx-container")).to_have_count(1)  # so MathJax has done its work
    expect(page.locator(".jp-OutputArea").first).to_contain_text(WORDS)
