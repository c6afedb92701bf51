"""The lab in a JupyterLab whose environment differs from the kernel's, and in Notebook 7."""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

import needs
from browser.driver import Browser, Page, expect
from browser.jupyter import Jupyter, running_jupyter
from browser.notebook import LAPTOP, Notebook, close_notebooks, write_notebook
from lessons.cells import COURSE, code_cells
from sim.told import opens

pytestmark = pytest.mark.nightly

CELLS = (
    "from raft_lab import Cluster\ncluster = Cluster(3)\ncluster.lab()",
    "from raft_lab.view.questions import Option, Question\n"
    "from raft_lab.view.quiz import Quiz\n"
    "Quiz(Question('Is 1 < 2?', (Option('Yes', True, 'It is.'),)))",
)

WITHOUT_EXTENSIONS = """
const parse = JSON.parse;
JSON.parse = (text, ...more) => {
  const read = parse(text, ...more);
  if (read?.federated_extensions) read.federated_extensions = [];
  return read;
};
"""
"""JupyterLab finds no extensions, as if neither anywidget nor ipywidgets were installed in its environment."""


def test_without_anywidget_each_widget_says_where_to_find_help(browser: Browser, jupyter: Jupyter) -> None:
    page = browser.new_page()
    page.add_init_script(WITHOUT_EXTENSIONS)
    notebook = Notebook(page, jupyter, write_notebook(jupyter.root / "hosts.ipynb", *CELLS))
    notebook.run_all()

    expect(page.get_by_alt_text(opens("fresh", servers="3 servers"))).to_be_visible()
    expect(page.get_by_text("( ) Yes")).to_be_visible()
    expect(page.get_by_text("see “If labs have no buttons”")).to_have_count(2)
    page.close()
    jupyter.stop_kernels()


def test_the_lab_opens_if_jupyterlab_has_another_version_of_anywidget(
    open_notebook: Callable[..., Notebook], page: Page, jupyter: Jupyter
) -> None:
    jupyter.stop_kernels()  # the change must come before our imports, and must not reach the next test
    kernel_has_a_newer_one = (
        "from anywidget import AnyWidget\n"
        "AnyWidget._model_module_version.default_value = '~0.99.*'\n"
        "AnyWidget._view_module_version.default_value = '~0.99.*'\n"
    )
    assert open_notebook(kernel_has_a_newer_one + CELLS[0]).lab().press_step() == 1
    close_notebooks(page)
    jupyter.stop_kernels()


@pytest.fixture
def notebook_7(tmp_path: Path) -> Iterator[Jupyter]:
    """A server of its own: after it has shown Notebook 7, a server refuses some fonts of JupyterLab (403)."""
    needs.package("notebook")
    with running_jupyter(tmp_path) as running:
        yield running


def test_notebook_7_answers_clicks_keeps_the_lab_and_sets_a_lesson_like_a_book(
    browser: Browser, notebook_7: Jupyter
) -> None:
    page = browser.new_page(reduced_motion="reduce")
    path = write_notebook(notebook_7.root / "notebook-7.ipynb", CELLS[0])
    notebook = Notebook(page, notebook_7, path, "notebooks")
    notebook.run_all()
    lab = notebook.lab()
    lab.press_step()
    lab.press_step()
    assert lab.press_step() == 3

    notebook.await_in_file(lambda saved: '"cursor": 3' in json.dumps(saved))
    page.goto("about:blank")
    notebook_7.stop_kernels()
    Notebook(page, notebook_7, path, "notebooks").lab().press("Back")

    page.set_viewport_size(LAPTOP)
    notebook = Notebook(page, notebook_7, shutil.copy(COURSE[0], notebook_7.root / COURSE[0].name), "notebooks")
    notebook.run_cell(code_cells(COURSE[0])[0].id)

    expect(page.locator(".raft-lab[data-settled]")).to_have_js_property("offsetWidth", 998)
    expect(notebook.cell("l1-title").locator("h2 + p").first).to_have_js_property("offsetWidth", 600)
    page.close()
