"""JupyterLab on a tablet. A finger runs the cells and plays the widgets; only scrolling is left to scripts."""

import re
from collections.abc import Iterator

import pytest

from browser.driver import Browser, Locator, Page, expect
from browser.fast_forward import fast_forward
from browser.finger import TABLET, swipe
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen, Notebook, write_notebook
from browser.test_puzzles_by_clicks import move_the_shop

pytestmark = [pytest.mark.browser, pytest.mark.nightly]

IMPORTS = "from raft_lab import course\nfrom raft_lab.course.scenes import election, membership\n"
BUSY = "[data-playing], [data-moving], [data-asking], [aria-busy=true]"


@pytest.fixture
def own_page(shared_browser: Browser, monkeypatch: pytest.MonkeyPatch) -> Iterator[Page]:
    """A tablet, on which the helpers of other tests tap instead of clicking."""
    monkeypatch.setattr(Locator, "click", Locator.tap)
    with shared_browser.new_context(**TABLET, reduced_motion="reduce") as context:
        yield fast_forward(context.new_page())


def guess(cell: Locator) -> None:
    cell.locator(".rl-choice").first.tap()
    expect(cell.get_by_role("radio").first).to_be_checked()


def guess_and_find_out(cell: Locator) -> None:
    guess(cell)
    cell.get_by_role("button", name=re.compile("^(Find out|Check)$")).tap()
    tap_next_until(cell, cell.locator(".rl-question[data-marked]"))


def tap_next_until(cell: Locator, end: Locator) -> None:
    next_step = cell.get_by_role("button", name="Next", exact=True)
    while True:
        expect(cell.locator(BUSY)).to_have_count(0)
        end.or_(next_step).first.wait_for()
        if end.count():
            return
        next_step.tap()


def drag_the_handle_to_the_end(cell: Locator) -> None:
    swipe(cell.locator(".pic-handle circle"), cell.get_by_role("slider").bounding_box()["width"])
    expect(cell).to_contain_text("SOLD TWICE")


def drag_across_the_tear(cell: Locator) -> None:
    for name in ("S5", "S2"):
        server = cell.get_by_role("button", name=f"{name},")
        swipe(server, 300 if server.get_attribute("data-hue") == "0" else -300)
    expect(cell).to_contain_text(re.compile("SOLD TWICE|None of the 15 splits"))


def tear_in_the_last_phase(cell: Locator) -> None:
    cell.get_by_role("button", name="Phase 4:").tap()
    drag_across_the_tear(cell)
    expect(cell).to_contain_text("Both sides need the new list")


def solve_the_puzzle(cell: Locator) -> None:
    move_the_shop(LabOnScreen(cell.locator(".raft-lab[data-step]")))


PLAYS = {
    "election.five_servers_start()": guess_and_find_out,
    "election.choose_a_candidate()": drag_the_handle_to_the_end,
    "membership.ada_adds_a_step()": tear_in_the_last_phase,
    "course.MOVE_HOUSE_RUN.play(show=['commands', 'members', 'next-event'])": solve_the_puzzle,
}


def test_a_finger_plays_each_kind_of_widget(own_page: Page, page: Page, jupyter: Jupyter) -> None:
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, *(IMPORTS + code for code in PLAYS)))
    for number, play in enumerate(PLAYS.values()):
        cell = notebook.cell(f"cell-{number}")
        page.locator(".jp-NotebookPanel-toolbar [data-command='notebook:run-cell-and-select-next']").tap()
        cell.locator(".raft-lab[data-settled]").first.wait_for()
        notebook.await_idle()
        play(cell)

    assert notebook.errors() == []
