"""The shop's state machine, and how customers place their orders."""

import pytest

from raft_lab import INVARIANTS, ActionRefused, Cluster, Server, Shop, Ticket, UnknownName
from raft_lab.base.values import FrozenMap
from raft_lab.sim import scenarios
from raft_lab.sim.shop.arguments import check_customer, check_numbered, checked_order, checked_seat
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.orders import Order, order_of, owners, pronoun, question_of, seats_owned, shop_order_of
from raft_lab.sim.shop.server import as_shop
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
    assert [pronoun(name) for name in ("Ben", "Dan", "Sam")] == ["his", "his", "their"]
    assert {pronoun(name) for name in ("Ada", "Cleo", "Mia", "Noor")} == {"her"}


def test_a_shop_carries_out_every_order_except_set():
    assert shop_order_of("set seat14 Ben") is None
    assert [shop_order_of(f"{kind} b7 Ben") for kind in ("buy", "show")] == [
        Order("buy", "b7", "Ben"),
        Order("show", "b7", "Ben"),
    ]


def test_only_keys_that_begin_with_seat_have_owners():
    data = FrozenMap({"seat14": "Ben", "seatB7": "Ben", "seat15": ("Ben",), "x": "Ben", 7: "Ben"})
    assert owners(data) == {"14": "Ben", "B7": "Ben", "15": ("Ben",)}
    assert [seats_owned(data, name) for name in ("Ben", "Cleo")] == [2, 0]


def test_any_class_can_get_the_shops_state_machine():
    class Mine(Server):
        compact_above = 7

    shop = as_shop(Mine)
    assert (shop.__name__, shop.__module__, shop.compact_above, shop.apply) == ("Mine", __name__, 7, Shop.apply)
    assert [as_shop(server) for server in (Mine, shop, Server, Shop)] == [shop, shop, Shop, Shop]


def test_a_seat_is_sold_once():
    assert answers("buy b7 Ben", "buy b7 Cleo", "buy b7 Ada") == [Ticket("b7", "Ben"), "sold out", "sold out"]


def test_a_customer_who_orders_his_own_seat_again_pays_nothing():
    assert answers("buy 14 Ben", "buy 14 Ben") == [Ticket("14", "Ben", payments=1)] * 2


def test_any_seat_is_the_first_free_one_of_the_hall():
    *tickets, last = answers("buy 15 Cleo", *["buy any Ben"] * 4)
    assert [(ticket.seat, ticket.payments) for ticket in tickets[1:]] == [("14", 1), ("16", 2), ("17", 3)]
    assert last == "sold out"


def test_the_door_lets_only_the_owner_in():
    _, owner, *others = answers("buy 14 Ben", "show 14 Ben", "show 14 Ada", "show 14 Cleo", "show 15 Ben")
    assert (owner, others) == ("come in", ["unknown ticket"] * 3)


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
        (("Ben\n",), "has only visible characters"),
        (("\u200d",), "has only visible characters"),
        ((" Ben",), "has no space at either end"),
        (("B" * 41,), "name has at most 40 characters"),
        (("Ben (2)",), "does not end with a number in parentheses"),
        (("Ben", "B" * 41), "a seat's name has at most 40 characters"),
        (("Ben", "-1"), "a seat is a number or one word"),
        (("Ben", 10**50), "a seat is a number or one word"),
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


def test_without_a_shop_the_advice_names_the_plain_request():
    world = Cluster(1).world
    for kind, instead in (("buy", "propose"), ("ask", "read")):
        with pytest.raises(ActionRefused, match=f"use cluster.{instead}"):
            checked_order(world, kind, "Ben", 14)


def test_each_seat_has_one_spelling():
    spellings = {0: "0", "00": "0", "070": "70", 14.0: "14", "ANY": "any", "b7": "b7", "0x": "0x", 10**40 - 1: "9" * 40}
    assert {seat: checked_seat(seat, "") for seat in spellings} == spellings
    with pytest.raises(ActionRefused, match="a number or one word"):
        checked_seat(10**40, "")


def test_a_number_is_a_seat_even_if_a_server_has_it_as_its_name():
    world = Cluster(["14"], server=Shop).world
    assert [checked_order(world, "ask", "Ben", seat).seat for seat in (14, "b7")] == ["14", "b7"]


def test_a_customers_name_has_one_to_forty_characters():
    check_customer("B")
    check_customer("B" * 40)
    for name, advice in (("", "needs a name"), ("Ben ", "no space at either end"), ("A\tB", "only visible")):
        with pytest.raises(ActionRefused, match=advice):
            check_customer(name)


def test_only_an_order_in_a_session_needs_a_number():
    for client, seq in (("", 0), ("ben", 1), ("ben", 2)):
        check_numbered(Order("buy", "14", "Ben"), client, seq)


def test_nobody_asks_about_any_seat():
    with pytest.raises(ActionRefused, match="about one seat"):
        scenarios.led(3, Shop).ask("Ben", "any")


@pytest.mark.parametrize("name", ["Ben (jr)", "2Pac", "مهر\u200cناز", "👩\u200d👧", "S1", "any"])
def test_customers_with_unusual_names_get_their_answers(name):
    cluster = scenarios.led(1, Shop)
    cluster.order(name)
    cluster.ask(name)
    cluster.ask(name)
    assert [visit.answer for visit in cluster.world.customers.visits[name]] == [Ticket("14", name), "sold", "sold"]


@pytest.mark.parametrize("seat", ["014", "Any"])
def test_another_spelling_is_not_another_seat(seat):
    cluster = scenarios.led(1, Shop)
    cluster.order("Ben", seat)
    assert cluster.world.customers.tickets() == [Ticket("14", "Ben")]


def test_a_ticket_takes_a_number_for_its_seat_and_explains_other_mistakes():
    assert Ticket(14, "Ben") == Ticket("14", "Ben")
    for fields in ((None, "Ben", 1), ("14", None, 1), ("14", "Ben", None)):
        with pytest.raises(TypeError, match="a ticket looks like"):
            Ticket(*fields)


class Careless(Shop):
    """A shop that keeps no data, and charges each buyer of seat 15 for three seats."""

    def apply(self, data, op):
        order = order_of(op)
        return None, Ticket(order.seat, order.customer, payments=3 if order.seat == "15" else 1)


def test_a_shop_without_data_calls_every_seat_free():
    cluster = scenarios.led(1, Careless)
    cluster.order("Ben")
    cluster.ask("Cleo")
    assert cluster.world.customers.latest("Cleo").answer == "free"


def test_a_customer_who_ordered_once_is_not_said_to_have_repeated_it():
    (violation,) = scenarios.led(1, Careless).order("Ben", 15).step.violations
    assert violation.reason == "Ben was charged for a seat without ordering it."


def test_each_further_ticket_for_a_seat_is_one_more_harm():
    cluster = scenarios.led(1, Careless)
    cluster.order("Mia")
    for name in ("Noor", "Ben", "Dan"):
        (violation,) = cluster.order(name).step.violations
        assert name in violation.reason
    assert len(harms(cluster.world)) == 3


def test_an_order_without_a_number_is_refused_with_advice_that_works():
    cluster = scenarios.led(1, Shop)
    with pytest.raises(ActionRefused, match=r"Open it with cluster.propose\('', client='ben'\)"):
        cluster.order("Ben", client="ben")
    cluster.propose("", client="ben")
    cluster.order("Ben", client="ben", seq=1)
    assert cluster.world.customers.tickets() == [Ticket("14", "Ben")]
