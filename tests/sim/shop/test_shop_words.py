"""How the lab words the shop's orders and answers."""

import pytest

from raft_lab import Ticket
from raft_lab.sim.shop.orders import Order
from raft_lab.sim.shop.words import SeatVocabulary, ShopVocabulary, question_answered, question_asked

SHOP, SEATS = ShopVocabulary(), SeatVocabulary()


@pytest.mark.parametrize(
    ("words", "op", "slip", "name", "asking"),
    [
        (SHOP, "buy 14 Ben", ("Ben", "seat 14"), "Ben's order", "Ben orders seat 14"),
        (SHOP, "buy b7 Ben", ("Ben", "seat b7"), "Ben's order", "Ben orders seat b7"),
        (SHOP, "buy any Ben", ("Ben", "any seat"), "Ben's order", "Ben orders a seat"),
        (SHOP, "show 14 Ben", ("Ben", "at the door"), "Ben's ticket check", "Ben shows a ticket for seat 14"),
        (SHOP, "set seat14 Ben", ("set seat14 Ben", ""), "", ""),
        (SEATS, "set seat14 Ben", ("Ben", "seat 14"), "Ben's order", "Ben orders seat 14"),
        (SEATS, "set x 1", ("x", "= 1"), "", ""),
        (SEATS, "buy 14 Ben", ("buy 14 Ben", ""), "", ""),
        (SEATS, "show 14 Ben", ("show 14 Ben", ""), "", ""),
    ],
)
def test_only_what_the_state_machine_takes_for_an_order_is_worded_as_one(words, op, slip, name, asking):
    assert (words.slip(op), words.name(op), words.asking(op)) == (slip, name, asking)


@pytest.mark.parametrize(
    ("words", "op", "reply", "hearing"),
    [
        (SHOP, "buy any Ben", Ticket(15, "Ben"), "Ben gets his ticket for seat 15"),
        (SHOP, "buy any Sam", Ticket(15, "Sam"), "Sam gets a ticket for seat 15"),
        (SHOP, "buy any Cleo", Ticket(15, "Ben"), "Cleo gets the answer “seat 15”"),
        (SHOP, "buy any Cleo", Ticket(15, "Dan"), "Cleo gets the answer “seat 15”"),
        (SHOP, "buy any Ben", "sold out", "Ben hears that the hall is sold out"),
        (SHOP, "buy 14 Ben", "sold out", "Ben hears that seat 14 is sold out"),
        (SHOP, "buy b7 Ben", "sold out", "Ben hears that seat b7 is sold out"),
        (SHOP, "show 14 Ben", "come in", "Ben may come in"),
        (SHOP, "show 14 Ben", "unknown ticket", "Ben is turned away at the door"),
        (SHOP, "buy 14 Ben", None, "Ben gets the answer “nothing”"),
        (SHOP, "set x 1", None, ""),
        (SEATS, "set seat14 Cleo", "Cleo", "Cleo gets her ticket for seat 14"),
        (SEATS, "set seat14 Cleo", None, ""),
        (SEATS, "set x Cleo", "Cleo", ""),
    ],
)
def test_a_reply_is_worded_as_what_it_means_for_the_customer(words, op, reply, hearing):
    assert words.hearing(op, reply) == hearing


def test_a_question_and_its_answers():
    question = Order("ask", "14", "Noor")
    assert question_asked(question) == "Noor asks about seat 14"
    for answer in ("free", "sold"):
        assert question_answered(question, answer) == f"Noor hears that seat 14 is {answer}"
