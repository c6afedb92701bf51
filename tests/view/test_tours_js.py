"""Tours in the lab, tested in a browser with a real session as the kernel."""

import time
from dataclasses import replace

import pytest

from browser.driver import expect
from raft_lab import ActionRefused
from raft_lab.course.staging.outcomes import seat_is_sold_twice
from raft_lab.sim import scenarios
from raft_lab.view.lab.session import LabSession
from raft_lab.view.tours import SCISSORS, Detour, Move, Tour
from view.access import violations
from view.lab_page import Recorded

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("fast_animations")]


MOVES = (
    Move("Click the *scissors*.", "Cut", lambda c: c.partition({"S1"}), at=SCISSORS),
    Move("Wait for <b>S2</b>.", "Wait", lambda c: c.run_until(lambda: c["S2"].is_leader), at="S2"),
    Move("Send Ben.", "Order", lambda c: c.order("Ben", seat=14, server="S1"), at="Ben"),
)


class Touring:
    """A lab with a tour. Its kernel answers whenever a test waits."""

    def __init__(self, lab, *, has_kernel=True, moves=MOVES, outcome=None):
        self.lab, self.page, self.cluster = lab, lab.page, scenarios.cable_start()
        self.answers, self.endings, self.read = [], [], 0
        tour = Tour("Take over", moves, "That was all.", lambda: self.endings.append("end"), outcome)
        self.session = LabSession(self.cluster, self.answers.append, lambda *_: None, goal=tour, show="ring", speed=8)
        self.session.listen()
        lab.show(Recorded(self.cluster), options={**self.session.options, "recording": not has_kernel})
        self.strip = self.page.get_by_role("region", name="Task")
        self.until_it_says("Click the scissors.")

    def until_it_says(self, words):
        deadline_s = time.monotonic() + 30
        while True:
            for message in self.page.evaluate(f"model.sent.slice({self.read})"):
                self.read += 1
                self.session.receive(message)
            while self.answers:
                self.lab.kernel_says(**self.answers.pop(0))
            if words in self.page.evaluate("document.querySelector('.rl-tour').innerText"):
                return
            assert time.monotonic() < deadline_s, self.strip.inner_text()
            self.lab.wait(800)

    def click_the_marked_thing(self):
        self.page.locator(".rl-invited .rl-halo").click(force=True)

    def choose(self, thing, action):
        """Click a server or a customer, choose from its menu, and wait for the step."""
        before = self.lab.step
        self.page.locator(f':is([data-server="{thing}"], [data-client="{thing}"]) .rl-halo').click(force=True)
        self.page.get_by_role("menuitem", name=action).click()
        self.until_it_says("")
        expect(self.page.locator(".raft-lab")).not_to_have_attribute("data-step", str(before))


@pytest.mark.parametrize("has_kernel", [True, False])
def test_clicks_in_the_picture_lead_through_the_story(lab, has_kernel):
    tour = Touring(lab, has_kernel=has_kernel)

    for words in ("Wait for <b>S2</b>.", "Send Ben.", "That was all."):
        tour.click_the_marked_thing()
        tour.until_it_says(words)

    expect(lab.page.locator('[data-client="Ben"]')).to_have_attribute("data-state", "served")
    expect(lab.page.locator(".rl-invited")).to_have_count(0)
    assert tour.endings == (["end"] if has_kernel else [])


def test_off_the_story_its_words_are_gone_and_one_button_leads_back(lab):
    tour = Touring(lab)
    assert lab.buttons() == ["Cut", "Back", "More"]

    tour.choose("S1", "Crash")

    tour.until_it_says("on your own")
    assert "scissors" not in tour.strip.inner_text()
    assert lab.buttons() == ["Back to the story", "Step", "Play", "Back", "More"]
    expect(lab.page.locator(".rl-invited")).to_have_count(0)

    lab.button("Back to the story").click()
    tour.until_it_says("Click the scissors.")
    expect(lab.server("S1")).not_to_contain_text("crashed")


def test_a_reader_who_lets_cleo_buy_first_keeps_her_ticket_and_reaches_the_outcome(lab):
    tour = Touring(lab, outcome=seat_is_sold_twice)
    for words in ("Wait for", "Send Ben."):
        tour.click_the_marked_thing()
        tour.until_it_says(words)

    tour.choose("Cleo", "Order seat 14 at S2")
    tour.choose("Ben", "Order seat 14 at S1")  # the story has asked for a click on Ben, but that was before

    tour.until_it_says("Ben and Cleo both have a ticket")
    assert tour.endings == ["end"]

    lab.button("Back").click()
    tour.until_it_says("on your own")


def test_within_a_move_and_after_the_ending_the_words_of_other_steps_are_gone(lab):
    tour = Touring(lab, moves=MOVES[:2])
    for words in ("Wait for", "That was all."):
        tour.click_the_marked_thing()
        tour.until_it_says(words)

    lab.button("More").click()
    lab.button("Back").click()
    tour.until_it_says("Watch.")
    lab.button("Next").click()
    tour.until_it_says("That was all.")

    tour.choose("S2", "Crash")
    tour.until_it_says("on your own")


