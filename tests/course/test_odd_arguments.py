"""The functions for the lessons' cells say what they need if they get something else."""

import pytest

from raft_lab import Cluster, RaftLabError
from raft_lab.course import FIGURE_8_RUN, MAY_WRITE, my_answer, my_shop, needs
from raft_lab.view.tours import Move, Tour

pytestmark = pytest.mark.slow

CRASH = Move("Click S1.", "Crash S1", lambda cluster: cluster.crash("S1"))


@pytest.mark.parametrize("names", [(), (Cluster(3),), (["shop"],), ("shop, store",)])
def test_needs_takes_names(names):
    with pytest.raises(TypeError, match="in quotes"):
        needs(*names, made_in="The shop")


@pytest.mark.parametrize("arguments", [("Click S1.", "Crash S1", "crash"), ("Click S1.", print, print)])
def test_a_move_takes_words_and_a_function(arguments):
    with pytest.raises(TypeError, match="a move needs"):
        Move(*arguments)


@pytest.mark.parametrize("moves", [(), CRASH, iter([CRASH]), "crash"])
def test_a_tour_takes_a_sequence_of_moves(moves):
    with pytest.raises(TypeError, match="a tour needs moves"):
        Tour("Stop the shop.", moves, "The end.")


def test_a_tours_end_is_checked_before_a_reader_gets_there():
    with pytest.raises(TypeError, match="on_end must be a function"):
        Tour("Stop the shop.", (CRASH,), "The end.", on_end="tick")


@pytest.mark.parametrize("odd", [None, "tally", [MAY_WRITE], Cluster, FIGURE_8_RUN.puzzle.begin])
@pytest.mark.parametrize("function", [my_answer, my_shop])
def test_answers_are_found_only_by_their_exercises(function, odd):
    with pytest.raises(RaftLabError, match="such as REQUEST_VOTE"):
        function(odd)
