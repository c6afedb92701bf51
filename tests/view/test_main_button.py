"""A reader who presses only the main button sees the point of each story and scene. Where that needs more, it waits."""

from typing import NamedTuple

import pytest

from browser.driver import Page, expect
from lessons.stills import ILLUSTRATED
from raft_lab.course.scenes import etcd, replication, tour
from raft_lab.kv import Put, create_revision
from raft_lab.view.lab.widget import Lab
from raft_lab.view.widget import Widget
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown, widgets_of

pytestmark = pytest.mark.browser

MOST_PRESSES = 80
BUSY = "[data-playing], [data-moving], [data-asking], [aria-busy=true]"
STRIP = """(root) => {
  const main = root.querySelector(".rl-main");
  const hasEnded = root.querySelector(".rl-tour[data-ended]") !== null;
  return [
    main?.textContent.trim() ?? "",
    main === null || main.ariaDisabled === "true",
    root.querySelector(".rl-instruction :is(em, b)")?.textContent ?? "",
    hasEnded || root.hasAttribute("data-disaster") || model.get("_memory")?.is_solved === true,
  ];
}"""
IS_STORY_OR_SCENE = """(root) => [
  root.querySelector(".rl-tour, .pic-handle, .pic-office") !== null ||
  [...root.querySelectorAll(".rl-more-row button")].some((button) => button.textContent.includes("Show the answer")),
]"""


class Strip(NamedTuple):
    button: str
    is_waiting: bool
    bold_words: str
    has_made_its_point: bool


def follow(shown: Shown) -> list[Strip]:
    """Press the main button to the end, and return each strip. Where the button waits, do what the scene asks."""
    strips, answered, chosen = [], set(), []
    for _ in range(MOST_PRESSES):
        strip = Strip(*shown.read(STRIP))
        strips.append(strip)
        choices = shown.root.locator(".rl-strip-choice").all_text_contents()
        if strip.button == "Start again":
            return strips
        if not strip.is_waiting:
            shown.root.locator(".rl-main").dispatch_event("click")
        elif choices:
            chosen.append(min(choices, key=chosen.count))
            shown.press(chosen[-1].strip())
        elif strip not in answered and act(shown):
            answered.add(strip)
        else:
            return strips
        shown.settle(BUSY)
    raise AssertionError("the main button leads to no end")


def act(shown: Shown) -> bool:
    """Guess, or let the scene make the reader's move. Return whether either is possible."""
    guesses = shown.root.get_by_role("radio", disabled=False)
    answer = shown.root.get_by_role("button", name="Show the answer", include_hidden=True)
    for control in (guesses, answer):
        if control.count():
            control.first.dispatch_event("click")
            return True
    return False


def faults_of(page: Page, widget: Widget) -> list[str] | None:
    """Return what is wrong with a story or a scene, or None for another widget."""
    if isinstance(widget, Lab) and "tour" not in widget.options:
        return None
    shown = Shown(page, widget)
    if shown.read(IS_STORY_OR_SCENE) != [True]:
        return None
    strips = follow(shown)
    faults = [f"{strip} waits, and asks for nothing" for strip in strips if strip.is_waiting and not strip.bold_words]
    if not any(strip.has_made_its_point for strip in strips):
        faults.append(f"the point was skipped: {[strip.button for strip in strips]}")
    return faults


@pytest.mark.sample(3)
@pytest.mark.parametrize("lesson", ILLUSTRATED)
def test_the_main_button_reaches_the_harm_or_the_goal_of_each_story_and_scene(lab, lesson: str) -> None:
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    faults = {cell: faults_of(lab.page, widget) for cell, widget in widgets_of(lesson)}

    assert any(found is not None for found in faults.values()), "the lesson has no story"
    assert {cell: found for cell, found in faults.items() if found} == {}


def test_the_joint_step_is_offered_only_after_the_double_sale(lab) -> None:
    shown = Shown(lab.page, tour.five_voters())
    expect(shown.root.locator(".rl-main")).to_be_disabled()

    act(shown)

    expect(shown.root).to_have_attribute("data-disaster", "true")
    expect(shown.root.get_by_role("button", name="Add the joint step")).to_be_enabled()


def test_a_goal_that_needs_a_click_in_the_picture_lets_the_button_wait_and_offers_a_second_try(lab) -> None:
    shown = Shown(lab.page, replication.you_deliver_the_messages())
    main = shown.root.locator(".rl-main")
    expect(main).to_be_disabled()
    assert "you act first" in shown.text(".rl-strip")

    while main.is_disabled():
        shown.press("Step", exact=True)
    assert not shown.widget.progress["solved"]
    shown.press("Try again")

    assert shown.widget.cluster.now.id == 0
    expect(main).to_be_disabled()


def sell_under_a_lock(store, hall, customer):
    lease = store.lease(5).keep_alive()
    while not store.txn(create_revision("lock") == 0, Put("lock", customer, lease=lease.id)).succeeded:
        store.wait(1)
    hall.print_ticket(14, customer)


def test_letting_a_lease_run_out_is_the_main_button(lab) -> None:
    shown = Shown(lab.page, etcd.box_office(sell_under_a_lock, fault="crash"))
    while not shown.root.get_by_role("button", name="Crash").count():
        shown.press("▶")

    shown.press("Crash")

    assert lab.dark_buttons() == ["Let 5 s pass"]
