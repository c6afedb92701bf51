"""The game says "this cannot be won any more" as early as it can, and never if it is false."""

import random

import pytest

from raft_lab.game import LEVELS, Play
from raft_lab.game.dead_ends import settled_sale
from raft_lab.game.referee import Referee
from raft_lab.game.search import shortest

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("level", "line", "obstacle"),
    [
        (0, "Ben to S1", "Every server has Ben's order, so none will sell seat 14 to anyone else."),
        (2, "Ben to S1", "Every server has Ben's order, so none will say that seat 14 is free."),
        (3, "Cleo to S1", "Every server has Cleo's order, so none will sell seat 14 to anyone else."),
        (3, "tear S2, Ben to S1, join", ""),
        (
            3,
            "tear S2, Ben to S1, join, timer S1",
            "Every server has Ben's order, so none will sell seat 14 to anyone else.",
        ),
        (
            2,
            "tear S3, Ben to S1",
            "No leader has missed the sale, and a server that has missed it cannot win an election.",
        ),
        (2, "tear S1, timer S2, Ben to S2", ""),  # S1 still leads, and has missed it
        (4, "Ben to S1", ""),  # a restart can still lose it
        (12, "Ben to S1", ""),  # a new leader has it, but has not applied it
        (13, "join, Ben to S1", ""),  # the late message can still delete it
    ],
)
def test_a_sale_that_has_reached_every_server_is_a_dead_end(level, line, obstacle):
    assert Play(LEVELS[level], line).obstacle == obstacle


@pytest.mark.at_night(6)
@pytest.mark.sample(3)
@pytest.mark.parametrize("games", [3, pytest.param(60, marks=pytest.mark.nightly)])
@pytest.mark.parametrize("number", [0, 2, 3, 5, 6, 8, 9, 10, 14], ids="level {}".format)
def test_no_search_wins_from_such_a_dead_end(number, games):
    level, dice = LEVELS[number], random.Random(number)
    referee = Referee(level.board)
    for _ in range(games):
        at = referee.start(level.prepared)
        while not settled_sale(level.board, level.goal, at):
            _, at = dice.choice(list(referee.outcomes(at)))
            if level.goal.is_met(at) or max(state.current_term for state in at.states) > 8 or dice.random() < 0.05:
                at = referee.start(level.prepared)
        assert shortest(referee, at, level.goal, within=6, positions=1500) is None
