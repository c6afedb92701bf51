"""The picture of a server's memory and disk."""

import pytest

from browser.driver import Page, expect
from raft_lab.course.scenes import compaction, tour
from view.gallery import Shown

pytestmark = pytest.mark.slow


def test_a_dragged_cut_stops_at_the_last_applied_entry_and_the_keys_move_it_back(new_page: Page) -> None:
    root = Shown(new_page, compaction.ada_cuts_the_log()).root
    cut = root.get_by_role("slider", name="The cut")

    root.locator(".pic-cut circle").hover(force=True)
    new_page.mouse.down()
    box = cut.bounding_box()
    new_page.mouse.move(box["x"] + box["width"], box["y"], steps=5)
    new_page.mouse.up()

    expect(cut).to_have_value("4")
    expect(root).to_contain_text("The cut goes no further")
    expect(root.locator(".pic-snapshot [data-owner]")).to_have_count(2)

    new_page.keyboard.press("ArrowLeft")

    expect(root.get_by_role("img", name="a snapshot up to entry 3 of term 1, with Ben in seat 14;")).to_be_visible()


def test_a_crash_leaves_only_the_disk_and_a_finished_story_stays_finished(blank_page: Page) -> None:
    picture = tour.memory_and_disk()
    shown = Shown(blank_page, picture)
    for move in ("Take a snapshot", "Crash S2"):
        shown.click(shown.root.get_by_role("button", name=move))

    expect(shown.root.locator(".pic-memory [data-owner]")).to_have_count(0)
    expect(shown.root.locator(".pic-snapshot [data-owner]")).to_have_count(2)

    shown.click(shown.root.get_by_role("button", name="Restart S2"))
    picture._memory = blank_page.evaluate("model.get('_memory')")

    expect(Shown(blank_page, picture).root.locator(".pic-memory [data-owner]")).to_have_count(3)


def test_the_picture_above_the_task_does_not_say_what_else_is_on_disk(blank_page: Page) -> None:
    root = Shown(blank_page, compaction.a_server_restarts()).root

    assert "vote" not in root.locator(".pic-disk").inner_html()
