"""Lessons 01 and 04 on a tablet. A finger runs the cells and plays the widgets; only scrolling is left to scripts."""

import json
import re
from collections.abc import Callable, Iterator

import pytest

from browser.driver import Browser, Locator, Page, expect
from browser.fast_forward import fast_forward
from browser.finger import TABLET, swipe
from browser.jupyter import Jupyter
from browser.notebook import LabOnScreen, Notebook
from browser.test_lesson_04 import move_the_shop

pytestmark = [pytest.mark.browser, pytest.mark.nightly]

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


def strike_a_clause(cell: Locator) -> None:
    clause = cell.locator(".strip-clause").first
    before = clause.get_attribute("aria-pressed")
    clause.tap()
    expect(clause).not_to_have_attribute("aria-pressed", before)


def choose_voters(cell: Locator) -> None:
    for name in ("S3", "S4", "S5"):
        cell.get_by_role("button", name=name).tap()
    expect(cell).to_contain_text("S3 would have to vote twice.")


def drag_until(result: str) -> Callable[[Locator], None]:
    def drag_the_handle_to_the_end(cell: Locator) -> None:
        swipe(cell.locator(".pic-handle circle"), cell.get_by_role("slider").bounding_box()["width"])
        expect(cell).to_contain_text(result)

    return drag_the_handle_to_the_end


def drag_across_the_tear(cell: Locator) -> None:
    for name in ("S5", "S2"):
        server = cell.get_by_role("button", name=f"{name},")
        swipe(server, 300 if server.get_attribute("data-hue") == "0" else -300)
    expect(cell).to_contain_text(re.compile("SOLD TWICE|None of the 15 splits"))


def tear_in_the_last_phase(cell: Locator) -> None:
    cell.get_by_role("button", name="Phase 4:").tap()
    drag_across_the_tear(cell)
    expect(cell).to_contain_text("Both sides need the new list")


PLAYS = {
    "l1-first-lab": guess_and_find_out,
    "l1-drive-lab": lambda cell: LabOnScreen(cell.locator(".raft-lab[data-step]")).press_step(),
    "l1-heal-ask": guess_and_find_out,
    "l1-majority-picture": choose_voters,
    "l1-split-lab": drag_until("FIRST TRY"),
    "l1-experiment-guess": guess,
    "l1-candidates-lab": drag_until("SOLD TWICE"),
    "l1-uptodate-ask": drag_until("SOLD TWICE"),
    "l4-first-lab": drag_across_the_tear,
    "l4-joint-lab": tear_in_the_last_phase,
    "l4-learners-lab": drag_until("Ben hardly waits"),
    "l4-leader-lab": drag_until("only now does S1 step down"),
    "l4-experiment-guess": guess,
    "l4-move-puzzle": lambda cell: move_the_shop(LabOnScreen(cell.locator(".raft-lab[data-step]"))),
}


@pytest.mark.parametrize("name", ["01-leader-election", "04-membership-changes"])
def test_a_finger_plays_a_lesson_to_its_end(own_page: Page, page: Page, jupyter: Jupyter, name: str) -> None:
    lesson = Notebook(page, jupyter, jupyter.root / "lessons" / f"{name}.ipynb")
    cells = json.loads(lesson.path.read_text(encoding="utf-8"))["cells"]
    ids = [cell["id"] for cell in cells if cell["cell_type"] == "code"]
    assert {cell_id for cell_id in PLAYS if cell_id.startswith(f"l{name[1]}-")} <= set(ids)

    for cell_id in ids:
        cell = lesson.cell(cell_id)
        page.locator(".jp-NotebookPanel-toolbar [data-command='notebook:run-cell-and-select-next']").tap()
        expect(cell).not_to_have_class(re.compile("jp-mod-active"))
        expect(cell.locator(".jp-InputPrompt").first).not_to_contain_text("*")
        lesson.await_idle()
        if play := strike_a_clause if cell_id.endswith("-rule") else PLAYS.get(cell_id):
            cell.locator(".raft-lab[data-settled]").first.wait_for()
            play(cell)

    assert lesson.errors() == []
    assert lesson.value("len(In)") == len(ids) + 1  # each cell ran, and IPython's list begins with an empty entry
