"""JupyterLab without a mouse, at 200 % zoom, and with a screen reader."""

import shutil

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP, Notebook, write_notebook
from lessons.cells import TOUR
from lessons.using import editing
from raft_lab import Cluster
from view.fit import await_zoomed_fit
from view.gallery import ZOOMED_SCREEN, ZOOMED_WINDOW

pytestmark = pytest.mark.browser

IMPORTS = "from raft_lab import Cluster\nfrom raft_lab.course.scenes import start, tour\n"
MAIN_CONTROLS = {
    "start.shop()": ".rl-main",
    "start.two_servers_vote()": ".rl-choice input",
    "Cluster(3).lab()": ".rl-main",
    "tour.two_majorities()": ".rl-picture [role=button]",
}


def open_with_text_after_first_cell(page, jupyter, *cells):
    file = write_notebook(jupyter.scratch, *cells)
    with editing(file) as book:
        book["cells"].insert(1, {"cell_type": "markdown", "id": "text", "metadata": {}, "source": "[Go on](#)"})
    return Notebook(page, jupyter, file)


def run_by_keyboard(notebook, cell_id):
    """Press Shift+Enter in a cell's editor, and return the widget that appears."""
    cell = notebook.cell(cell_id)
    cell.locator(".cm-content").focus()
    notebook.page.keyboard.press("Shift+Enter")
    widget = cell.locator(".raft-lab[data-settled]:has(> .rl-sheet:visible)")
    widget.wait_for()
    return widget


def test_after_shift_enter_tab_leads_to_the_main_control_once(page, jupyter):
    page.set_viewport_size(LAPTOP)
    cells = [IMPORTS + code for code in MAIN_CONTROLS]
    notebook = open_with_text_after_first_cell(page, jupyter, *cells, "pass")
    cursor = page.locator(".jp-Cell.jp-mod-active")
    for number, selector in enumerate(MAIN_CONTROLS.values()):
        widget = run_by_keyboard(notebook, f"cell-{number}")
        expect(cursor).to_be_focused()

        page.keyboard.press("Tab")

        control = widget.locator(f"{selector}:visible").first
        expect(control).to_be_focused()
        expect(control).to_be_in_viewport()
        page.keyboard.press("Shift+Enter")  # inside a widget, this goes on, and does not run its cell again
        expect(cursor).to_be_focused()
        page.keyboard.press("Tab")
        expect(widget.locator(":focus")).to_have_count(0)
    assert notebook.value("len(Out)") == len(cells)


@pytest.mark.nightly
def test_in_an_editor_tab_still_indents(page, jupyter):
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, IMPORTS + "start.shop()", ""))
    run_by_keyboard(notebook, "cell-0")
    page.keyboard.press("Enter")
    page.keyboard.type("if True:\n")
    before = notebook.source("cell-1")
    page.keyboard.press("Tab")
    assert notebook.source("cell-1") == before + "    "


@pytest.mark.nightly
def test_at_double_zoom_the_keyboard_alone_sells_the_seat_twice_in_plain_view(shared_browser, jupyter):
    with shared_browser.new_page(viewport=ZOOMED_WINDOW, device_scale_factor=2, reduced_motion="reduce") as page:
        notebook = open_with_text_after_first_cell(page, jupyter, IMPORTS + "start.shop()")
        lab = run_by_keyboard(notebook, "cell-0")
        full_screen = lab.get_by_role("button", name="Full screen")
        expect(full_screen).to_be_in_viewport(ratio=0.9)
        page.keyboard.press("Tab")
        expect(full_screen).to_be_focused()
        page.set_viewport_size(ZOOMED_SCREEN)
        page.keyboard.press("Enter")
        expect(lab).to_have_attribute("data-full-screen", "true")

        page.keyboard.press("Tab")
        for move in range(1, 5):
            expect(lab.locator(".rl-tour:not([data-moving])")).to_contain_text(f"move {move} of")
            page.keyboard.press("Enter")

        expect(lab).to_have_attribute("data-disaster", "true")
        await_zoomed_fit(lab)
    jupyter.stop_kernels()


@pytest.mark.nightly
def test_screen_readers_hear_what_a_still_shows_and_how_to_wake_it(page, jupyter):
    notebook = Notebook(page, jupyter, shutil.copy(TOUR, jupyter.scratch))
    for cell, words in {
        "start-backup-lab": "S2, backup, no orders.",
        "start-two-lab": "The choices are: Not until S1",
        "tour-game-run": "Goal: Sell seat 14",
    }.items():
        expect(
            notebook.cell(cell).get_by_role("img", name="press Shift+Enter").and_(page.get_by_role("img", name=words))
        ).to_be_visible()


@pytest.mark.nightly
def test_screen_readers_hear_a_preview_in_a_notebook_that_is_not_trusted(page, jupyter):
    data, _ = Cluster(3).lab()._repr_mimebundle_()
    file = write_notebook(jupyter.scratch, "lab")
    with editing(file) as book:
        book["cells"][0]["outputs"] = [{"output_type": "display_data", "data": data, "metadata": {}}]
    preview = Notebook(page, jupyter, file).cell("cell-0")
    expect(preview.get_by_role("img", name="S3 follower")).to_be_visible()
    expect(preview).to_contain_text("Shift+Enter")
