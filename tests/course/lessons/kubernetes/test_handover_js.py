"""The pictures of lesson 07: the gap between two leaders, the pause that uses it up, and the place of the Lease."""

import pytest

from browser.driver import Page, expect
from raft_lab.course.scenes import kubernetes
from view.gallery import Shown

pytestmark = pytest.mark.slow


def press(shown: Shown, label: str) -> None:
    shown.click(shown.root.get_by_role("button", name=label))


def test_in_every_run_the_pause_delays_only_the_old_leader() -> None:
    for run in kubernetes.a_pause_uses_up_the_gap().runs:
        assert run["stops_at"] == 2 + run["pause"] + 10
        assert run["seen_at"] == 1.3
        assert run["starts_at"] == {15: 17.3, 30: 31.5}[run["lease"]]


def test_the_deadline_is_hidden_until_the_guess_even_after_a_double_click(blank_page: Page) -> None:
    shown = Shown(blank_page, kubernetes.the_leader_is_cut_off())

    shown.root.get_by_role("button", name="Show RetryPeriod").dblclick()
    assert "12 s" not in shown.root.locator(".pic-handover").inner_html()

    press(shown, "At 10 s")
    expect(shown.root).to_contain_text("You guessed 10 s, but it is 12 s.")

    press(shown, "Show LeaseDuration")
    expect(shown.root.locator(".pic-gap")).to_contain_text("gap: 5.3 s")
    expect(shown.root).not_to_contain_text("You guessed")


def test_a_pause_beats_both_leases_and_the_place_is_remembered(new_page: Page) -> None:
    picture = kubernetes.a_pause_uses_up_the_gap()
    shown = Shown(new_page, picture)
    pause = shown.root.get_by_role("slider", name="The pause")
    gap = shown.root.locator(".pic-gap")

    shown.root.locator(".pic-handle circle").hover(force=True)
    new_page.mouse.down()
    box = pause.bounding_box()
    new_page.mouse.move(box["x"] + box["width"] / 2, box["y"], steps=5)
    new_page.mouse.up()
    expect(gap).to_contain_text("gap: 0.3 s")

    new_page.keyboard.press("ArrowRight")
    expect(shown.root).to_contain_text("both pods print for 0.7 s.")

    press(shown, "Make it 30 s")
    expect(gap).to_contain_text("gap: 13.5 s")

    pause.press("ArrowRight")
    expect(pause).to_have_attribute("aria-valuetext", "8 s")

    pause.press("End")
    picture._memory = new_page.evaluate("model.get('_memory')")
    assert picture._memory["is_solved"]
    expect(Shown(new_page, picture).root).to_contain_text("Without a pause, the gap is 19.5 s. This pause is longer")


def test_the_second_half_of_a_double_click_does_not_restart_a_crashed_pod(blank_page: Page) -> None:
    shown = Shown(blank_page, kubernetes.three_pods_and_a_printer())
    pod = shown.root.locator("[data-at=pod-a]")
    shown.click(pod.get_by_role("button", name="Crash"))

    pod.get_by_role("button", name="Restart").dispatch_event("click", {"detail": 2})
    shown.settle()

    expect(pod).to_contain_text("down")
