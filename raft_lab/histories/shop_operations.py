"""The requests of a `Shop`'s customers as operations. The client is the customer, and the key is the seat."""

from raft_lab.histories.operation import Operation
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.shop.orders import ANY, Order, Ticket
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.shop.words import question_asked

QUESTION = "question about seat"
KINDS = {"buy": "order for seat", "show": "ticket check for seat", "ask": QUESTION}
"""The kind of operation for each kind of `Order`."""

_ORDER_KINDS = {kind: order_kind for order_kind, kind in KINDS.items()}


def order_in(operation: Operation) -> Order | None:
    """Return what the customer of an operation asked for, or None if it is no customer's operation."""
    order_kind = _ORDER_KINDS.get(operation.kind)
    return Order(order_kind, operation.key, operation.client) if order_kind else None


def request_words(order: Order) -> str:
    """Say what a customer asks for, such as "Ben orders seat 14"."""
    return question_asked(order) if order.kind == "ask" else words_of(Shop).asking(str(order))


def reply_words(order: Order, reply: object) -> str:
    """Return the reply to an order in a word or two. A ticket names its seat only if the order did not."""
    if not isinstance(reply, Ticket):
        return str(reply)
    words = f"ticket {reply.seat}" if order.seat == ANY else "ticket"
    return words if reply.payments == 1 else f"{words}, payment {reply.payments}"