def test_a_wrong_choice_is_played_and_then_the_reader_chooses_again(lab):
    def hope(cluster):
        cluster.step()  # the move begins with the same step
        cluster.crash("S2")

    tour = Touring(lab, moves=(MOVES[0], replace(MOVES[1], detours=(Detour("Hope", hope, "S2 is down."),)), MOVES[2]))
    lab.button("Cut").click()
    tour.until_it_says("move 2 of 3")
    expect(tour.strip.get_by_role("button")).to_have_text(["Hope", "Wait"])

    lab.button("Hope").click()
    tour.until_it_says("S2 is down.")
    expect(lab.server("S2")).to_contain_text("crashed")
    expect(tour.strip.get_by_role("button")).to_have_text(["Wait"])

    lab.page.keyboard.press("Enter")
    tour.until_it_says("move 3 of 3")
    expect(lab.server("S2")).not_to_contain_text("crashed")


def test_after_the_ending_back_keeps_the_focus(lab):
    tour = Touring(lab, moves=MOVES[:1])
    lab.button("Cut").click()
    tour.until_it_says("That was all.")

    lab.button("Back").click()

    tour.until_it_says("move 1 of 1")
    expect(lab.button("Back")).to_be_focused()


def test_back_takes_a_move_back(lab):
    tour = Touring(lab)
    lab.button("Cut").click()
    tour.until_it_says("move 2 of 3")

    lab.button("Back").press("Enter")

    tour.until_it_says("move 1 of 3")


def test_a_menu_has_only_the_actions_of_a_story(lab):
    tour = Touring(lab)
    tour.choose("S1", "Crash")

    lab.server("S1").click()

    expect(lab.page.get_by_role("menuitem")).to_have_text(["Restart"])
    expect(lab.page.get_by_text("Details")).to_be_hidden()


def test_the_strip_is_accessible(lab):
    Touring(lab)

    assert violations(lab.page, ".rl-tour") == []


def test_a_tour_that_cannot_be_played_is_refused_when_the_lab_is_made():
    idle = Tour("Do nothing", (Move("Wait.", "Wait", lambda cluster: None),), "The end.")

    with pytest.raises(ActionRefused, match="the move 'Wait' does nothing"):
        scenarios.led(3).lab(goal=idle)
    with pytest.raises(ValueError, match="a tour or for a question"):
        scenarios.cable_start().lab(goal=Tour("Take over", MOVES, "The end."), ask="which server wins?")
    with pytest.raises(TypeError, match="returns a sentence"):
        scenarios.cable_start().lab(goal=Tour("Take over", MOVES, "The end.", outcome=lambda world: False))


def test_in_full_screen_a_remote_goes_from_move_to_move_and_a_menu_opens_beside_its_server(lab):
    tour = Touring(lab)
    lab.button("Full screen").click()
    lab.button("Leave full screen").wait_for()

    for key, words in [("PageDown", "Wait for"), ("PageDown", "Send Ben."), ("PageUp", "Wait for")]:
        lab.page.keyboard.press(key)
        tour.until_it_says(words)

    lab.server("S1").click()
    card = lab.server("S1").locator(".rl-halo").bounding_box()
    menu = lab.page.locator(".rl-menu").bounding_box()
    lab.page.evaluate("document.exitFullscreen()")
    assert 0 <= menu["x"] - (card["x"] + card["width"]) <= 20


def test_a_press_during_a_move_shows_its_result_and_makes_no_further_move(lab):
    tour = Touring(lab)
    lab.button("Full screen").click()
    lab.button("Leave full screen").wait_for()
    lab.page.keyboard.press("PageDown")
    lab.page.keyboard.press("PageDown")  # the kernel has not answered yet
    tour.until_it_says("Wait for")

    lab.page.keyboard.press("PageUp")
    tour.until_it_says("Click the scissors.")
    press = "dispatchEvent(new KeyboardEvent('keydown', { key: 'PageDown' }))"
    words = lab.page.evaluate(f"{press}, {press}, document.querySelector('.rl-tour').innerText")

    lab.page.evaluate("document.exitFullscreen()")
    assert "Wait for" in words
    assert len(lab.sent("move")) == 1


def test_a_move_is_made_at_its_own_step_and_can_be_taken_back_before_the_kernel_answers(lab):
    tour = Touring(lab)
    lab.button("Cut").click()
    tour.until_it_says("move 2 of 3")
    lab.button("Full screen").click()
    lab.button("Leave full screen").wait_for()

    for key in ("PageDown", "PageUp"):
        lab.page.keyboard.press(key)
    expect(tour.strip).to_contain_text("move 2 of 3")
    lab.page.keyboard.press("PageDown")
    tour.until_it_says("move 3 of 3")

    lab.page.evaluate("document.exitFullscreen()")
    assert [request["at"] for request in lab.sent("move")] == [0, 1, 1]
    assert len(tour.cluster.branches) == 1
