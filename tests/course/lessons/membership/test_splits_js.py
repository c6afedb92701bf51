"""The picture in which the reader moves servers across a tear."""

import pytest

from browser.driver import expect
from raft_lab.course.scenes import membership, tour
from view.access import violations
from view.fit import phone_problems
from view.gallery import PHONE, Shown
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
    assert violations(page) == []

    for button, shared, loser in (("Add the joint step", "old list", "Ben"), ("Tear it later", "new list", "Cleo")):
        page.get_by_role("button", name=button).press("Enter")
        expect(page.locator(".pic-list:has(+ .pic-shared)")).to_contain_text(shared)
        expect(page.get_by_label(f"{loser} has no ticket")).to_be_visible()
    expect(page.locator(".rl-ask-tag")).to_contain_text("joint → new")


def test_the_keyboard_takes_one_split_through_the_phases_in_any_order(blank_page):
    blank_page.set_viewport_size(PHONE)
    root = Shown(blank_page, membership.ada_adds_a_step()).root
    for name in ("S5", "S2"):
        server(root, name).press("Enter")

    for number, s2_uses, buyers in ((4, "new list", 1), (2, "both lists", 0), (1, "old list", 1), (3, "both lists", 1)):
        phase = root.get_by_role("button", name=f"Phase {number}:")
        phase.press("Enter")
        expect(phase).to_be_focused()
        expect(phase).to_have_attribute("aria-pressed", "true")
        assert server(root, "S2").locator("> title").text_content().endswith(f"Cleo’s side, uses {s2_uses}")
        expect(root.get_by_label("has a ticket")).to_have_count(buyers)
        assert phone_problems(root) == []


def test_dragging_moves_a_server_and_a_double_click_skips_no_stage(blank_page):
    page = show(blank_page, membership.ada_adds_a_step())

    server(page, "S5").press("Enter")
    server(page, "S2").drag_to(server(page, "S3"))
    page.get_by_role("button", name="Tear it later").dblclick()

    expect(page.get_by_role("button", pressed=True)).to_contain_text("2. Joint entry committed")
    assert "Cleo’s side" in server(page, "S2").locator("> title").text_content()


def test_it_opens_without_the_answer_and_remembers_the_solution(blank_page):
    picture = membership.ada_adds_a_step()
    shown = Shown(blank_page, picture)
    expect(shown.root).not_to_contain_text("Both sides need")
    for name in ("S5", "S2"):
        shown.click(server(blank_page, name))

    picture._memory = blank_page.evaluate("model.get('_memory')")
    assert picture._memory["is_solved"]
    expect(Shown(blank_page, picture).root).to_contain_text("None of the 15 splits")
