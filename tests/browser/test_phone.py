"""JupyterLab on a phone. `tests/view/test_lessons_on_a_phone.py` tries all lessons in the room measured here."""

import re

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP, Notebook, write_notebook
from view.fit import illegible_texts, phone_problems
from view.gallery import NOTEBOOK_ON_A_PHONE, PHONE

pytestmark = pytest.mark.browser

LESSON = "from raft_lab import course"


def test_a_lesson_gets_the_width_of_a_phone_and_its_first_part_can_be_read(page, jupyter):
    page.set_viewport_size(PHONE)
    [path] = jupyter.root.glob("lessons/04-*.ipynb")
    notebook, problems = Notebook(page, jupyter, path), {}

    for cell_id, cell, widget in notebook.run_one_by_one():
        if cell_id.endswith("-part-1-map"):
            break
        if widget:
            height = cell.evaluate("(cell) => cell.closest('.jp-WindowedPanel-outer').clientHeight")
            assert {"width": widget.bounding_box()["width"], "height": height} == NOTEBOOK_ON_A_PHONE
            problems[cell_id] = phone_problems(widget) + illegible_texts(widget)

    assert problems, "the lesson shows no widget"
    assert {cell_id: found for cell_id, found in problems.items() if found} == {}


def test_without_side_bars_the_reader_still_runs_cells_and_reaches_the_files(page, jupyter):
    page.set_viewport_size(PHONE)
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, LESSON))
    side_bar, files = page.locator(".jp-SideBar.jp-mod-left"), page.locator("#filebrowser")
    expect(side_bar).to_be_hidden()
    expect(files).to_be_hidden()

    page.locator("[data-command='notebook:run-cell-and-select-next']:visible").click()
    expect(notebook.cell("cell-0").locator(".jp-InputPrompt")).to_contain_text(re.compile(r"\d"))
    page.get_by_role("button", name="Files", exact=True).click()
    expect(files).to_be_visible()
    page.locator(".jp-Notebook:visible").click()
    expect(files).to_be_hidden()

    page.set_viewport_size(LAPTOP)
    expect(side_bar).to_be_visible()
    expect(files).to_be_visible()
    expect(page.get_by_role("button", name="Files", exact=True)).to_be_hidden()


def test_another_notebook_keeps_the_side_bars(page, jupyter):
    page.set_viewport_size(PHONE)
    Notebook(page, jupyter, write_notebook(jupyter.scratch, LESSON))
    expect(page.locator(".jp-SideBar.jp-mod-left")).to_be_hidden()

    Notebook(page, jupyter, write_notebook(jupyter.scratch, "import raft_lab"))

    expect(page.locator(".jp-SideBar.jp-mod-left")).to_be_visible()


def test_a_prompt_shows_a_long_number_whole(page, jupyter):
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, LESSON))
    prompt = notebook.cell("cell-0").locator(".jp-InputPrompt")

    page.evaluate("jupyterapp.shell.currentWidget.content.widgets[0].model.executionCount = 1234")

    expect(prompt).to_contain_text("[1234]:")
    assert prompt.evaluate("(prompt) => prompt.scrollWidth <= prompt.clientWidth")
