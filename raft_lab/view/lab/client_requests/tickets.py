"""The tickets that customers have been sent.

With the standard state machine, `set seat14 Cleo` may follow `set seat14 Ben` in the same history. That takes the seat
from Ben, and breaks no promise. If the server that sells to Cleo knows nothing of Ben, both have a ticket.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.raft import State
from raft_lab.sim.shop.orders import key_of
from raft_lab.view.lab.client_requests.requests import SentRequest
from raft_lab.view.lab.encoding.slips import shortened

MAX_SALES = 100  # how many tickets are remembered


class Sale(NamedTuple):
    """A ticket that a customer has been sent.

    Attributes:
        request: the request that it answered.
        was_in_silence: whether there were two servers then, and neither could reach the other.
    """

    request: SentRequest
    was_in_silence: bool = False

    @property
    def seat(self) -> str:
        """The seat."""
        return shortened(self.request.ticket)

    @property
    def customer(self) -> str:
        """The name of the customer who has the ticket."""
        return self.request.client


def with_new_sales(sales: tuple[Sale, ...], answered: Sequence[SentRequest], in_silence: bool) -> tuple[Sale, ...]:
    """Add the tickets that were just sent. A second ticket for the same seat and customer replaces the first."""
    for request in answered:
        if request.ticket and request.replaced_by is None:
            new = Sale(request, in_silence)
            others = (sale for sale in sales if sale.customer != request.client or sale.seat != new.seat)
            sales = (*others, new)[-MAX_SALES:]
    return sales


def sets_seat(request: SentRequest | None) -> bool:
    """Return whether this is a `set` of a seat. A later command can undo no other kind of order."""
    return request is not None and request.order is not None and request.order.kind == "set"


def still_valid(sales: Sequence[Sale], old: State, new: State) -> tuple[Sale, ...]:
    """Return the tickets whose seats a server has not just given to someone else. A double sale is never undone."""
    tickets_for = Counter(sale.seat for sale in sales)
    return tuple(
        sale
        for sale in sales
        if tickets_for[sale.seat] > 1 or with_replacement(sale.request, old, new).replaced_by is None
    )


def with_replacement(request: SentRequest, old: State, new: State) -> SentRequest:
    """Note if a server that has carried out the request's `set` has since given the seat another value."""
    order = request.order
    if order is None or order.kind != "set" or request.replaced_by is not None:
        return request
    if not isinstance(old.machine.data, Mapping) or not isinstance(new.machine.data, Mapping):
        return request
    key = key_of(order.seat)
    value = new.machine.data.get(key)
    if value is None or value == order.customer:
        return request
    knows_the_sale = old.machine.data.get(key) == order.customer
    if request.entry is not None:
        has_just_applied_it = old.last_applied < request.index
        is_in_its_past = request.index < new.last_applied and request.is_in(new.log)
        knows_the_sale = is_in_its_past and (knows_the_sale or has_just_applied_it)
    return replace(request, replaced_by=shortened(str(value))) if knows_the_sale else request
