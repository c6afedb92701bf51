"""A lesson is set like a page of a book, and every other notebook is left alone."""

import nbformat
import pytest

from browser.driver import expect
from browser.notebook import LAPTOP, Notebook

pytestmark = pytest.mark.browser

PROSE = "Raft keeps the copies of a log identical. " * 12
LESSON = "import time\nfrom raft_lab import Cluster, course\n\nCluster(3).lab()"


def opened(page, jupyter, code):
    cells = [
        nbformat.v4.new_markdown_cell(f"## A heading\n\n{PROSE}", id="text"),
        nbformat.v4.new_code_cell(code, id="code"),
    ]
    kernel = {"kernelspec": {"name": "python3", "display_name": "Python 3"}}
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata=kernel), jupyter.scratch)
    page.set_viewport_size(LAPTOP)
    return Notebook(page, jupyter, jupyter.scratch)


def test_prose_is_narrow_and_begins_where_the_picture_does_and_its_heading_folds(page, jupyter):
    notebook = opened(page, jupyter, LESSON)
    page.set_viewport_size({"width": 1900, "height": 1000})
    notebook.run_all()

    picture = notebook.cell("code").locator(".raft-lab[data-settled]").bounding_box()
    prose = notebook.cell("text").locator("p").bounding_box()

    assert prose["width"] == 600
    assert (picture["x"], picture["width"]) == pytest.approx((prose["x"], 998), abs=2)
    expect(notebook.cell("code").locator(".jp-InputPrompt")).to_have_text("[1]:", use_inner_text=True)

    code = notebook.cell("code")
    notebook.cell("text").locator(".jp-collapseHeadingButton").click()
    expect(code).to_be_hidden()


def test_another_notebook_keeps_its_look(page, jupyter):
    notebook = opened(page, jupyter, "import raft_lab")

    assert notebook.cell("text").locator("p").bounding_box()["width"] > 800
