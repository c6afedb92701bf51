"""Playing a level: moves, refusals, pauses and undo, and a real cluster that agrees with the referee."""

import random
from collections import Counter

import pytest

from raft_lab import Cluster
from raft_lab.game import LEVELS, MoveRefused, Play
from raft_lab.game.notation import MAX_MOVES


def random_play(level, seed, moves=12):
    """Return an attempt with random moves and pauses."""
    play, dice = Play(level), random.Random(seed)
    while len(play.made) < moves and not play.won:
        choice, _ = dice.choice(list(play.referee.outcomes(play.position)))
        play.make(str(choice))
    return play


@pytest.mark.sample(6)
@pytest.mark.slow
@pytest.mark.parametrize("level", LEVELS, ids=lambda level: f"level {level.number}")
def test_the_real_cluster_agrees_with_the_referee_after_every_move(level):
    for seed in range(3):
        for made in random_play(level, seed).made:
            world, position = made.end.world, made.position
            assert list(world.servers.values()) == position.states
            assert (world.customers, world.cuts) == (position.customers, position.cuts)
            assert world.network == Counter(message.value for message in position.flying + position.stuck)


def test_the_line_of_an_attempt_leads_to_the_same_world_again():
    play = random_play(LEVELS[16], seed=4, moves=25)
    assert "pause" in play.line
    assert Play(LEVELS[16], play.line).cluster.world == play.cluster.world


def test_a_move_with_many_steps_is_one_step_to_undo():
    play = Play(LEVELS[3], "tear S2")
    before = play.cluster.now
    assert len(play.make("Ben to S1").steps) > 3
    play.undo()
    assert (play.line, play.cluster.now) == ("tear S2", before)


def test_undo_and_starting_again_keep_the_prepared_moves():
    play = Play(LEVELS[9], "join")
    play.start_again()
    play.undo()
    assert play.line == ""
    assert str(play.cluster.world.customers) == "Ben at S1, buy 14: waiting"


def test_a_move_continues_the_game_even_if_a_lab_has_gone_back():
    play = Play(LEVELS[0], "tear S1, Ben to S1, timer S2")
    play.cluster.back(3)
    play.make("Cleo to S2")
    assert [violation.invariant for _, violation in play.cluster.violations] == ["One Ticket per Seat"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("level", "line", "move", "reason"),
    [
        (3, "", "Ben to S2", "S2 is not in charge"),
        (3, "", "join", "nothing to join"),
        (3, "tear S1", "tear S2 S3", "already torn there"),
        (3, "Ben to S1", "Ben to S1", "already has an answer"),
        (3, "tear S1, Ben to S1, timer S2", "Ben to S2", "still waiting for an answer from S1"),
        (3, "", "restart S1", "is not a move here"),
        (3, "", "timer S2 pause 1", "no pauses here"),
        (3, "", "timr S2", "Did you mean 'timer S2'"),
        (3, "", 7, "as text"),
        (7, "", "timer S4", "S4 has no vote"),
        (6, "", "S2 dismisses S1", "S2 is not a leader"),
        (10, "timer S2 pause 0", "timer S3 pause 0", "no pause left"),
        (10, "", "timer S2 pause 40", "comes too late"),
        (10, "", "timer S2 pause -1", "0 or more hops"),
        (3, "", "tear S1, Ben to S1", "one move at a time"),
        (3, "", "timer S2" + " " * 200 + "and S3", "is not a move here"),
        (10, "", "go on", "No message is in flight"),
        (13, "", "late S2", "while S2 is cut off from S1"),
        (13, "", "late S3", "No message is stuck"),
        (0, LEVELS[0].solution, "join", "already won"),
    ],
)
def test_an_impossible_move_says_why_and_changes_nothing(level, line, move, reason):
    play = Play(LEVELS[level], line)
    before = play.cluster.now
    with pytest.raises(MoveRefused, match=reason):
        play.make(move)
    assert (play.line, play.cluster.now) == (line, before)


def test_a_line_names_its_impossible_move():
    with pytest.raises(MoveRefused, match=r"Move 2, 'Ben to S2', is not possible\. S2 is not in charge"):
        Play(LEVELS[3], "tear S1, Ben to S2")


@pytest.mark.parametrize(
    "line",
    [
        "CUT s3-s2,timer  S2 PAUSE 0 , Tear S3 S2",
        "cut S2\N{EN DASH}S3; timer\N{NO-BREAK SPACE}S2 pause 0; tear S1.",
        "cut S2 - S3\r\ntimer S2 pause 0\r\n\r\ntear S1\r\n",
    ],
)
def test_the_spelling_of_a_line_does_not_matter(line):
    assert Play(LEVELS[10], line).line == "cut S2-S3, timer S2 pause 0, tear S1"


@pytest.mark.parametrize("line", ["timer S1," * (MAX_MOVES + 1), "x" * 1_000_000])
def test_a_very_long_line_is_refused(line):
    with pytest.raises(MoveRefused, match="at most"):
        Play(LEVELS[3], line)


def test_the_last_move_can_be_paused_afterwards():
    play = Play(LEVELS[10], "timer S2")
    play.pause(0)
    assert play.line == "timer S2 pause 0"
    assert [message.dst for message in play.cluster.messages] == ["S1", "S3"]


def test_a_pause_that_is_refused_leaves_the_move_as_it_was():
    play = Play(LEVELS[10], "timer S2")
    with pytest.raises(MoveRefused):
        play.pause(40)
    assert (play.line, play.cluster.leader) == ("timer S2", "S2")


def test_a_customer_whose_server_restarts_can_try_again():
    play = Play(LEVELS[4], "tear S1, Ben to S1, restart S1, timer S2, Ben to S2")
    assert [ticket.customer for ticket in play.position.customers.tickets()] == ["Ben"]


@pytest.mark.parametrize(
    ("level", "line", "obstacle"),
    [
        (0, "tear S1, Ben to S1", ""),
        (0, "tear S1, Ben to S1, Cleo to S1", "Cleo has got an answer, and will not come again."),
        (1, "Ben to S1", "Ben has got an answer, and will not come again."),
        (2, "Noor to S1", "Noor has got an answer, and will not come again."),
        (2, "tear S1, timer S2, Ben to S2, Noor to S1", ""),
        (16, "Ben to S1, Cleo to S1", ""),
    ],
)
def test_an_obvious_dead_end_is_named(level, line, obstacle):
    assert Play(LEVELS[level], line).obstacle == obstacle


@pytest.mark.parametrize("number", [0, 1, 7, 13])
def test_a_won_game_is_saved_like_any_other_run(number, tmp_path):
    play = Play(LEVELS[number], LEVELS[number].solution)
    play.cluster.save(tmp_path / "won.json")
    loaded = Cluster.load(tmp_path / "won.json")
    assert (loaded.differs, loaded.world.customers) == ("", play.cluster.world.customers)
