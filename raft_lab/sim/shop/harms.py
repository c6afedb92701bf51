"""The four ways in which a shop can cheat its customers. They are found in the diary alone, never in a server."""

from collections.abc import Iterator
from dataclasses import field

from raft_lab.base.values import Value
from raft_lab.sim.shop.customers import Customers, Status, Visit
from raft_lab.sim.shop.orders import FREE, UNKNOWN_TICKET, pronoun
from raft_lab.sim.shop.promises import PAID_TWICE, TOLD_FREE, TWO_TICKETS, UNKNOWN_AT_THE_DOOR
from raft_lab.sim.world import World


class Harm(Value):
    """A promise to a customer that the shop has broken.

    Attributes:
        invariant: the name of the promise.
        victims: the customers who were harmed.
        seat: the seat that it is about.
        reason: what happened, in one sentence.
        servers: the server that gave a wrong answer, if the harm is such an answer.
    """

    invariant: str
    victims: tuple[str, ...]
    seat: str
    reason: str
    servers: tuple[str, ...] = field(default=(), compare=False, repr=False)


def harms(world: World) -> list[Harm]:
    """Return every harm that customers have suffered in this world so far."""
    return list(dict.fromkeys(harms_in(world.customers)))


def harms_in(diary: Customers) -> Iterator[Harm]:
    """Yield the harms of all four kinds."""
    for find in (two_tickets, unknown_tickets, double_payments, told_free):
        yield from find(diary)


def two_tickets(diary: Customers) -> Iterator[Harm]:
    """No two customers ever get a ticket for the same seat."""
    holders: dict[str, list[str]] = {}
    for ticket in diary.tickets():
        holders.setdefault(ticket.seat, []).append(ticket.customer)
    for seat, customers in holders.items():
        one, *others = sorted(customers)
        for other in others:
            yield Harm(TWO_TICKETS, (one, other), seat, f"{one} and {other} both have a ticket for seat {seat}.")


def unknown_tickets(diary: Customers) -> Iterator[Harm]:
    """The door accepts every ticket that the shop has handed out."""
    for visit in diary.all_visits():
        if visit.after_sale and visit.answer == UNKNOWN_TICKET:
            name, seat = visit.customer, visit.order.seat
            reason = f"{name} is turned away at the door: {visit.server} does not know {pronoun(name)} ticket"
            yield Harm(UNKNOWN_AT_THE_DOOR, (name,), seat, f"{reason} for seat {seat}.", (visit.server,))


def double_payments(diary: Customers) -> Iterator[Harm]:
    """A customer who repeats an order within a session pays for it only once."""
    for name, visits in diary.visits.items():
        tickets = [ticket for visit in visits if (ticket := visit.ticket)]
        if not tickets:
            continue
        # A ticket also shows the payments whose answers were lost. But a server may not know of the other tickets.
        last = max(reversed(tickets), key=lambda ticket: ticket.payments)
        payments = max(last.payments, len({ticket.seat for ticket in tickets}))
        orders = [visit for visit in visits if visit.order.kind == "buy" and visit.status is not Status.REFUSED]
        meant = _orders_meant(orders)
        if payments <= meant + diary.earlier_orders.get(name, 0):
            continue
        if meant < len(orders):
            reason = f"{name} repeated an order, and was charged for it twice."
        else:
            reason = f"{name} was charged for a seat without ordering it."
        yield Harm(PAID_TWICE, (name,), last.seat, reason)


def _orders_meant(orders: list[Visit]) -> int:
    """Return how many seats a customer meant to buy. Without a session, a repeated order counts as a new one."""
    without_session = [visit for visit in orders if not visit.client]
    numbered = {(visit.client, visit.opening, visit.seq) for visit in orders if visit.client}
    return len(without_session) + len(numbered)


def told_free(diary: Customers) -> Iterator[Harm]:
    """Once a ticket is handed out, nobody who asks is told that its seat is free. Local reads promise nothing."""
    for visit in diary.all_visits():
        if visit.after_sale and visit.answer == FREE:
            name, seat = visit.customer, visit.order.seat
            reason = f"{visit.server} told {name} that seat {seat} is free, but its ticket had already been handed out."
            yield Harm(TOLD_FREE, (name,), seat, reason, (visit.server,))
