"""Every level can be won in par moves and no fewer, and only because its rule is missing."""

import random
from dataclasses import replace

import pytest

from raft_lab import RULES, RaftLabError
from raft_lab.game import LEVELS, Play, Rematch, solve
from raft_lab.game.referee import Referee

*WINNABLE, WHOLE_RAFT = LEVELS
each_winnable_level = pytest.mark.parametrize("level", WINNABLE, ids=lambda level: f"level {level.number}")


@pytest.mark.slow
@each_winnable_level
def test_the_solution_wins_in_par_moves(level):
    play = Play(level, level.solution)
    assert play.won
    assert len(play.made) == level.par
    assert {harm.invariant for harm in play.harms} <= {broken.invariant for _, broken in play.cluster.violations}


@pytest.mark.sample(4)
@pytest.mark.slow
@each_winnable_level
def test_no_shorter_line_wins(level):
    assert solve(level, within=level.par - 1) is None


@pytest.mark.slow
@pytest.mark.parametrize("level", LEVELS[:4], ids=str)
def test_the_search_that_finds_nothing_shorter_does_find_a_win_at_par(level):
    assert len(Play(level, solve(level, within=level.par)).made) == level.par


@pytest.mark.slow
@each_winnable_level
def test_the_solution_does_no_harm_with_the_rule_on(level):
    rematch = Rematch(Play(level, level.solution))
    assert rematch.play.harms == []
    assert rematch.play.cluster.violations == []


@pytest.mark.slow
@each_winnable_level
def test_the_prepared_moves_are_possible_in_the_whole_of_raft_and_do_the_same_there(level):
    without = Play(level)
    with_rule = Rematch(without).play
    assert [step.action for step in with_rule.cluster.history] == [step.action for step in without.cluster.history]
    assert without.cluster.violations == []


@pytest.mark.parametrize(
    ("number", "line"),
    [
        (1, "tear S1, Ben to S1, timer S2, join, timer S2, tear S2, Ben to S2, join, Ben to S2"),
        (3, "tear S2, Ben to S1, join, timer S2, timer S3, Cleo to S3"),
    ],
    ids=["the first order is lost", "the server that missed the sale sells nothing"],
)
def test_other_ways_to_win_that_a_moral_must_cover(number, line):
    assert Play(LEVELS[number], line).won


def test_all_rules_but_three_have_one_level():
    without_level = ("a tail must fit the snapshot", "refuse older terms", "no-op")  # game/README.md says why
    needed = [rule.name for rule in RULES if not rule.optional and rule.name not in without_level]
    assert sorted(level.missing_rule.name for level in LEVELS if level.missing_rule) == sorted(needed)


def test_levels_are_numbered_by_their_place_and_six_are_for_visitors():
    assert [level.number for level in LEVELS] == list(range(17))
    assert [level.number for level in LEVELS if level.is_for_visitors] == [0, 1, 2, 3, 4, 16]


@pytest.mark.slow
@pytest.mark.parametrize("within", [3, pytest.param(4, marks=pytest.mark.nightly)])
def test_no_short_line_with_all_tools_beats_the_whole_of_raft(within):
    assert solve(WHOLE_RAFT, within) is None


@pytest.mark.slow
def test_a_search_that_is_too_large_says_how_far_it_got(monkeypatch):
    monkeypatch.setattr("raft_lab.game.search.MAX_POSITIONS", 3000)
    with pytest.raises(RaftLabError, match="no line of up to 2 moves wins"):
        solve(WHOLE_RAFT)


@pytest.mark.nightly
def test_no_eight_tears_and_timers_beat_the_whole_of_raft():
    board = replace(WHOLE_RAFT.board, customers=WHOLE_RAFT.board.customers[:2], tools=(), pauses=0)
    assert solve(replace(WHOLE_RAFT, board=board), within=8) is None


@pytest.mark.slow
@pytest.mark.parametrize("games", [20, pytest.param(1000, marks=pytest.mark.nightly)])
def test_long_random_games_do_not_beat_the_whole_of_raft(games):
    referee, dice, tickets = Referee(WHOLE_RAFT.board), random.Random(0), 0
    for _ in range(games):
        at = referee.start()
        for _ in range(30):
            _, at = dice.choice(list(referee.outcomes(at)))
        assert not WHOLE_RAFT.goal.is_met(at)
        tickets += len(at.customers.tickets())
    assert tickets >= games / 2  # the shop was open, so it could have lied
