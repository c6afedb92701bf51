"""The winning moves against the whole of Raft."""

from dataclasses import replace

import pytest

from raft_lab import Shop, without
from raft_lab.game import LEVELS, MoveRefused, Play, Rematch
from sim.told import S1, S2, S3, kinds

pytestmark = pytest.mark.slow


def rematch_of(number):
    return Rematch(Play(LEVELS[number], LEVELS[number].solution))


@pytest.mark.parametrize(
    ("number", "move", "told"),
    [
        (2, "Noor to S1", S1.takes_read()),
        (3, "timer S2", S1.log_is_newer(candidate="S2")),
        (4, "restart S2", S2.crashes()),
        (5, "timer S1", S1.steps_down()),
        (6, "S1 dismisses S3", S1.refuses_reconfigure(reason="the previous change is not committed yet")),
        (8, "timer S1", S2.log_is_newer(candidate="S1")),
        (9, "timer S3", S1.other_term(what=S3.message("AppendEntries"))),
        (10, "timer S3", S1.voted_already(other="S2")),
        (11, "restart S1", S1.crashes()),
        (12, "Noor to S3", S3.takes_read_early()),
        (13, "late S2", S2.has_already()),
        (14, "timer S1 pause 6", S1.majority_of_old_term(index=2)),
        (
            15,
            "S2 dismisses S1",
            S2.refuses_reconfigure(reason="the leader has not committed an entry of its own term yet"),
        ),
    ],
)
def test_the_turning_point_is_the_step_at_which_the_rule_acts(number, move, told):
    rematch = rematch_of(number)
    assert str(rematch.moves[rematch.turning_point.move].choice) == move
    assert told.is_in(rematch.turning_point.step.sentence)


def test_raft_differs_from_a_primary_when_it_keeps_ben_waiting():
    rematch = rematch_of(0)
    assert str(rematch.turning_point.step.world.customers) == "Ben at S1, buy 14: waiting"
    assert str(rematch.turning_point.step_without.world.customers) == "Ben at S1, buy 14: ticket for seat 14"


def test_moves_that_the_rule_does_not_touch_have_no_turning_point():
    assert Rematch(Play(LEVELS[3], "Ben to S1, timer S2, Cleo to S2")).turning_point is None


@pytest.mark.parametrize(
    ("number", "detour"), [(0, "timer S2, timer S1"), (4, "timer S2, timer S1"), (11, "restart S2, timer S3")]
)
def test_a_detour_after_which_both_runs_are_alike_is_not_the_turning_point(number, detour):
    level = replace(LEVELS[number], prepared="")
    assert Rematch(Play(level, detour)).turning_point is None


def test_a_rematch_also_mends_a_flaw_in_the_class_of_the_servers():
    board = replace(LEVELS[3].board, without=(), server=without(Shop, "election restriction"))
    attempt = Play(replace(LEVELS[3], board=board), LEVELS[3].solution)
    assert attempt.won
    assert Rematch(attempt).play.harms == []


def test_a_pause_is_left_out_if_the_rule_ends_the_messages_before_it():
    level = replace(LEVELS[3], board=replace(LEVELS[3].board, pauses=1))
    election = Rematch(Play(level, "tear S2, Ben to S1, join, timer S2 pause 3")).moves[-1]
    assert (str(election.choice), str(election.made)) == ("timer S2 pause 3", "timer S2")


def test_a_leader_without_the_rule_is_not_said_to_wait_for_its_first_commit():
    attempt = Play(LEVELS[12], LEVELS[12].solution)
    assert "takes_read_early" not in kinds(attempt.made[-1].steps[0].sentence)
    assert "takes_read_early" in kinds(Rematch(attempt).play.made[-1].steps[0].sentence)


def test_a_level_whose_prepared_moves_need_the_flaw_says_why_it_has_no_rematch():
    level = replace(LEVELS[3], prepared="tear S2, Ben to S1, join, timer S2, Cleo to S2")
    with pytest.raises(MoveRefused, match=r"no rematch, because its prepared moves need the flaw.*'Cleo to S2'"):
        Rematch(Play(level))
