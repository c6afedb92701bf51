"""Every level of the game is seen whole, on a laptop and on a phone."""

from collections.abc import Iterator

import pytest

from raft_lab.course import quiz_puzzle
from raft_lab.course.quiz.codes import PuzzleCode, content_of
from raft_lab.game import LEVELS, Level
from raft_lab.game.personal.puzzle import PersonalPuzzle
from raft_lab.view.payload import Json
from view.fit import fit_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown
from view.game_page import GamePage

pytestmark = pytest.mark.browser

SITE_ON_A_PHONE = {"width": 382, "height": 660}
"""What the margins of the game's page leave of a window of 390 x 660."""
WORDIEST_PUZZLE = PersonalPuzzle.read("paid-twice|tear S1, Ben to S1|paid-twice:Cleo:S2|replaced::S1")


@pytest.fixture(params=[NOTEBOOK_ON_A_LAPTOP, SITE_ON_A_PHONE], ids=["laptop", "phone"])
def window(browser, request):
    page = browser.new_page(viewport=request.param, reduced_motion="reduce")
    yield page
    page.close()


def requests_for(level: Level) -> Iterator[Json]:
    """Yield the requests of a player who reads the hints, wins, and watches the rematch."""
    yield {"do": "open", "level": level.number}
    yield from ({"do": "hint"} for _ in level.words.hints)
    yield from ({"do": "move", "move": move} for move in (level.solution or LEVELS[1].solution).split(","))
    if level.solution:
        yield from ({"do": "rematch"}, {"do": "finish rematch"})
    else:
        yield {"do": "give up"}


@pytest.mark.nightly
def test_each_level_fits_from_its_first_hint_to_the_end_of_its_rematch(window):
    game = GamePage(window)
    game.open(3, "Ben to S1")
    root = window.locator(".rl-game")
    problems = [("a dead end", problem) for problem in fit_problems(root)]
    for level in LEVELS:
        for request in requests_for(level):
            window.evaluate("(request) => model.send(request)", request)
            problems += [(level.number, request, problem) for problem in fit_problems(root)]
    if window.viewport_size == NOTEBOOK_ON_A_LAPTOP:  # on a phone, the map is a list to scroll through
        game.press("Levels")
        problems += [("the map", problem) for problem in fit_problems(root)]
    assert problems + game.troubles == []


def test_a_puzzle_of_a_quiz_fits_with_all_that_is_still_to_do(window):
    code = PuzzleCode(2, "quiz", "ada", "seal", content_of(WORDIEST_PUZZLE))
    shown = Shown(window, quiz_puzzle(moves="timer S2", code=str(code)))
    assert "Still to do" in shown.root.inner_text()
    assert fit_problems(shown.root) == []
