"""What the game says about a whole move."""

import random
import re

import pytest

from raft_lab.game import LEVELS, Play, Rematch
from raft_lab.game.story import hop_names, tell

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("level", "line", "story"),
    [
        (0, "Ben to S1", "Ben orders seat 14 at S1. Both servers have Ben's order. Ben gets his ticket for seat 14."),
        (
            0,
            "tear S1, timer S2",
            "S2's timer runs out, and it takes over. Now S1 and S2 both believe that they are in charge.",
        ),
        (
            1,
            "tear S1, Ben to S1",
            "Ben orders a seat at S1. No message gets through. Only S1 has Ben's order. "
            "S1 cannot answer on its own, so Ben waits.",
        ),
        (3, "tear S1, tear S2", "The floor now tears in another place. S2 is cut off from S1 and S3."),
        (
            3,
            "tear S2, Ben to S1, join, timer S2",
            "S2's timer runs out, and it asks for votes. S1 and S3 vote for S2. S2 becomes the leader. "
            "S1 is no longer in charge. S1 and S3 lose Ben's order.",
        ),
        (
            5,
            "tear S1, timer S2, join, timer S1",
            "S1 sends its news to the others. S1 hears of term 2, and goes on leading in that term.",
        ),
        (
            5,
            "tear S2, timer S2",
            "S2's timer runs out, and it asks for votes in term 2. No message gets through. "
            "S2 does not get enough votes.",
        ),
        (11, "restart S1", "S1 restarts with what is on its disk. It has forgotten its vote for S2."),
        (
            16,
            "tear S1, S1 dismisses S2, S1 dismisses S3",
            "S1 refuses to dismiss S3: it does not yet know that enough servers have the previous change.",
        ),
        (
            8,
            "tear S1, timer S2, join, timer S1",
            "S1 sends its news to the others. S1 hears of term 2, so it is no longer in charge.",
        ),
        (
            8,
            "tear S1, Ben to S1, Dan to S1",
            "Dan orders seat 15 at S1. No message gets through. Only S1 has Dan's order. "
            "S1 cannot answer on its own, so Dan waits.",
        ),
        (
            15,
            "tear S1 S3",
            "The floor now tears in another place. S1 and S3 are cut off from S2 and S4. "
            "Paused messages to S1 and S3 are lost.",
        ),
        (10, "cut S2-S3, tear S1", "The cable works again. S1 is cut off from S2 and S3."),
        (6, "S1 dismisses S2, timer S1", "S1 sends its news only to S3."),
        (6, "S1 dismisses S2, S1 dismisses S3, timer S1", "S1 counts without any other server, so it sends no news."),
        (
            16,
            "S1 dismisses S2, S1 dismisses S3, restart S1, timer S1",
            "S1's timer runs out, and it counts only its own vote. S1 becomes the leader.",
        ),
        (
            16,
            "tear S3, timer S2, timer S1, join, timer S3",
            "S3's timer runs out, and it asks for votes. "
            "S1 and S2 refuse to vote for S3: S3 has missed a later election. S3 does not get enough votes.",
        ),
    ],
)
def test_the_story_of_the_last_move(level, line, story):
    play = Play(LEVELS[level], line)
    assert " ".join(tell(play, play.made[-1])) == story


@pytest.mark.parametrize(
    ("line", "sentence"),
    [
        ("timer S2 pause 2, S2 dismisses S1", "S2 refuses to dismiss S1: it is a new leader, and does not yet know"),
        ("tear S1, Dan to S1, timer S2, Dan to S2", "Dan orders a seat at S2 this time."),
    ],
)
def test_the_story_begins_with_what_the_player_did(line, sentence):
    play = Play(LEVELS[16], line)
    assert tell(play, play.made[-1])[0].startswith(sentence)


def test_a_customer_who_has_a_ticket_is_not_said_to_wait_or_to_try_again():
    play = Play(LEVELS[16], "Dan to S1 pause 1, Dan to S1 pause 1, restart S1")
    story = " ".join(sentence for made in play.made[1:] for sentence in tell(play, made))
    assert "Dan gets his ticket" in story
    assert not re.search("Dan waits|try again", story)


