"""The practice "Safe or not?" works on a lesson's page, and keeps its boxes after a reload."""

import pytest

from browser.driver import expect

pytestmark = pytest.mark.browser

SLOWLY = {"timeout": 90_000}


def test_a_recognized_change_still_counts_after_a_reload(open_page):
    page = open_page("12-sell-seat-14-twice.html")
    practice = page.locator("#l12-safe-or-not .rl-game")
    headline, ticked = practice.locator(".rl-headline"), practice.get_by_text("✓ safe")
    for _ in range(40):
        practice.get_by_role("button", name="It is safe").click()
        expect(headline).to_contain_text("this change is", **SLOWLY)
        if ticked.count():
            break
        practice.get_by_role("button", name="Next", exact=True).click()
        expect(headline).to_have_text("Is this change safe? If not, show it.")
    expect(ticked).to_have_count(1)

    page.reload()
    page.locator("html[data-drawn]").wait_for()
    practice.get_by_role("button", name="Hint").click()

    expect(ticked).to_have_count(1, **SLOWLY)
