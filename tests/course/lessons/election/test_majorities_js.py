"""The picture of two majorities, on a plain page whose model has nothing but `get`."""

from __future__ import annotations

import re
from typing import Any

import pytest

from browser.driver import expect
from raft_lab.course.lessons.election.pictures.majorities import two_majorities_picture
from view.picture_page import show

pytestmark = pytest.mark.slow

SERVERS = ["S1", "S2", "S3", "S4", "S5"]


@pytest.fixture
def picture(blank_page: Any) -> Any:
    return show(blank_page, two_majorities_picture())


def button(picture: Any, name: str) -> Any:
    return picture.get_by_role("button", name=re.compile(f"^{name}"))


def test_a_second_majority_shares_servers_with_the_first_and_they_are_named(picture: Any) -> None:
    status = picture.locator(".rl-caption")
    expect(status).to_contain_text("Group B needs 3 more votes.")

    for chosen in (["S1", "S2", "S3"], ["S1", "S3", "S5"], ["S3", "S4", "S5"]):
        button(picture, "3 of 5").click()
        for server in chosen:
            button(picture, server).click()
        both = [server for server in chosen if server in SERVERS[:3]]
        names = ["{}", "{} and {}", "{}, {}, and {}"][len(both) - 1].format(*both)
        expect(status.locator(".rl-headline")).to_have_text(f"{names} would have to vote twice.")
        expect(picture.locator("[data-in-both]")).to_contain_text(both)
        expect(picture.get_by_role("button", name="in group A and group B")).to_have_count(len(both))
        expect(picture.locator(".rl-ticket")).to_have_count(0)


def test_groups_of_two_can_avoid_each_other_and_the_keyboard_is_enough(picture: Any) -> None:
    status = picture.locator(".rl-caption")
    button(picture, "2 of 5").press("Enter")
    button(picture, "S4").focus()
    for key in ("Space", "Tab", "Enter"):
        picture.keyboard.press(key)
    expect(status).to_contain_text("Two leaders in one term.")
    expect(picture.locator(".rl-ticket")).to_have_count(2)

    button(picture, "Group A").press("Space")
    expect(button(picture, "S1")).to_have_attribute("aria-pressed", "true")
    button(picture, "S1").press("Space")
    expect(status).to_contain_text("Group A needs 1 more vote.")


def test_an_outline_encloses_the_cards_of_its_group_and_no_others(picture: Any) -> None:
    enclosed = """(outline) => [...document.querySelectorAll(".pic-server")].map((card) => {
      const { e, f } = card.parentNode.transform.baseVal[0].matrix;
      return outline.isPointInFill(new DOMPoint(e, f));
    })"""
    for server in ("S1", "S3", "S4"):
        button(picture, server).click()

    assert picture.locator(".pic-outline[data-group=B]").evaluate(enclosed) == [True, False, True, True, False]


def test_a_place_without_widgets_shows_the_task() -> None:
    shown, _ = two_majorities_picture()._repr_mimebundle_()

    assert shown["text/plain"] == "Choose two groups of three that share no server: S1, S2, S3, S4, S5."