@pytest.mark.parametrize("level", LEVELS, ids=lambda level: f"level {level.number}")
def test_a_story_names_exactly_the_new_tickets_and_no_leader_that_is_none(level):
    play, dice = Play(level), random.Random(1)
    while len(play.made) < 15 and not play.won:
        before = set(play.position.customers.tickets())
        made = play.make(dice.choice(play.possible))
        story = " ".join(tell(play, made))
        new = {(ticket.customer, ticket.seat) for ticket in set(play.position.customers.tickets()) - before}
        assert set(re.findall(r"(\w+) gets h\w+ ticket for seat (\d+)", story)) == new
        for name in re.findall(r"(S\d) (?:is|are) no longer in charge", story):
            assert not play.cluster[name].is_leader


@pytest.mark.parametrize(
    ("level", "line", "sentence"),
    [
        (10, "cut S2-S3, timer S2, timer S3", "S1 refuses to vote for S3: S3's log is behind."),
        (12, "timer S2 pause 0, timer S3", "S1 and S2 refuse to vote for S3: a server votes only once in an election."),
        (16, "tear S2, Ben to S1, join, timer S2", "S1 and S3 refuse to vote for S2: S2's records are behind."),
    ],
)
def test_a_refused_vote_has_the_reason_that_these_servers_really_check(level, line, sentence):
    play = Play(LEVELS[level], line)
    assert sentence in tell(play, play.made[-1])


@pytest.mark.parametrize(
    ("level", "sentence"),
    [
        (7, "S1 needs more than half of S1, S2 and S3 to confirm the order, so Ben still waits."),
        (11, "It still knows its vote for S2."),
        (13, "S2 keeps Ben's order."),
        (14, "S1 does not count the copies of an order from an earlier term, so Ben still waits."),
    ],
)
def test_the_story_of_a_turning_point_says_what_the_rule_prevents(level, sentence):
    rematch = Rematch(Play(LEVELS[level], LEVELS[level].solution))
    assert sentence in tell(rematch.play, rematch.moves[rematch.turning_point.move].made)


def test_each_hop_is_named_by_what_has_just_happened():
    election = Play(LEVELS[14], "timer S1").make("timer S1")
    assert hop_names(election) == [
        "nothing has arrived", "voters have decided", "S1 has won", "news refused", "replies received",
        "S2 has Ben's order", "Ben has a ticket", "news received", "replies received",
    ]  # fmt: skip


@pytest.mark.parametrize(
    ("level", "line", "sentence"),
    [
        (
            5,
            "tear S1, timer S2, Ben to S2, join, timer S1, Cleo to S1",
            "S2 and S3 confirm Cleo's order without storing it: another entry 2 of term 2 is already there.",
        ),
        (9, "join, timer S3", "S1 confirms S3's news, although the logs differ at entry 2."),
    ],
)
def test_a_false_confirmation_is_told_and_does_not_happen_with_the_rule(level, line, sentence):
    play = Play(LEVELS[level], line)
    assert sentence in tell(play, play.made[-1])
    mended = Rematch(play).play
    assert not [said for made in mended.made for said in tell(mended, made) if re.match(r"S\d.* confirms? [A-Z]", said)]


def test_a_customer_whose_order_a_follower_applies_is_told_why_no_ticket_comes():
    play = Play(LEVELS[9], "join, timer S3, timer S2, timer S1")
    sentence = "S1 carries out Ben's order as a follower, and followers do not answer."
    assert [sentence in tell(play, made) for made in play.made] == [False, False, True, False]
    assert play.position.customers.tickets("Ben") == []


def test_servers_without_a_repeated_order_are_not_taken_to_have_it_once():
    play = Play(LEVELS[1], "tear S1, Ben to S1, Ben to S1")
    assert "S1 has Ben's order twice. S2 and S3 do not have it at all." in tell(play, play.made[-1])
