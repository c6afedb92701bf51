"""The picture of a store's revisions, in a browser."""

import pytest

from browser.driver import Page, expect
from lessons.cells import run_alone, source_of
from raft_lab.course.scenes import etcd
from raft_lab.kv import KV
from view.gallery import Shown

pytestmark = pytest.mark.slow


def drag_to(page: Page, heading: str) -> None:
    """Drag the knob to just left of a revision's heading."""
    box = page.locator("svg").get_by_text(heading, exact=True).bounding_box()
    page.locator(".pic-cut circle").hover(force=True)
    page.mouse.down()
    page.mouse.move(box["x"] - 10, box["y"], steps=5)
    page.mouse.up()


def test_the_reader_drags_a_read_and_then_the_cut_and_keeps_the_place(new_page: Page) -> None:
    picture = run_alone(source_of("l6-drive-store"))
    root = Shown(new_page, picture).root

    drag_to(new_page, "5")
    expect(root.locator("[data-card='at revision 5'] [data-owner]")).to_have_attribute("data-owner", "Dan")

    root.get_by_role("button", name="Show the numbers").dblclick()
    expect(root.get_by_role("row", name="seat7").get_by_role("cell")).to_have_text(["3", "4", "2"])

    root.get_by_role("button", name="Add a watch").click()
    drag_to(new_page, "6 · now")
    expect(root).to_contain_text("can no longer say that Ben left")
    expect(root.locator("[data-forgotten=true]")).to_have_count(4)

    new_page.keyboard.press("ArrowLeft")
    expect(root).to_contain_text("The page can catch up")

    picture._memory = new_page.evaluate("model.get('_memory')")
    expect(Shown(new_page, picture).root.get_by_role("slider", name="The cut")).to_have_value("5")


def test_the_numbers_are_those_of_the_revision_that_the_reader_has_chosen(blank_page: Page) -> None:
    root = Shown(blank_page, run_alone(source_of("l6-drive-store"))).root
    root.get_by_role("button", name="Read at 5").click()
    root.get_by_role("slider").press("End")

    root.get_by_role("button", name="Show the numbers").click()

    expect(root.get_by_role("row", name="seat7").get_by_role("cell")).to_have_text(["3", "6", "3"])


def test_later_puts_appear_and_a_real_compaction_ends_the_trial(blank_page: Page) -> None:
    store = KV(1)
    shown = Shown(blank_page, etcd.the_past_of(store))
    for value in ("pink", "green", "<b>red</b>"):
        store.put("colour", value)
        shown.settle()
    expect(shown.root).to_contain_text("Now: colour = <b>red</b>.")
    expect(shown.root.get_by_role("slider")).to_have_value("4")

    for move in ("Read at 3", "Show the numbers", "Add a watch", "Compact at 4"):
        shown.click(shown.root.get_by_role("button", name=move))
    assert store.get("colour", revision=2).kvs[0].value == b"pink"

    store.compact(4)
    shown.settle()
    expect(shown.root).to_contain_text("There is no earlier revision")
    expect(shown.root).not_to_contain_text("cancel")


def test_the_remote_goes_through_all_moves(blank_page: Page) -> None:
    shown = Shown(blank_page, run_alone(source_of("l6-drive-store")))
    shown.click(shown.root.get_by_role("button", name="Full screen"))
    expect(shown.root).to_have_attribute("data-full-screen", "true")
    try:
        for _ in range(5):
            blank_page.keyboard.press("PageDown")
        expect(shown.root).to_contain_text("and watches from 7")
        assert blank_page.evaluate("model.get('_memory').is_solved")

        blank_page.keyboard.press("PageUp")
        expect(shown.root).to_contain_text("so it cancels the watch")
    finally:
        blank_page.evaluate("document.exitFullscreen()")
