"""The first page and the game's page, as a visitor uses them."""

import random

import pytest

from browser.driver import Axe, expect
from raft_lab.course import course_map
from raft_lab.course.progress.outline import goal
from raft_lab.tools.website.content.front import cards_for
from raft_lab.tools.website.game_answers import recorded_answers
from raft_lab.view.game.session import GameSession

pytestmark = pytest.mark.slow

SCISSORS = "[data-key=cable]"
WINNING_TAPS = (
    SCISSORS,
    *("[data-customer=Ben]", "[data-place=S1]"),
    "[data-move='timer S2']",
    *("[data-customer=Cleo]", "[data-place=S2]"),
)
CLIPBOARD = ["clipboard-read", "clipboard-write"]
LAPTOP = {"viewport": {"width": 1280, "height": 800}}
PHONE = {"viewport": {"width": 390, "height": 844}, "has_touch": True, "is_mobile": True, "color_scheme": "dark"}


def tap(page, *selectors):
    for selector in selectors:
        page.click(selector)


def press(page, words):
    page.get_by_role("button", name=words).click()


def moves_on(page):
    return [text.strip() for text in page.locator(".rl-game-line li").all_text_contents()]


def axe_findings(page):
    violations = Axe().run(page, options={"resultTypes": ["violations"]}).response["violations"]
    return [(broken["id"], node["html"][:160]) for broken in violations for node in broken["nodes"]]


def request_behind(key):
    if key.startswith("move "):
        return {"do": "move", "move": key.removeprefix("move ")}
    if key.startswith("open "):
        return {"do": "open", "level": int(key.removeprefix("open "))}
    return {"do": key}


def as_seen(state):
    """Only a film is animated, so it does not matter which step has led to the scene."""
    return {**state, "serial": 0, "scene": state["scene"]["frame"]}


def test_on_any_way_through_the_recording_a_session_gives_the_same_answers():
    recording, dice = recorded_answers(), random.Random(1)
    for _ in range(8):
        session = GameSession(0)
        position = recording["positions"]["start"]["open 0"]["next"]
        for _ in range(25):
            steps = recording["positions"][position]
            keys = [key for key in steps if key != "start again" or dice.random() < 0.2]
            key = dice.choice(keys)
            recorded = {field: recording["parts"][place] for field, place in steps[key]["answer"].items()}
            assert as_seen(recorded) == as_seen(session.answer(request_behind(key))), (position, key)
            position = steps[key]["next"]


def test_only_our_own_lessons_get_a_picture_and_a_duration():
    ours, other = cards_for({"01-leader-election": "Elections", "01-paxos": "Paxos"})
    assert (ours.number, ours.duration.endswith(" minutes"), len(ours.ticks) > 0) == ("01", True, True)
    assert (other.title, other.number, other.sentence, other.duration) == ("Paxos", "", "", "")


def test_a_card_says_what_the_course_can_be_finished_without():
    replication, capstone, breaking = cards_for({"02-log-replication": "", "14-your-raft": "", "08-break-it": ""})
    on_the_map = course_map().cards[2].stop.items
    assert replication.ticks == tuple(item.key for item in on_the_map)
    assert len(replication.needed) == 5
    extra = {"lesson_02_shift_follower", "lesson_02_shift_leader", "lesson_02_back_up"}
    assert set(replication.ticks) - set(replication.needed) == extra
    assert (capstone.duration, capstone.is_optional, breaking.is_optional) == ("an afternoon", True, True)


@pytest.mark.sample(1)
@pytest.mark.parametrize("device", [LAPTOP, PHONE], ids=["laptop", "phone"])
def test_a_visitor_sells_a_seat_twice_and_copies_the_link_before_python_is_there(open_page, server, device):
    server.gate.clear()
    page = open_page(permissions=CLIPBOARD, **device)
    page.locator(SCISSORS).wait_for()
    assert sum(size for _, size in server.sent) <= 200_000
    assert page.locator("html[data-python]").count() == 0
    shop = page.locator(".rl-game-scene").bounding_box()
    assert shop["y"] + shop["height"] < device["viewport"]["height"]
    assert page.evaluate("document.documentElement.scrollWidth") == device["viewport"]["width"]
    assert axe_findings(page) == []

    tap(page, *WINNING_TAPS)
    press(page, "Challenge a friend")
    page.get_by_text("The link is copied.").wait_for()
    assert page.evaluate("navigator.clipboard.readText()") == f"{server.address}game.html#0;v1t1s11e2s22"
    assert axe_findings(page) == []

    press(page, "Now with Raft")
    press(page, "Next level")
    page.get_by_text("Did my order go through?").wait_for()
    assert page.url == f"{server.address}game.html#1"


