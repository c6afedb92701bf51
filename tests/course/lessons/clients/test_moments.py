"""The puzzle in which readers choose a moment for each request of a history."""

from itertools import pairwise

import pytest

from raft_lab import Cluster, Shop, check_linearizable, history_of
from raft_lab.course.lessons.clients.pictures.moments import encode_puzzle
from raft_lab.course.scenes import clients
from raft_lab.sim import scenarios
from raft_lab.sim.schedule import draw


def _customers(puzzle, order) -> list[str]:
    return [puzzle["requests"][turn["request"]]["customer"] for turn in order["turns"]]


def _busy_shop(seed: int) -> Cluster:
    """Return a shop that has answered two orders and two local reads, at times that depend on the seed."""
    cluster = scenarios.led(3, Shop)
    for customer in sorted(["Ben", "Cleo", "Mia", "Dan"], key=lambda name: draw(seed, name)):
        if customer in ("Ben", "Cleo"):
            cluster.order(customer, seat=14, server="S1")
        else:
            cluster.ask(customer, seat=14, server="S1" if customer == "Dan" else "S2", how="local")
        cluster.step(1 + seed % 5)
    cluster.deliver_all()
    return cluster


def test_monday_has_a_solution_but_does_not_begin_with_it() -> None:
    puzzle = clients.monday().puzzle

    assert _customers(puzzle, puzzle["orders"][0]) == ["Noor", "Ben", "Dan", "Cleo"]
    assert [_customers(puzzle, order) for order in puzzle["orders"] if order["fits"]] == [
        ["Dan", "Ben", "Noor", "Cleo"],
        ["Dan", "Ben", "Cleo", "Noor"],
    ]
    assert puzzle["obstacle"] is None


def test_mias_evening_has_no_solution_and_says_why() -> None:
    puzzle = clients.mias_evening().puzzle

    assert [order["fits"] for order in puzzle["orders"]] == [False, False, False]
    assert puzzle["obstacle"]["reason"].endswith("But Ben's order was answered before Mia's question began.")


@pytest.mark.slow
def test_the_puzzle_has_a_solution_exactly_if_the_checker_finds_one() -> None:
    verdicts = set()
    for cluster in map(_busy_shop, range(30)):
        is_solvable = any(order["fits"] for order in encode_puzzle(history_of(cluster))["orders"])
        assert is_solvable == check_linearizable(cluster).linearizable
        verdicts.add(is_solvable)

    assert verdicts == {True, False}


@pytest.mark.parametrize("seed", range(5))
def test_the_points_of_each_order_are_inside_their_bars_and_in_that_order(seed: int) -> None:
    puzzle = encode_puzzle(history_of(_busy_shop(seed)))

    for order in puzzle["orders"]:
        points = order["points"]
        assert all(bar["begin"] < point < bar["end"] for bar, point in zip(puzzle["requests"], points, strict=True))
        assert all(points[one["request"]] < points[other["request"]] for one, other in pairwise(order["turns"]))


def test_a_request_without_a_reply_is_refused() -> None:
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben")
    cluster.order("Cleo")

    with pytest.raises(ValueError, match="Ben's order for seat 14 is not an answered request"):
        encode_puzzle(history_of(cluster))
