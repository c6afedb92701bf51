"""A shift on a plain page, with this process as its kernel."""

import pytest

from browser.driver import expect
from raft_lab.course import practice
from raft_lab.course.shifts.roles import ROLES, role_named
from view.fit import FIT_PROBLEMS, PHONE_PROBLEMS
from view.gallery import NOTEBOOK_ON_A_LAPTOP, PHONE, Shown

pytestmark = pytest.mark.browser

WORDIEST_TRAPS = {
    "voter": "a longer log of an older term",
    "follower": "a conflict",
    "leader": "older entries before one of your term",
    "snapshot": "a matching last entry",
    "joint": "only the new list",
    "read": "no commit in your term",
    "worker": "your own customer’s name",
    "pod": "a short silence",
}
TITLES_AT_A_BORDER = """(root) => [...root.querySelectorAll(".rl-entry text:not(.rl-cell-chip)")].filter((text) => {
  const [words, box] = [text, text.closest(".rl-entry")].map((part) => part.getBoundingClientRect());
  return words.width > 0 && Math.min(words.left - box.left, box.right - words.right) < 4;
}).map((text) => text.textContent.trim())"""


@pytest.fixture
def page(lab):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    return lab.page


def at_trap(name, trap):
    """Return a shift of which only this trap is left."""
    shift = practice(name, seed=1)
    for other in role_named(name).traps:
        if other.name != trap:
            shift._dealer.record(other.name, is_right=True)
    shift._decision, shift._dealer._latest = None, ""
    shift._deal()
    return shift


def button(shown, name):
    return shown.root.get_by_role("button", name=name)


def press_keys_for(shown, wanted):
    options = shown.widget.data["decision"]["options"]
    option = next(option for option in options if option[wanted])
    steps = 0 if option["place"] is None else option["place"] - options[0]["place"]
    for key in [*["ArrowRight"] * steps, *["ArrowLeft"] * -steps, str(option["button"] + 1)]:
        shown.page.keyboard.press(key)
    shown.settle()


@pytest.mark.parametrize("name", ["follower", "leader"])  # one has the scissors, and the other has the handle
def test_the_keyboard_alone_finishes_a_shift_and_every_view_fits(page, name):
    shown, traps = Shown(page, practice(name, seed=1)), len(role_named(name).traps)
    shown.root.focus()
    for passed in range(traps):
        expect(shown.root.get_by_text(f"{passed} of {traps} traps passed")).to_be_visible()
        decision = shown.widget.data["decision"]
        assert shown.text(".shift-floor [role=status]") == decision["description"]
        page.keyboard.press("Enter")  # this decides nothing
        assert shown.read(FIT_PROBLEMS) == []
        press_keys_for(shown, "is_right")
        assert f"Right.{decision['reason']}" in shown.text(".rl-caption")
        assert shown.read(FIT_PROBLEMS) == []
        page.keyboard.press("Enter")
    expect(shown.root).to_contain_text("Your shift is over.")
    assert shown.read(FIT_PROBLEMS) == []

    shown.press("Start again")
    expect(shown.root.get_by_text(f"0 of {traps} traps passed")).to_be_visible()
    expect(shown.root.locator(".shift-floor")).to_be_visible()


@pytest.mark.parametrize("name", ROLES)
def test_a_wrong_decision_names_the_belief_and_fits_a_laptop_and_a_phone(page, name):
    shown = Shown(page, at_trap(name, WORDIEST_TRAPS[name]), is_dark=True)
    decision = shown.widget.data["decision"]
    page.evaluate("document.querySelector('.raft-lab').focus()")
    press_keys_for(shown, "is_trapped")
    assert decision["belief"] in shown.text()
    mistake = next(option for option in decision["options"] if option["is_trapped"])
    if strip := decision["strips"].get(mistake["clause"]):
        assert shown.text(".rl-headline") == strip["blame"]
        assert shown.read(FIT_PROBLEMS) == []
        shown.press("See the right decision")
    assert mistake["consequence"] + decision["reason"] in shown.text(".rl-caption")
    assert shown.read(FIT_PROBLEMS) == []

    shown.pretend_size(PHONE)
    shown.press("Next decision")
    assert shown.read(PHONE_PROBLEMS) == []


def test_one_wrong_click_sells_the_seat_twice(page):
    shown = Shown(page, at_trap("voter", "a longer log of an older term"))
    shown.click(button(shown, "Vote"))
    expect(shown.root).to_have_attribute("data-disaster", "true")
    expect(shown.root.get_by_role("img", name="Cleo has a ticket for seat 14")).to_be_visible()


