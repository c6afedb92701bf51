"""The slider for the range of election timeouts, on a plain page without a kernel."""

from typing import Any

import pytest

from browser.driver import expect
from raft_lab.earlier.timeouts import MAX_TIMEOUTS_MS, stored_runs, timeout_slider
from view.picture_page import show

pytestmark = pytest.mark.browser


@pytest.fixture
def picture(blank_page: Any) -> Any:
    return show(blank_page, timeout_slider())


def test_each_position_shows_all_its_runs_and_counts_those_without_a_leader(picture: Any) -> None:
    slider = picture.get_by_role("slider")
    slider.press("Home")
    for longest_ms in MAX_TIMEOUTS_MS:
        failures = sum(run["leader"] is None for run in stored_runs() if run["longest_ms"] == longest_ms)

        in_words = "exactly 150 ms" if longest_ms == 150 else f"150 to {longest_ms} ms"
        expect(slider).to_have_attribute("aria-valuetext", in_words)
        expect(picture.get_by_role("radio")).to_have_count(20)
        expect(picture.get_by_role("radio", name="no leader")).to_have_count(failures)
        expect(picture.locator(".rl-caption")).to_contain_text(f"{failures} of 20 still" if failures else "all within")
        slider.press("ArrowRight")


def test_a_run_that_is_chosen_by_mouse_or_keyboard_is_shown_close_up(picture: Any) -> None:
    picture.get_by_role("radio", name="Run 7:").click()
    picture.keyboard.press("ArrowDown")

    run = next(run for run in stored_runs() if (run["longest_ms"], run["seed"]) == (160, 8))
    expect(picture.get_by_role("radio", name="Run 8:")).to_be_focused()
    expect(picture.get_by_role("img", name=f"S1: timeout {run['votes'][0][1]:g} ms")).to_be_visible()
    expect(picture.locator("code")).to_have_text("election.replay(160, seed=8)")
