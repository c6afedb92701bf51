"""The picture in which the reader moves servers across a tear."""

import pytest

from browser.driver import Axe, expect
from raft_lab.course.scenes import membership, tour
from view.gallery import Shown
from view.picture_page import show

pytestmark = pytest.mark.browser


def server(page, name):
    return page.get_by_role("button", name=f"{name},")


def test_the_keyboard_sells_a_seat_twice_until_the_joint_step_is_added(blank_page):
    page = show(blank_page, tour.five_voters())
    server(page, "S1").press("Enter")
    expect(page.locator(".rl-headline")).to_have_text("S1 stays on Ben’s side.")

    server(page, "S5").press("Enter")
    server(page, "S2").press("Space")
    expect(server(page, "S2")).to_be_focused()
    expect(page.locator(".rl-stamp")).to_have_text("SOLD TWICE")
    assert Axe().run(page, ".raft-lab").violations_count == 0

    for button, shared, loser in (("Add the joint step", "old list", "Ben"), ("Tear it later", "new list", "Cleo")):
        page.get_by_role("button", name=button).press("Enter")
        expect(page.locator(".pic-list:has(+ .pic-shared)")).to_contain_text(shared)
        expect(page.get_by_label(f"{loser} has no ticket")).to_be_visible()


def test_dragging_moves_a_server_and_a_double_click_skips_no_stage(blank_page):
    page = show(blank_page, membership.ada_adds_a_step())

    server(page, "S2").drag_to(server(page, "S3"))
    page.get_by_role("button", name="Tear it later").dblclick()

    expect(page.locator(".pic-stages")).to_contain_text("joint → new")
    assert "Cleo’s side" in server(page, "S2").get_attribute("aria-label")


def test_the_remote_leads_through_all_stages(blank_page):
    page = show(blank_page, tour.five_voters())
    page.get_by_role("button", name="Full screen").click()
    expect(page.locator(".raft-lab[data-full-screen]")).to_be_visible()

    for words in ("Only Ben", "both find a majority", "need the old list", "need the new list"):
        page.keyboard.press("PageDown")
        expect(page.locator(".rl-headline")).to_contain_text(words)
    page.keyboard.press("PageUp")
    expect(page.locator(".rl-headline")).to_contain_text("need the old list")


def test_it_opens_without_the_answer_and_remembers_the_solution(blank_page):
    picture = membership.ada_adds_a_step()
    shown = Shown(blank_page, picture)
    expect(shown.root).not_to_contain_text("Both sides need")
    for name in ("S5", "S2"):
        shown.click(server(blank_page, name))

    picture._memory = blank_page.evaluate("model.get('_memory')")
    assert picture._memory["is_solved"]
    expect(Shown(blank_page, picture).root).to_contain_text("None of the 15 splits")
