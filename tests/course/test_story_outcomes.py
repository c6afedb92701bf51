"""The goal of a story is a fact of the run, so every way to it counts, and nothing else does."""

from itertools import permutations

import pytest

from raft_lab import Shop
from raft_lab.course.lessons.incident import scenes as incident
from raft_lab.course.lessons.tour import scenes as tour, start
from raft_lab.course.progress import answers
from raft_lab.course.staging import outcomes
from raft_lab.sim import scenarios

CUT = ("partition", ["S1"], ["S2"])
S2_WAITS = ("timeout", "S2")
BEN_AT_S1 = ("order", "Ben", "14", "S1")
CLEO_AT_S2 = ("order", "Cleo", "14", "S2")
BEN_AT_S2 = ("order", "Ben", "14", "S2")
CLEO_AT_S1 = ("order", "Cleo", "14", "S1")


@pytest.fixture
def ticks(monkeypatch):
    given = []
    monkeypatch.setattr(answers, "tick", lambda _lesson, goal: given.append(goal))
    return given


def click(lab, *moves):
    for verb, *args in moves:
        lab._session.receive({"do": "act", "verb": verb, "args": args})


@pytest.mark.slow
@pytest.mark.parametrize("orders", [(BEN_AT_S1, CLEO_AT_S2), (BEN_AT_S2, CLEO_AT_S1)], ids=["as told", "swapped"])
def test_every_order_of_the_first_labs_moves_earns_the_tick_if_it_sells_the_seat_twice(ticks, orders):
    double_sales = 0
    for moves in permutations((CUT, S2_WAITS, *orders)):
        ticks.clear()
        lab = start.shop()

        click(lab, *moves)

        is_sold_twice = len(lab.cluster.world.customers.tickets()) == 2
        double_sales += is_sold_twice
        assert ticks == (["sold twice"] if is_sold_twice else []), moves
    assert 0 < double_sales < 24


def test_a_crash_is_another_way_to_sell_the_seat_twice(ticks):
    click(start.shop(), BEN_AT_S1, ("crash", "S1"), S2_WAITS, CLEO_AT_S2)

    assert ticks == ["sold twice"]


@pytest.mark.slow
def test_with_three_servers_two_leaders_must_have_taken_an_order(ticks):
    lab = start.three_servers()
    for number in (0, 1):  # S1 is cut off, and S2 leads
        lab._session.receive({"do": "move", "number": number})

    click(lab, CLEO_AT_S2, BEN_AT_S2, ("order", "Mia", "14", "S3"))
    lab.cluster.run(100)
    assert ticks == []

    click(lab, BEN_AT_S1)
    assert ticks == ["three servers"]
    assert "Cleo has the only ticket" in outcomes.an_old_leader_cannot_sell(lab.cluster.world)


def test_an_ordinary_takeover_is_no_attempt_at_the_trick(ticks):
    lab = start.three_servers()
    click(lab, BEN_AT_S1)
    lab.cluster.run(50)
    click(lab, ("crash", "S1"), S2_WAITS)
    lab.cluster.run(50)

    click(lab, CLEO_AT_S2)

    assert (lab.cluster.leader, ticks) == ("S2", [])


def test_a_leader_counts_only_while_it_runs_and_no_server_knows_a_later_term():
    cluster = scenarios.led(3, Shop)
    assert outcomes.s1_is_replaced(cluster.world) == ""

    cluster.timeout("S2")
    assert outcomes.a_server_has_won(cluster.world) == ""

    cluster.run_until(lambda: cluster["S2"].is_leader)
    assert "S2 has won" in outcomes.s1_is_replaced(cluster.world)

    cluster.crash("S2")
    assert outcomes.s1_is_replaced(cluster.world) == ""


STORIES = (
    *(start.shop, start.three_servers, tour.a_leader_crashes, tour.a_sale, tour.the_old_leader_returns),
    tour.a_question,
    incident.a_restore_from_the_backup,
)


@pytest.mark.slow
@pytest.mark.usefixtures("ticks")
@pytest.mark.parametrize("scene", STORIES, ids=lambda scene: scene.__name__)
def test_a_story_reaches_its_outcome_with_its_last_move_and_no_sooner(scene):
    lab = scene()
    story = lab._session._goal

    for move in story.moves:
        assert story.outcome(lab.cluster.world) == ""
        move.run(lab.cluster)

    assert story.outcome(lab.cluster.world) != ""
