"""The last hint leads to a win from wherever the player is."""

import random
from dataclasses import replace

import pytest

from raft_lab import RaftLabError
from raft_lab.game import LEVELS, Play
from raft_lab.game.advice import advise
from raft_lab.game.notation import MAX_MOVES

pytestmark = pytest.mark.slow


@pytest.mark.sample(4)
@pytest.mark.parametrize("level", LEVELS[:16], ids=lambda level: f"level {level.number}")
def test_a_lost_player_who_follows_the_advice_wins(level):
    play, dice = Play(level), random.Random(level.number)
    for _ in range(3):
        play.make(dice.choice(play.possible))
    left = []
    while advice := advise(play):
        for _ in range(advice.undo):
            play.undo()
        play.make(advice.move)
        left.append(advice.moves_left)
        assert len(left) <= level.par
    assert play.won
    assert left == sorted(set(left), reverse=True)


def test_the_advice_follows_the_players_own_idea():
    advice = advise(Play(LEVELS[3], "tear S3, Cleo to S1, join"))
    assert (advice.undo, str(advice.move), advice.moves_left) == (0, "timer S3", 2)


def test_at_a_dead_end_the_advice_is_to_undo():
    advice = advise(Play(LEVELS[2], "tear S1, Noor to S1"))
    assert (advice.undo, str(advice.move)) == (1, "timer S2")


def test_the_advice_leaves_room_for_the_moves_that_it_needs():
    advice = advise(Play(LEVELS[0], "timer S1," * (MAX_MOVES - 1)))
    assert (advice.undo, advice.moves_left) == (3, 4)


def test_a_level_needs_no_par_for_advice():
    assert advise(Play(replace(LEVELS[3], par=None), "tear S3, Cleo to S1, join")).moves_left == 2


def test_a_solution_that_does_not_win_is_not_advised():
    with pytest.raises(RaftLabError, match="solution does not win"):
        advise(Play(replace(LEVELS[3], solution="Ben to S1")))


@pytest.mark.parametrize("level", [LEVELS[16], replace(LEVELS[3], solution="")], ids=["unwinnable", "secret"])
def test_there_is_no_advice_without_a_known_solution(level):
    assert advise(Play(level)) is None
