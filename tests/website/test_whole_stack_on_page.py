"""The course's last scene runs on its web page, with the reader's answers."""

import pytest

from browser.driver import expect
from website.reader import PATIENCE_MS, solve

pytestmark = [pytest.mark.browser, pytest.mark.nightly]


def test_the_readers_elector_sells_bens_ticket(open_page):
    page = open_page("07-kubernetes.html")
    expect(solve(page, "elector").outputs).to_contain_text("Three pods run your elector")

    scene = page.locator("#l7-stack-scene")
    scene.scroll_into_view_if_needed()
    expect(scene.locator('[data-layer="pods"]')).to_contain_text("lines of yours", timeout=PATIENCE_MS)
    for label in ("Start the pods", "Sell a ticket"):
        scene.get_by_role("button", name=label).click(timeout=PATIENCE_MS)
    expect(scene.locator(".ws-ticket")).to_contain_text("Ben", timeout=PATIENCE_MS)
