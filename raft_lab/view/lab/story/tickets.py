"""The tickets that customers have been sent.

With the standard state machine, `set seat14 Cleo` may follow `set seat14 Ben` in the same history. That takes the seat
from Ben, and breaks no promise. If the server that sells to Cleo knows nothing of Ben, both have a ticket.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from raft_lab.raft import State
from raft_lab.view.lab.story.requests import Request, Status


class Sale(NamedTuple):
    """A ticket for a seat, and the request that it answered."""

    seat: str
    request: Request

    @property
    def customer(self) -> str:
        """The name of the customer who has the ticket."""
        return self.request.client


def sale_of(request: Request) -> Sale | None:
    """Return the ticket with which a request was answered, or None."""
    if request.order is None or request.status is not Status.ANSWERED or not request.is_granted:
        return None
    return Sale(request.order.seat, request)


def with_replacement(request: Request, old: State, new: State) -> Request:
    """Note if a server that has carried out the request's `set` has since given the seat another value."""
    order, command = request.order, request.command
    if order is None or command is None or order.kind != "set" or request.replaced_by is not None:
        return request
    if not isinstance(old.machine.data, Mapping) or not isinstance(new.machine.data, Mapping):
        return request
    _, key, _ = command.op.split(maxsplit=2)
    value = new.machine.data.get(key)
    if value is None or value == order.customer:
        return request
    if request.entry is None:
        knows_the_sale = old.machine.data.get(key) == order.customer
    else:
        knows_the_sale = request.is_committed and request.index < new.last_applied and request.is_in(new.log)
    return replace(request, replaced_by=str(value)) if knows_the_sale else request
