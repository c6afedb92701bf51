"""A shift works on a lesson's page, and goes on there after a reload."""

import pytest

from browser.driver import expect

pytestmark = pytest.mark.browser

SLOWLY = {"timeout": 90_000}


@pytest.mark.parametrize(
    ("lesson", "cell"),
    [
        ("01-leader-election", "l1-shift-voter"),
        pytest.param("06-etcd", "l6-shift-worker", marks=pytest.mark.nightly),
        pytest.param("07-kubernetes", "l7-shift-pod", marks=pytest.mark.nightly),
    ],
)
def test_a_passed_trap_is_still_passed_after_a_reload(open_page, lesson, cell):
    page = open_page(f"{lesson}.html")
    shift = page.locator(f"#{cell} .shift")
    options = shift.locator("button.shift-option")
    for _ in range(40):  # always the first option, until it is right for a trap that was not missed before
        options.first.click()
        shift.get_by_role("button", name="Next decision").click()
        expect(options.first).to_be_visible(**SLOWLY)
        if shift.locator(".shift-dots").get_by_text("1 of").count():
            break
    expect(shift.locator(".shift-dots")).to_contain_text("1 of")

    page.reload()
    page.locator("html[data-drawn]").wait_for()
    shift.hover()

    expect(shift.locator(".shift-dots")).to_contain_text("1 of", **SLOWLY)
