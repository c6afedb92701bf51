"""The customers who come to a shop during a search. They all want the same seat."""

import itertools
from collections.abc import Iterator

from raft_lab.sim.shop.customers import Customers
from raft_lab.sim.shop.orders import ASKER, BUYERS, WANTED_SEAT, Order

_FIRST_SPARE_SEAT = 21  # no scenario sells this seat or a later one


def orders(diary: Customers, number: int) -> list[str]:
    """Return the commands that can be the one with this `number` in a run, counted from 0.

    The next new customer orders the seat. Or a customer who had a ticket when the search began shows it at the door.

    Args:
        diary: the diary at the beginning of the search.
        number: how many commands the run has sent so far.
    """
    newcomers = (name for name in _names() if name not in diary.visits)
    buyer = next(itertools.islice(newcomers, number, None))
    at_the_door = [Order("show", ticket.seat, ticket.customer) for ticket in diary.tickets()]
    return [str(order) for order in (Order("buy", WANTED_SEAT, buyer), *at_the_door)]


def order_without_a_shop(number: int) -> str:
    """Return an order for the standard state machine. That never refuses one, so each is for a seat of its own."""
    return str(Order("set", str(_FIRST_SPARE_SEAT + number), BUYERS[number % len(BUYERS)]))


def _names() -> Iterator[str]:
    yield from BUYERS
    yield from (f"Guest{number}" for number in itertools.count(1))


def questions(diary: Customers) -> Iterator[str]:
    """Yield new names for the reads that ask whether the seat is free."""
    return diary.names_for(Order("ask", WANTED_SEAT, ASKER))
