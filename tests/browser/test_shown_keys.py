"""JupyterLab has shortcuts on the keys that our widgets show. It must not get them, but Escape must lead back to it."""

import nbformat
import pytest

from browser.driver import expect
from browser.notebook import Notebook, write_notebook

pytestmark = pytest.mark.browser

SHIFT = 'import raft_lab.course\nraft_lab.course.practice("voter", seed=1)'
LAB = 'import raft_lab\nraft_lab.Cluster(3).lab(show="everything")'
GAME = "import raft_lab\nraft_lab.play(0)"


def with_first_cell_run(page, jupyter, code):
    """Run some code with Shift+Enter. That leaves the focus on a hint, which a digit would turn into a heading."""
    book = nbformat.read(write_notebook(jupyter.scratch, code, "x = "), as_version=4)
    book.cells.insert(1, nbformat.v4.new_markdown_cell("A hint", id="hint"))
    nbformat.write(book, jupyter.scratch)
    notebook = Notebook(page, jupyter, jupyter.scratch)
    notebook.cell("cell-0").locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    notebook.await_idle()
    expect(page.locator(".jp-MarkdownCell")).to_be_focused()
    return notebook


def test_a_shift_takes_a_digit_after_shift_enter_but_none_that_is_typed_into_a_cell(page, jupyter):
    notebook = with_first_cell_run(page, jupyter, SHIFT)
    button = page.locator(".shift [aria-keyshortcuts='1']")
    expect(button).to_be_in_viewport(ratio=1, timeout=60_000)
    page.keyboard.type("11")
    expect(page.locator(".shift")).to_contain_text("You:")
    assert notebook.source("hint") == "A hint"

    page.locator(".shift").get_by_role("button", name="Next decision").click()
    notebook.cell("cell-1").locator(".cm-content").click()
    button.evaluate("button => button.scrollIntoView({ block: 'center' })")
    expect(button).to_be_in_viewport(ratio=1)
    page.keyboard.type("1")
    assert notebook.source("cell-1") == "x = 1"
    expect(button).to_be_visible()


@pytest.mark.parametrize(("code", "hint"), [("from raft_lab import course", "A hint"), ("pass", "## A hint")])
def test_a_digit_makes_a_heading_only_outside_the_lessons(page, jupyter, code, hint):
    notebook = with_first_cell_run(page, jupyter, code)

    page.keyboard.press("2")

    assert "".join(notebook.save()["cells"][1]["source"]) == hint


def test_escape_leaves_a_widget_for_its_cell(open_notebook):
    notebook = open_notebook(SHIFT, GAME, LAB)
    for number, control in enumerate(("button", "button", "input[type=text]")):
        cell = notebook.cell(f"cell-{number}")
        cell.locator(f".raft-lab {control}:visible:enabled").first.focus()

        notebook.page.keyboard.press("Escape")

        expect(cell).to_be_focused()


def test_a_click_on_the_prompt_gives_the_keys_back_to_the_notebook(open_notebook):
    notebook = open_notebook("from raft_lab.course.scenes import kubernetes\nkubernetes.the_whole_stack()")
    cell = notebook.cell("cell-0")
    prompt = cell.locator(".jp-InputPrompt")
    first_run = prompt.inner_text()
    cell.get_by_role("button", name="More").click()

    prompt.click()

    expect(cell).to_be_focused()
    notebook.page.keyboard.press("Control+Enter")
    expect(prompt).not_to_have_text(first_run)
    notebook.await_idle()