def test_a_right_decision_offers_the_strip_and_blames_nobody(page):
    shown = Shown(page, at_trap("voter", "a second candidate"))
    shown.click(button(shown, "Refuse"))
    shown.click(button(shown, "What if I had not?"))
    expect(shown.root.locator(".rl-headline")).to_have_text("If a server votes twice, seat 14 is sold twice.")


def test_a_mistake_that_no_trap_expects_shows_its_harm_too(page):
    shown = Shown(page, at_trap("follower", "a conflict"))
    shown.press("Cut before entry 1")
    shown.press("Delete entries 1 to 4, and accept")
    expect(shown.root).to_have_attribute("data-disaster", "true")
    expect(shown.root.locator(".rl-caption")).to_contain_text("may rest on a copy that you deleted")
    expect(shown.root).not_to_contain_text("False belief")
    assert shown.read(FIT_PROBLEMS) == []


def test_a_cautious_decision_claims_no_harm(page):
    shown = Shown(page, at_trap("follower", "a conflict"))
    shown.click(button(shown, "Refuse"))
    expect(shown.root.locator(".rl-headline")).to_have_text("Safe, but the leader now goes back for nothing.")
    expect(shown.root).not_to_contain_text("False belief")
    expect(shown.root.locator("[data-look=right].shift-option")).to_contain_text("Delete entries 2 to 4, and accept")


def test_a_click_sets_the_scissors_and_another_takes_them_back(page):
    shown = Shown(page, at_trap("follower", "a conflict"))
    shown.click(button(shown, "Cut before entry 2"))
    expect(button(shown, "Delete entries 2 to 4, and accept")).to_be_visible()
    shown.click(button(shown, "Cut before entry 2"))
    expect(shown.root.locator(".shift-option b")).to_have_text(["Accept", "Refuse"])


def test_the_handle_can_be_dragged(new_page):
    shown = Shown(new_page, at_trap("leader", "an entry of an older term"))
    bens_order = shown.root.locator(".shift-slip", has_text="Ben").bounding_box()
    shown.root.locator(".shift-handle").hover(force=True)
    new_page.mouse.down()
    new_page.mouse.move(bens_order["x"] + bens_order["width"], bens_order["y"] + 80)
    new_page.mouse.up()
    expect(button(shown, "Commit entry 2")).to_be_visible()


def test_the_next_decision_waits_for_a_busy_kernel(page):
    shown = Shown(page, practice("voter", seed=1))
    button(shown, "Vote").click()
    button(shown, "Next decision").click()
    expect(button(shown, "One moment…")).to_be_visible()
    shown.settle()
    expect(shown.root.locator(".shift-floor")).to_contain_text(shown.widget.data["decision"]["description"])


@pytest.mark.parametrize("seed", [None, 1])
def test_without_python_the_strip_says_how_to_go_on(page, seed):
    shown = Shown(page, practice("voter", seed=seed))
    page.evaluate("model.comm_live = false")  # a restart of the kernel sends no event
    page.evaluate("addEventListener('raft-lab-run', () => window.hasRun = true)")
    shown.root.evaluate("(root) => root.style.setProperty('--rl-run-button', 'block')")  # as our extension does
    strip = shown.root.locator(".rl-strip")

    button(shown, "Vote").click()

    expect(strip).to_contain_text("your progress is kept" if seed is None else "this does not count")
    strip.get_by_role("button", name="Run this cell").click()
    assert page.evaluate("window.hasRun")
    assert shown.read(FIT_PROBLEMS) == []


def test_the_arrows_stay_in_the_shift_and_choose_an_option(page):
    shown = Shown(page, practice("voter", seed=1))
    page.evaluate("addEventListener('keydown', ({ key }) => window.leaked = key)")
    shown.root.focus()
    for key in ("ArrowDown", "ArrowDown", "ArrowDown", "7"):
        page.keyboard.press(key)
    expect(button(shown, "Refuse")).to_be_focused()
    assert page.evaluate("window.leaked") is None


@pytest.mark.parametrize(
    ("name", "trap", "fact"),
    [("voter", "a second candidate", "voted for S1"), ("read", "no commit in your term", "seat 14: free")],
)
def test_the_narrowest_phone_still_shows_what_the_reader_knows(page, name, trap, fact):
    page.set_viewport_size({"width": 290, "height": 660})
    shown = Shown(page, at_trap(name, trap))
    expect(shown.root.locator(".shift-card").get_by_text(fact)).to_be_in_viewport(ratio=1)


def test_the_title_of_an_entry_keeps_clear_of_its_border_at_any_width(page):
    shown = Shown(page, at_trap("read", "no commit in your term"))
    assert "seat" in shown.text(".shift-log")
    for width in (998, 960, 940, 700, 530, 390, 320, 290):
        shown.pretend_size({"width": width, "height": 660})
        assert shown.read(TITLES_AT_A_BORDER) == [], width
