"""Answer a shift, a drill and "Safe or not?" without hovering. `data` returns what Python has told the widget."""

from collections.abc import Callable
from typing import NamedTuple

from browser.driver import expect

SLOWLY = {"timeout": 60_000}
MARKS = """(root) => [...root.querySelectorAll(":is(.shift-dots, .pr-dots) .rl-sign, .rl-game-standing > *")]
  .map(({ dataset }) => dataset.look ?? (dataset.stopped ? "right" : "open")).join(" ")"""


def until(root, is_so):
    for _ in range(600):
        if is_so():
            return
        root.page.wait_for_timeout(100)
    raise AssertionError(f"it still shows: {root.evaluate(MARKS)}")


def decide(root, data, is_right):
    expect(root.locator("button.shift-option").first).to_be_visible(**SLOWLY)
    decision = data()["decision"]
    option = next(one for one in decision["options"] if one["is_right"] == is_right)
    root.press(str(option["button"] + 1))
    root.get_by_role("button", name="Next decision").or_(root.get_by_role("button", name="End the")).press("Enter")
    expect(root.locator("button.shift-option, .shift-lessons").first).to_be_visible(**SLOWLY)


def answer(root, data, is_right):
    question = data()["kinds"][0]["waiting"][0]
    root.get_by_role("radio").nth([one["right"] for one in question["answers"]].index(is_right)).press("Space")
    for name in ("Find out", "Next question"):
        root.get_by_role("button", name=name).press("Enter")
    expect(root.get_by_role("button", name="Find out")).to_be_visible(**SLOWLY)
    until(root, lambda: data()["kinds"][0]["waiting"][0]["number"] > question["number"])


def call_it_safe(root, _data, _is_right):
    """This is a miss for two questions in three."""
    headline = root.locator(".rl-headline")
    root.get_by_role("button", name="It is safe").press("Enter")
    expect(headline).to_contain_text("this change is", **SLOWLY)
    root.get_by_role("button", name="Next", exact=True).press("Enter")
    expect(headline).to_have_text("Is this change safe? If not, show it.", **SLOWLY)


class Practice(NamedTuple):
    """How to open a kind of practice, find it, and answer it."""

    call: str
    selector: str
    respond: Callable[..., None]


PRACTICES = {
    "shift": Practice('practice("voter")', ".shift", decide),
    "drill": Practice('practice("win")', ".rl-practice", answer),
    "safety": Practice("safe_or_not()", ".rl-game", call_it_safe),
}
