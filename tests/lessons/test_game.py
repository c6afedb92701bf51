"""What the manual says of the game is true, and older lessons still find their levels."""

import pytest

from raft_lab.course.scenes import breaking
from raft_lab.game import LEVELS, Board, Level, Play, Words, solve
from raft_lab.sim.switches.names import title_of

pytestmark = pytest.mark.slow


def level_without(rule, **board):
    return Level(Board(without=(rule,), **board), goal=LEVELS[3].goal, words=Words(title=rule))


def test_an_extra_tool_saves_one_move_in_level_3():
    level = level_without("election restriction", tools=("cut",))

    assert len(Play(level, solve(level, within=5)).made) == LEVELS[3].par - 1


def test_the_search_misses_a_broken_shop_until_it_gets_the_tools_that_the_manual_names():
    assert solve(level_without("one vote per term"), within=5) is None
    assert solve(level_without("one vote per term", tools=("cut",), pauses=1), within=5)


def test_ravis_patch_is_the_same_under_its_older_name():
    title = title_of("durable vote")
    older, newer = breaking.ravis_test("durable vote", title).data["patches"]

    assert older == newer
    assert newer["rule"] == title
