"""A notebook that an earlier version saved, whose labs draw the servers in a ring.

A saved lab contains its script and its style sheet, so it looks as it did until its cell runs again. The file was saved
in JupyterLab with the commit in its name. Never save it again with newer code.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import Notebook
from raft_lab.view.lab import Lab

pytestmark = [
    pytest.mark.browser,
    pytest.mark.usefixtures("own_page"),  # the old style sheet stays on the page
]

SAVED = Path(__file__).parent / "saved" / "4ae26ec0.ipynb"
LAST_STEP = 17
"""The first lab is at this step: S1 leads, S2 has crashed, and S3 is cut off. The second lab asks a question."""


def old_notebook() -> dict[str, Any]:
    """Return the content of the saved file."""
    content: dict[str, Any] = json.loads(SAVED.read_text(encoding="utf-8"))
    return content


def opened(page: Page, jupyter: Jupyter, content: dict[str, Any]) -> Notebook:
    """Open a notebook without running it. It is trusted, as on its author's machine: otherwise, labs are previews."""
    path = jupyter.scratch
    path.write_text(json.dumps(content), encoding="utf-8")
    jupyter.trust(path)
    return Notebook(page, jupyter, path)


@pytest.mark.nightly
def test_the_new_script_draws_every_step_of_an_old_tape(page: Page, jupyter: Jupyter) -> None:
    content = old_notebook()
    for model in content["metadata"]["widgets"]["application/vnd.jupyter.widget-state+json"]["state"].values():
        model["state"]["_esm"] = str(Lab._esm)
    notebook = opened(page, jupyter, content)

    lab = notebook.lab(0)
    expect(lab.root.locator(".rl-stage")).to_be_visible()
    expect(lab.server("S2")).to_have_attribute("data-crashed", "true")
    expect(lab.root.locator('.rl-cell[data-index="2"]').first).to_contain_text("Ben")
    assert lab.leaders() == ["S1"]
    for step in reversed(range(LAST_STEP)):
        lab.press("Back")
        lab.expect_step(step)
        expect(lab.root.locator(".rl-server")).to_have_count(3)
        expect(lab.root.locator(".rl-headline")).not_to_be_empty()
        expect(lab.root).not_to_contain_text("undefined")

    asking = notebook.lab(1)
    assert sorted(asking.leaders()) == ["S1", "S3"]
    asking.root.get_by_role("radio", name="Nothing, until").check()
    asking.press("Check")
    expect(asking.root.locator(".rl-ask-verdict")).to_contain_text("Right.")