@pytest.mark.nightly
def test_a_friend_begins_at_once_and_python_goes_on_from_there(open_page, server):
    server.gate.clear()
    page = open_page("game.html#0%3Bv1e1e1t1s11e2s22", permissions=CLIPBOARD)
    page.get_by_text("Checking the moves").wait_for()
    tap(page, "[data-move='timer S1']", SCISSORS)  # the recording ends after the detour
    page.locator(".python-status[data-kind=waiting] p").wait_for()
    assert moves_on(page) == ["timer S1"]
    assert page.get_by_text("Your friend won").count() == 0

    server.gate.set()
    page.get_by_text("Your friend won this level in 6 moves.").wait_for()
    page.locator(".rl-game-line li", has_text="cut off S1").wait_for()
    tap(page, *WINNING_TAPS[1:])
    page.get_by_text("You have beaten your friend.").wait_for()
    assert moves_on(page) == ["timer S1", "cut off S1", "Ben to S1", "timer S2", "Cleo to S2"]
    assert axe_findings(page) == []

    press(page, "Next level")
    page.wait_for_url("**/game.html#1")
    page.goto(f"{server.address}game.html#3;v1t2s11")
    page.get_by_text("This link is damaged or incomplete.").wait_for()
    page.click("[data-level='2']")
    page.wait_for_url("**/game.html#2")


def test_without_python_the_page_says_so_and_the_first_level_can_still_be_won(open_page, server):
    server.refused.append("python/")
    page = open_page("game.html")
    page.locator(".rl-game-tile").first.wait_for()
    assert axe_findings(page) == []
    page.click("[data-level='0']")
    press(page, "Hint")
    page.get_by_text("This needs Python, which could not be loaded.").wait_for()
    tap(page, *WINNING_TAPS)
    page.get_by_text("Two tickets. One seat.").first.wait_for()


@pytest.mark.nightly
def test_the_game_in_a_lesson_challenges_a_friend_too(open_page, server):
    page = open_page("12-sell-seat-14-twice.html", permissions=CLIPBOARD)
    page.locator(".outputs").first.scroll_into_view_if_needed()
    page.click(SCISSORS)
    page.locator(".rl-game-line li").first.wait_for()
    tap(page, *WINNING_TAPS[1:])
    press(page, "Challenge a friend")
    page.get_by_text("The link is copied.").wait_for()
    assert page.evaluate("navigator.clipboard.readText()") == f"{server.address}game.html#0;v1t1s11e2s22"


def test_each_lesson_has_a_card_with_its_own_picture_and_the_readers_progress(open_page):
    page = open_page()
    cards = page.locator(".lesson-cards li")
    cards.locator("svg").last.wait_for()
    pictures = {picture.inner_html() for picture in cards.locator(".picture").all()}
    assert len(pictures) == cards.count() == 4
    assert cards.first.locator(".facts").inner_text().strip() == "45 minutes"
    tick = "raft-lab-work-1 /raft/ file my_raft/ticks/lesson_00_sold_twice.json"
    page.evaluate("(key) => localStorage.setItem(key, JSON.stringify({text: '{}'}))", tick)
    page.reload()
    cards.first.get_by_text("1 of 2 done").wait_for()
    cards.nth(1).click()
    page.wait_for_url("**/01-leader-election.html")


def test_a_shift_counts_on_the_first_page_and_in_the_list_of_work(open_page, server):
    server.refused.append("python/")
    page = open_page("01-leader-election.html")
    shift = page.locator("#my-work .goals li", has_text=goal(1, "shift-voter").title)
    expect(shift).to_contain_text("Not done yet")
    for key, words in [("part_01_shift_voter_old_term_at_1_is_0", "Begun"), ("lesson_01_shift_voter", "✓ Done")]:
        tick = f"raft-lab-work-1 /raft/ file my_raft/ticks/{key}.json"
        page.evaluate("(key) => localStorage.setItem(key, JSON.stringify({text: '{}'}))", tick)
        page.reload()
        expect(shift).to_contain_text(words)
    page.goto(server.address)
    on_the_map = len(course_map().cards[1].stop.items)
    expect(page.locator("[data-lesson='01'] .progress")).to_have_text(f"1 of {on_the_map} done")
