"""Notebooks that are opened again without their kernels, with JupyterLab's default settings."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from nbconvert import HTMLExporter
from traitlets.config import Config

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import Notebook

pytestmark = pytest.mark.browser

VIEW = "application/vnd.jupyter.widget-view+json"
GIVE_UP_TOO_EARLY = """
const sleep = window.setTimeout;
window.setTimeout = (then, ms, ...more) => {
  const wake = () => (window.raftLabModules ? then() : sleep(wake, 100));
  return ms === 100 ? sleep(wake, 100) : sleep(then, ms, ...more);
};
"""
"""JupyterLab looks for a widget every 100 ms for two seconds. Now it sleeps until the widget is there, and gives up."""


@pytest.mark.nightly
def test_labs_and_a_slider_reopen_from_a_small_file_in_the_format_of_ipywidgets(
    open_notebook: Callable[..., Notebook],
) -> None:
    notebook = open_notebook(
        "from raft_lab import Cluster\none, two = Cluster(5, seed=7), Cluster(3, seed=1)",
        "one.step(20)\none.lab()",
        "two.lab()",
        "from ipywidgets import interact\ninteract(lambda size=3: print('majority:', size // 2 + 1));",
    )
    notebook.lab(1).press_step()
    notebook.await_in_file(holds_step_1)
    saved = notebook.save()
    assert all(isinstance(cell["outputs"][0]["data"][VIEW]["model_id"], str) for cell in saved["cells"][1:])
    assert notebook.path.stat().st_size < 300_000  # the script alone has nearly 250 kB
    without_widgets = HTMLExporter(Config({"ClearMetadataPreprocessor": {"enabled": True}}))
    page, _ = without_widgets.from_filename(str(notebook.path))
    assert page.count('src="data:image/svg+xml;base64,') == 2  # a picture of each lab

    notebook = notebook.reopen()
    for number, last in enumerate((20, 1)):
        lab = notebook.lab(number)
        lab.expect_step(last)
        lab.press("Back")
        lab.expect_step(last - 1)
        lab.press("End")
        lab.expect_step(last)
    notebook.page.wait_for_timeout(1500)
    notebook.save()
    notebook.lab(0).press("Back")
    notebook.page.wait_for_function("jupyterapp.shell.currentWidget.context.model.dirty")  # so the move gets saved
    notebook.rewrite("cell-1", "")  # this lab had the only copy of the script
    notebook.await_in_file(holds_step_1)  # a lab stores its position after a delay

    notebook.page.goto("about:blank")  # a new page has no copy either
    notebook = notebook.reopen()
    notebook.lab(0).expect_step(1)
    expect(notebook.cell("cell-3").get_by_role("slider")).to_be_visible()
    expect(notebook.cell("cell-3")).to_contain_text("majority: 2")
    box = notebook.cell("cell-3").locator(".widget-interact")
    assert box.evaluate("(box) => getComputedStyle(box, '::after').content") == '"To use the slider, run this cell."'


@pytest.mark.nightly
def test_a_lab_is_displayed_even_if_jupyterlab_gives_up_when_it_appears(
    own_page: Page, open_notebook: Callable[..., Notebook], jupyter: Jupyter
) -> None:
    notebook = open_notebook("from raft_lab import Cluster\nCluster(3).lab()")
    notebook.lab()
    notebook.save()
    own_page.goto("about:blank")
    jupyter.stop_kernels()
    own_page.add_init_script(GIVE_UP_TOO_EARLY)

    Notebook(own_page, jupyter, notebook.path).lab().expect_step(0)


def holds_step_1(saved: dict[str, Any]) -> bool:
    """Return whether the run and the picture of the second lab are at step 1."""
    output = saved["cells"][2]["outputs"][0]["data"]
    widgets = saved["metadata"]["widgets"]["application/vnd.jupyter.widget-state+json"]["state"]
    return widgets[output[VIEW]["model_id"]]["state"]["tape"]["cursor"] == 1 and "Step 1, " in "".join(
        output["text/plain"]
    )
