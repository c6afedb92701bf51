"""The shop's words: "Ben orders seat 14" in place of "buy 14 Ben"."""

from typing import Any

from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.shop.orders import (
    ANY,
    COME_IN,
    FREE,
    SOLD_OUT,
    UNKNOWN_TICKET,
    Order,
    Ticket,
    order_of,
    shop_order_of,
    whose_ticket,
)


class ShopVocabulary(Vocabulary):
    """How the lab words the orders and answers of a `Shop`."""

    def order(self, op: Any) -> Order | None:
        """Return the order in `op`, or None if the state machine does not take it for one."""
        return shop_order_of(op)

    def slip(self, op: Any) -> tuple[str, str]:
        """Return the customer and the seat of `op`."""
        order = self.order(op)
        if order is None:
            return str(op), ""
        if order.kind == "show":
            return order.customer, "at the door"
        return order.customer, "any seat" if order.seat == ANY else f"seat {order.seat}"

    def answer(self, op: Any, reply: Any) -> str:
        """Return the `reply` to `op` in a few words. For a ticket, that is its seat."""
        return f"seat {reply.seat}" if isinstance(reply, Ticket) else super().answer(op, reply)

    def name(self, op: Any) -> str:
        """Return whose order `op` is."""
        order = self.order(op)
        if order is None:
            return ""
        return f"{order.customer}'s ticket check" if order.kind == "show" else f"{order.customer}'s order"

    def asking(self, op: Any) -> str:
        """Say what the customer of `op` wants."""
        order = self.order(op)
        if order is None:
            return ""
        if order.kind == "show":
            return f"{order.customer} shows a ticket for seat {order.seat}"
        return f"{order.customer} orders {'a seat' if order.seat == ANY else f'seat {order.seat}'}"

    def hearing(self, op: Any, reply: Any) -> str:
        """Say what the `reply` to `op` means for the customer."""
        order = self.order(op)
        if order is None:
            return ""
        customer = order.customer
        if isinstance(reply, Ticket) and reply.customer == customer:
            return _gets_ticket(customer, reply.seat)
        if reply == SOLD_OUT:
            return f"{customer} hears that {'the hall' if order.seat == ANY else f'seat {order.seat}'} is sold out"
        if reply == COME_IN:
            return f"{customer} may come in"
        if reply == UNKNOWN_TICKET:
            return f"{customer} is turned away at the door"
        return f"{customer} gets the answer “{self.answer(op, reply)}”"


class SeatVocabulary(ShopVocabulary):
    """The words of the standard state machine, in which "set seat14 Ben" is read as an order."""

    def order(self, op: Any) -> Order | None:
        """Return the order in `op` if it sets a seat."""
        order = order_of(op)
        return order if order is not None and order.kind == "set" else None

    def slip(self, op: Any) -> tuple[str, str]:
        """Return the customer and the seat of `op`, or the standard lines if it is no order."""
        return super().slip(op) if self.order(op) else Vocabulary.slip(self, op)

    def hearing(self, op: Any, reply: Any) -> str:
        """Say that the customer gets a ticket, if the `reply` confirms that `op` has set the seat."""
        order = self.order(op)
        return _gets_ticket(order.customer, order.seat) if order and reply == order.customer else ""


def _gets_ticket(customer: str, seat: str) -> str:
    return f"{customer} gets {whose_ticket(customer)} for seat {seat}"


def question_asked(question: Order) -> str:
    """Say that a customer asks whether a seat is free."""
    return f"{question.customer} asks about seat {question.seat}"


def question_answered(question: Order, answer: object) -> str:
    """Say what a customer hears about a seat."""
    return f"{question.customer} hears that seat {question.seat} is {'free' if answer == FREE else 'sold'}"
