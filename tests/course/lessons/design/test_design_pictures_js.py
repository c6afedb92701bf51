"""The pictures of the design review, on a plain page whose model has nothing but `get`."""

from __future__ import annotations

from typing import Any

import pytest

from browser.driver import expect
from raft_lab.course.scenes import design
from view.access import violations
from view.picture_page import show

pytestmark = pytest.mark.browser

CITIES = ("Frankfurt", "London", "Dublin")


@pytest.mark.parametrize(
    ("counts", "critical", "words"),
    [
        ((3, 2, 0), ["Frankfurt"], "A majority of 5 is 3."),
        ((3, 3, 0), ["Frankfurt", "London"], "Half is not enough."),
        ((3, 2, 1), ["Frankfurt"], "Half is not enough."),
        ((3, 3, 1), [], "Ada will pay for only 5."),
        ((2, 2, 1), [], "fewer than half of the 5 servers."),
        ((0, 0, 0), list(CITIES), "The shop has no servers."),
    ],
)
def test_the_shop_closes_without_a_city_that_has_half_of_the_servers(
    blank_page: Any, counts: tuple[int, ...], critical: list[str], words: str
) -> None:
    cities = design.rent_servers()
    cities.data = {"servers": dict(zip(CITIES, counts, strict=True))}
    page = show(blank_page, cities)

    expect(page.locator(".rl-caption")).to_contain_text(words)
    expect(page.locator(".pic-city:has([data-closed]) b")).to_have_text(critical)
    expect(page.locator(".rl-ticket")).to_have_count(len(CITIES) - len(critical))


def test_the_keyboard_moves_a_server_to_another_city(blank_page: Any) -> None:
    page = show(blank_page, design.rent_servers())

    page.get_by_label("Server 3 in Frankfurt").press("Enter")
    page.get_by_label("Server 1 in Dublin").press("Space")

    expect(page.locator(".rl-caption")).to_contain_text("Any one city can fail")
    expect(page.get_by_label("Server 1 in Dublin")).to_be_focused()
    assert violations(page) == []
