"""The game in a browser, played with the mouse, with a finger and with the keyboard."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import combinations
from typing import Any

import pytest

from raft_lab.game import LEVELS, Level
from view.access import serious_violations
from view.fit import FIT_PROBLEMS
from view.game_page import GamePage

pytestmark = pytest.mark.browser

WINDOW_HEIGHTS = {1000: 529, 390: 660}  # by width: a notebook on a laptop, and a phone
BOXES_OF_HANDLES = """() => [...document.querySelectorAll(".rl-game-handle")].map((handle) => {
  const { left, top, right, bottom } = handle.getBoundingClientRect();
  return { key: handle.dataset.key, left, top, right, bottom, isBare: handle.matches(".rl-bare") };
})"""
NewGame = Callable[..., GamePage]


@pytest.fixture(scope="module")
def shared_games() -> dict[tuple[bool, bool], GamePage]:
    return {}


@pytest.fixture
def new_game(browser: Any, shared_games: dict[tuple[bool, bool], GamePage]) -> Iterator[NewGame]:
    """Open a game in a browser that remembers nothing. A test that changes the browser needs a page apart."""
    games: list[GamePage] = []

    def new(width: int = 1000, *, has_touch: bool = False, is_dark: bool = False, is_apart: bool = False) -> GamePage:
        game = None if is_apart else shared_games.get((has_touch, is_dark))
        if game is None:
            page = browser.new_page(has_touch=has_touch, reduced_motion="reduce")
            game = GamePage(page, is_dark=is_dark, has_touch=has_touch, keeps_scripts=not is_apart)
        if not is_apart:
            shared_games[has_touch, is_dark] = game
        game.page.set_viewport_size({"width": width, "height": WINDOW_HEIGHTS.get(width, 700)})
        games.append(game)
        return game

    yield new
    for game in games:
        game.page.evaluate("try { localStorage.clear(); } catch { /* one test has no storage */ }")
        game.page.evaluate("document.fullscreenElement && document.exitFullscreen()")
        troubles, game.troubles[:] = game.troubles[:], []
        assert troubles == []


def check_layout(game: GamePage, width: int) -> None:
    """Check that the game fits, and that each handle is large enough, on screen, and clear of the other buttons."""
    boxes = game.page.evaluate(BOXES_OF_HANDLES)
    for box in boxes:
        assert min(box["right"] - box["left"], box["bottom"] - box["top"]) > 43.5, box
        assert -8 < box["left"] < box["right"] < width + 8, box
    for one, other in combinations([box for box in boxes if not box["isBare"]], 2):
        across = min(one["right"], other["right"]) - max(one["left"], other["left"])
        down = min(one["bottom"], other["bottom"]) - max(one["top"], other["top"])
        assert min(across, down) < 6, (one["key"], other["key"])
    assert game.page.evaluate("document.documentElement.scrollWidth") <= width
    assert game.page.evaluate(f"({FIT_PROBLEMS})(document.querySelector('.rl-game'))") == [], game.caption


def win(game: GamePage, level: Level, width: int) -> None:
    game.open(level.number)
    for _ in level.words.hints:
        game.press("Hint")
    for move in level.solution.split(","):
        check_layout(game, width)
        game.make(move)
    assert game.session.play.line == level.solution
    assert level.words.moral in game.caption
    game.tap(".rl-main")
    check_layout(game, width)
    assert level.words.remedy in game.caption


@pytest.mark.parametrize(("number", "width"), [(15, 390), (10, 1000), (13, 1000)])
def test_dismissing_pausing_and_delaying_win_their_levels(new_game: NewGame, number: int, width: int) -> None:
    win(new_game(width, has_touch=width < 500), LEVELS[number], width)


@pytest.mark.at_night(1)
@pytest.mark.nightly
@pytest.mark.parametrize("width", [1000, 700, 390])
def test_every_level_can_be_won_in_the_picture(new_game: NewGame, width: int) -> None:
    game = new_game(width, has_touch=width < 500)
    for level in LEVELS[:-1]:
        win(game, level, width)


def test_a_fingers_drags_tear_the_floor_and_send_a_customer(new_game: NewGame) -> None:
    game = new_game(has_touch=True)
    game.open(3)
    (left, low), (_, high), (right, _) = (game.centre(f"[data-place=S{number}]") for number in (1, 2, 3))
    game.drag((left, (low + high) / 2), (right, (low + high) / 2))
    game.drag(game.centre("[data-customer=Ben]"), game.centre("[data-place=S1]"))
    game.drag(game.centre("[data-customer=Cleo]"), (right, high))
    assert "Drop Cleo on a server." in game.caption
    assert game.session.play.line == "tear S2, Ben to S1"


def test_in_full_screen_a_drag_sends_a_customer_and_the_remote_takes_it_back(new_game: NewGame) -> None:
    game = new_game(1400)
    game.open(3, "tear S2")
    game.tap(".rl-full-screen")
    game.page.wait_for_function(
        "getComputedStyle(document.querySelector('.rl-game')).getPropertyValue('--rl-zoom') > 1"
    )
    check_layout(game, 1400)
    game.drag(game.centre("[data-customer=Ben]"), game.centre("[data-place=S1]"))
    lines = []
    for key in ("PageUp", "PageUp", "PageDown", "PageDown"):
        game.page.keyboard.press(key)
        game.settle()
        lines.append(game.session.play.line)
    assert lines == ["tear S2", "", "tear S2", "tear S2, Ben to S1"]


def test_a_curved_drag_cuts_off_the_servers_that_it_goes_around(new_game: NewGame) -> None:
    game = new_game()
    game.open(7)
    (left, high), (right, _), (_, low) = (game.centre(f"[data-place=S{number}]") for number in (2, 3, 4))
    middle = (high + low) / 2 + 20
    game.page.mouse.move(left - 120, high - 40)
    game.page.mouse.down()
    for corner in ((left - 110, middle), (right + 100, middle)):
        game.page.mouse.move(*corner, steps=4)
    game.page.mouse.up()
    game.settle()
    assert game.session.play.line == "tear S2 S3"


def test_half_a_seam_tears_nothing_because_it_borders_on_two_servers(new_game: NewGame) -> None:
    game = new_game()
    game.open(3)
    (left, low), (right, _) = game.centre("[data-place=S1]"), game.centre("[data-place=S3]")
    game.drag(((left + right) / 2, low + 100), ((left + right) / 2, low + 20))
    assert "all the way" in game.caption
    assert game.session.play.line == ""


def test_level_2_warns_of_a_sale_that_comes_too_early(new_game: NewGame) -> None:
    game = new_game()
    game.open(2)
    assert "First you need two leaders" in game.page.locator(".rl-game-tip").inner_text()
    game.open(2, "tear S1, timer S2, Ben to S2")
    assert "No leader has missed" not in game.page.locator(".rl-game").inner_text()
    game.open(2, "tear S3, Ben to S1")
    assert "No leader has missed" in game.page.locator(".rl-game").inner_text()


def test_join_keeps_away_from_a_message_that_is_stuck_on_its_cable(new_game: NewGame) -> None:
    game = new_game()
    game.open(16, "cut S1-S2, Dan to S1, restart S1, timer S3, S3 dismisses S1")
    assert math.dist(game.centre("[data-move=join]"), game.centre("[data-key='late S2']")) > 52


def test_a_player_who_has_found_the_timer_gets_no_tip_about_it(new_game: NewGame) -> None:
    game = new_game()
    game.open(0)
    game.make("tear S1, timer S2, Ben to S1")
    game.press("Start again")
    assert "You control time" not in game.page.locator(".rl-game").inner_text()


def test_a_finger_scrolls_the_page_from_the_floor_but_not_from_a_customer(new_game: NewGame) -> None:
    game = new_game(390, has_touch=True)
    game.open(3)
    game.page.add_style_tag(content="body { padding-block: 100px; }")
    x, y = game.centre("[data-customer=Ben]")
    game.drag((x, y), (x, y - 120))
    assert game.page.evaluate("scrollY") == 0
    x, y = game.centre("[data-place=S2]")
    game.drag((x - 110, y - 20), (x - 110, y - 180))
    game.page.wait_for_function("scrollY > 0")
    assert game.session.play.line == ""


def test_a_finger_that_begins_on_a_seam_tears_the_floor_in_any_direction(new_game: NewGame) -> None:
    game = new_game(390, has_touch=True)
    game.open(3)
    game.page.add_style_tag(content="body { padding-block: 100px; }")
    (left, low), (right, _) = game.centre("[data-place=S1]"), game.centre("[data-place=S3]")
    game.drag(((left + right) / 2, low), (left + 20, low - 200))
    assert (game.session.play.line, game.page.evaluate("scrollY")) == ("tear S1", 0)


def test_on_a_phone_a_win_and_the_next_goal_come_into_sight(new_game: NewGame) -> None:
    game = new_game(280, has_touch=True)
    game.page.set_viewport_size({"width": 280, "height": 1000})
    game.open(1, "tear S1, Ben to S1, join")
    game.page.add_style_tag(content="#game { height: 600px; overflow: auto; }")  # like a notebook between its bars
    game.make("Ben to S1")
    assert game.page.locator(".rl-client .rl-ticket").count() == 2
    assert game.centre(".rl-main")[1] < 600
    game.tap(".rl-main")
    assert "I know this order" in game.page.locator(".rl-game-tip").inner_text()
    game.press("Next level")
    assert game.page.locator(".rl-game-goal").bounding_box()["y"] > 0


def test_after_a_win_the_next_level_needs_no_menu(new_game: NewGame) -> None:
    game = new_game()
    game.open(0, "tear S1, Ben to S1, timer S2")
    game.make("Cleo to S2")
    assert game.page.get_by_role("button", name="Next level").is_visible()


def test_a_double_click_makes_one_move_and_a_screen_reader_hears_the_picture(new_game: NewGame) -> None:
    game = new_game()
    game.open(4, "Ben to S1")
    assert "Its disk: Ben’s order." in game.page.locator("[data-place=S1]").get_attribute("aria-label")
    game.page.dblclick("[data-move='timer S2']")
    game.settle()
    assert game.session.play.line == "Ben to S1, timer S2"
    game.open(10, "timer S2 pause 1")
    assert "voted for S2" in game.page.locator("[data-place=S3]").get_attribute("aria-label")
    assert "A message from S3 to S2 is on its way" in game.page.locator("ul.rl-sr").text_content()


def test_the_keyboard_alone_wins_and_goes_on_to_the_next_level(new_game: NewGame) -> None:
    game = new_game()
    game.open(0)
    # The handles are in this order: Ben, Cleo, S1, its timer, S2, its timer, the cable.
    keys = "Tab Tab Tab ArrowLeft Enter  ArrowRight Enter Enter  Tab Tab Tab Space  " + "ArrowLeft " * 4
    for key in (keys + "Enter ArrowRight Enter  Enter Enter Enter").split():
        game.page.keyboard.press(key)
        game.settle()
    assert game.session.play.level is LEVELS[1]
    assert game.page.locator(".rl-game:focus-within").count() == 1


def test_an_impossible_move_costs_nothing_and_a_dead_end_offers_undo(new_game: NewGame) -> None:
    game = new_game()
    game.open(3)
    game.make("Ben to S2")
    assert "S2 is not in charge" in game.caption
    assert game.session.play.line == ""
    game.make("Ben to S1")
    assert "Dead end" in game.caption
    assert game.page.locator(".rl-main").inner_text() == "Take it back"


def test_a_player_who_gives_up_at_once_can_start_again(new_game: NewGame) -> None:
    game = new_game()
    game.open(16)
    game.press("Give up")
    assert LEVELS[3].words.remedy in game.page.locator(".rl-game-ending").inner_text()
    assert "Level 0" not in game.page.locator(".rl-game-ending").inner_text()  # the checklist has no such trick
    game.press("Start again")
    game.make("tear S1, Ben to S1, timer S2")
    check_layout(game, 1000)


def test_results_and_tips_outlast_the_session(new_game: NewGame) -> None:
    game = new_game()
    game.open()
    assert "scissors" in game.page.locator(".rl-game-tip").inner_text()
    game.make(LEVELS[0].solution)
    game.open()
    assert "won at par" in game.page.locator("[data-level='0']").inner_text()
    game.tap("[data-level='0']")
    assert game.page.locator(".rl-stage").is_visible()
    assert game.page.locator(".rl-game-tip").count() == 0


def test_the_game_works_without_a_storage(new_game: NewGame) -> None:
    game = new_game(is_apart=True)
    game.page.add_init_script("Object.defineProperty(window, 'localStorage', { get() { throw new Error('no'); } })")
    game.open(0, "tear S1, Ben to S1, timer S2")
    game.make("Cleo to S2")
    game.press("Levels")
    assert "won at par" in game.page.locator("[data-level='0']").inner_text()


def test_without_python_a_tap_says_what_to_do(new_game: NewGame) -> None:
    game = new_game()
    game.open(3)
    game.page.evaluate("() => { model.send = () => { throw new Error('There is no kernel.'); }; }")
    game.make("tear S1")
    assert "The game needs Python." in game.caption
    game.make("Ben to S1")
    assert "To send any customer" in game.page.locator(".rl-game-tip").inner_text()  # it has not been learned


def test_a_friend_watches_a_challenge_beats_it_and_answers_with_a_link(new_game: NewGame) -> None:
    game = new_game()
    game.page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    game.follow("0;v1e1t1s11e2s22")
    assert "won this level in 5 moves. Can you beat that?" in game.caption
    game.press("Watch friend")
    assert "Your friend won in 5 moves." in game.caption
    assert "best" not in (game.page.evaluate("localStorage.getItem('raft-lab-game-1')") or "")
    game.press("Back to your game")
    game.make(LEVELS[0].solution)
    assert "You have beaten your friend." in game.caption
    game.press("Challenge a friend")
    game.page.get_by_text("The link is copied.").wait_for()
    assert game.page.evaluate("navigator.clipboard.readText()") == "http://localhost/course/game.html#0;v1t1s11e2s22"


def test_on_the_site_no_notice_speaks_of_a_cell(new_game: NewGame) -> None:
    game = new_game()
    game.follow("3")
    game.make("tear S1")
    game.tap(".rl-game-score summary")
    assert "cut off S1" in game.page.locator(".rl-game-details").inner_text()
    assert game.page.get_by_text("Open in the lab").is_hidden()
    game.page.evaluate("model.comm_live = false")
    game.make("join")
    assert "Python could not start." in game.page.locator(".rl-notice").inner_text()


def test_a_level_of_ones_own_shows_its_line_and_no_extras(new_game: NewGame) -> None:
    game = new_game()
    game.open(replace(LEVELS[3], number=None, solution="", par=6), LEVELS[3].solution)
    assert "better than par" in game.caption
    game.open(replace(LEVELS[3], number=None, solution=""), "tear S2, Ben to S1")
    game.tap(".rl-game-score summary")
    assert game.page.locator(".rl-game-code code").inner_text() == "tear S2, Ben to S1"
    assert game.page.locator(":is(.rl-button, .rl-way):visible").all_inner_texts() == ["Copy", "Back", "More"]
    check_layout(game, 1000)


@pytest.mark.parametrize("is_dark", [False, pytest.param(True, marks=pytest.mark.nightly)])
def test_axe_finds_nothing_serious(new_game: NewGame, is_dark: bool) -> None:
    game = new_game(is_dark=is_dark)
    game.open(12, "tear S2, Ben to S1, tear S1, timer S3 pause 2")
    game.make("Noor to S3")
    assert serious_violations(game.page, ".rl-game") == []
    game.press("Levels")
    assert serious_violations(game.page, ".rl-game") == []
