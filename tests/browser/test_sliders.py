"""The sliders of the guide to experiments leave no old labs in the kernel."""

from pathlib import Path

import pytest

from browser.notebook import Notebook, write_notebook
from manual.examples import examples_of

pytestmark = pytest.mark.browser

GUIDE = Path(__file__).parents[2] / "lessons" / "manual" / "experiments.md"
OPEN_LABS = "sum(hasattr(each, 'own_id') for each in ipywidgets.widgets.widget._instances.values())"


def open_sliders(page, jupyter):
    [code] = [each.code for each in examples_of(GUIDE.read_text(encoding="utf-8")) if "@interact" in each.code]
    imports = "import ipywidgets\nfrom raft_lab import Cluster, Timing\n"
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, imports + code))
    notebook.run_all()
    return notebook


def move(page, notebook, number):
    """Set the loss to 10 %, or back to 0."""
    loss = 0 if number % 2 else 0.1
    readout = page.locator(".widget-readout").first
    readout.fill(str(loss))
    readout.press("Enter")
    notebook.await_in_kernel(f"two_seconds.widget.kwargs['loss'] == {loss}")


def test_only_the_latest_lab_stays_open_and_it_works(page, jupyter):
    notebook = open_sliders(page, jupyter)
    for number in range(2):
        move(page, notebook, number)
    notebook.await_in_kernel(f"{OPEN_LABS} == 1")
    before = notebook.lab().step
    assert notebook.lab().press_step() > before
