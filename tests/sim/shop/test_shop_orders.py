"""The shop's state machine, and how customers place their orders."""

import pytest

from raft_lab import INVARIANTS, ActionRefused, Cluster, Server, Shop, Ticket, UnknownName
from raft_lab.sim import scenarios
from raft_lab.sim.shop.orders import Order, order_of, pronoun, question_of
from raft_lab.sim.violations import promised_by


def answers(*ops: str) -> list[object]:
    """Return what a shop of one server answers to these commands."""
    cluster = scenarios.led(1, Shop)
    return [cluster.propose(op).step.transition.answers[-1].reply for op in ops]


@pytest.mark.parametrize(
    ("op", "order"),
    [
        ("buy 14 Ben", Order("buy", "14", "Ben")),
        ("buy any Mary Ann", Order("buy", "any", "Mary Ann")),
        ("show B7 Cleo", Order("show", "B7", "Cleo")),
        ("set seat14 Ben", Order("set", "14", "Ben")),
    ],
)
def test_an_order_prints_as_its_command(op, order):
    assert order_of(op) == order
    assert str(order) == op


@pytest.mark.parametrize("op", ["set x 1", "set seats 100", "buy 14", "show any Ben", "", 14, None])
def test_other_commands_are_no_orders(op):
    assert order_of(op) is None


def test_the_name_of_a_read_says_who_asks_about_which_seat():
    assert question_of("ask 14 Ben") == question_of("ask 14 Ben (2)") == Order("ask", "14", "Ben")
    assert question_of("r1") is None


def test_only_the_people_of_the_course_have_a_gender():
    assert [pronoun(name) for name in ("Ben", "Cleo", "Sam")] == ["his", "her", "their"]


def test_a_seat_is_sold_once():
    assert answers("buy B7 Ben", "buy B7 Cleo") == [Ticket("B7", "Ben", payments=1), "sold out"]


def test_a_customer_who_orders_his_own_seat_again_pays_nothing():
    assert answers("buy 14 Ben", "buy 14 Ben") == [Ticket("14", "Ben", payments=1)] * 2


def test_any_seat_is_the_first_free_one_of_the_hall():
    *tickets, last = answers("buy 15 Cleo", *["buy any Ben"] * 4)
    assert [(ticket.seat, ticket.payments) for ticket in tickets[1:]] == [("14", 1), ("16", 2), ("17", 3)]
    assert last == "sold out"


def test_the_door_lets_only_the_owner_in():
    assert answers("buy 14 Ben", "show 14 Ben", "show 14 Cleo")[1:] == ["come in", "unknown ticket"]


@pytest.mark.parametrize("op", ["by 14 Ben", "buy 14", "ask 14", "set seat14 Cleo"])
def test_a_mistyped_command_sells_nothing_and_names_the_right_ones(op):
    cluster = scenarios.led(1, Shop)
    with pytest.warns(UserWarning, match="does not know the command.*'buy 14 Ben'"):
        cluster.propose(op)
    assert cluster["S1"].machine.data == {}
    assert not cluster.world.customers


def test_a_shop_is_raft_with_four_more_promises():
    assert Cluster(3, server=Shop).modified == ""
    assert Cluster(3, server=Shop, without=["durable vote"]).modified == "without durable vote"
    assert promised_by(Server) == INVARIANTS
    assert len(promised_by(Shop)) == len(INVARIANTS) + 4


def test_other_clusters_keep_no_diary():
    cluster = scenarios.led(1)
    cluster.propose("buy 14 Ben")
    assert not cluster.world.customers


@pytest.mark.parametrize("method", ["order", "ask"])
@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        ((14, "Ben"), "first give the customer's name"),
        (("14", "Ben"), "first give the customer's name"),
        (("",), "first give the customer's name"),
        (("Ben\n",), "first give the customer's name"),
        (("Ben", None), "a seat is a number or one word"),
        (("Ben", -1), "a seat is a number or one word"),
        (("Ben", True), "a seat is a number or one word"),
        (("Ben", "row 3"), "a seat is a number or one word"),
        (("Ben", "S1"), "S1 is a server, not a seat"),
    ],
)
def test_wrong_arguments_are_explained_and_add_no_step(method, arguments, advice):
    cluster = scenarios.led(3, Shop)
    with pytest.raises(ActionRefused, match=advice):
        getattr(cluster, method)(*arguments)
    assert len(cluster.tape) == 1


@pytest.mark.parametrize("method", ["order", "ask"])
def test_a_customer_needs_a_shop_and_a_server(method):
    with pytest.raises(ActionRefused, match=rf"{method} needs a shop, as in Cluster\(3, server=Shop\)"):
        getattr(scenarios.led(3), method)("Ben")
    with pytest.raises(ActionRefused, match=rf"no leader.*cluster\.{method}"):
        getattr(Cluster(3, server=Shop), method)("Ben")
    with pytest.raises(UnknownName):
        getattr(Cluster(3, server=Shop), method)("Ben", server="S9")


def test_nobody_asks_about_any_seat():
    with pytest.raises(ActionRefused, match="about one seat"):
        scenarios.led(3, Shop).ask("Ben", "any")
