"""What the customers of a shop ask for in a random run.

They keep coming for a seat that is still free, so that there are new sales to lose. They also come for the seats that
are sold, to find out whether the shop has lost one of those sales.
"""

import itertools

from raft_lab.sim.shop.customers import Customers
from raft_lab.sim.shop.orders import ANY, ASKER, BUYERS, HALL, WANTED_SEAT, Order


def _seats_of_interest(diary: Customers) -> list[str]:
    """Return the seats that have a ticket, and one that has none. The rest of the hall is left to "buy any"."""
    sold = list(dict.fromkeys(ticket.seat for ticket in diary.tickets()))
    beyond_the_hall = map(str, itertools.count(int(HALL[-1]) + 1))
    unsold = next(seat for seat in itertools.chain([WANTED_SEAT], beyond_the_hall) if seat not in sold)
    return [*sold, unsold]


def orders(diary: Customers) -> list[str]:
    """Return the commands to choose from: anyone orders a seat, or a customer shows a ticket at the door."""
    buying = [Order("buy", seat, name) for seat in _seats_of_interest(diary) for name in BUYERS]
    showing = [Order("show", ticket.seat, ticket.customer) for ticket in diary.tickets()]
    showing *= len(BUYERS)  # a sold seat is shown as often as it is ordered
    return [str(order) for order in (*buying, *showing)]


def order_in_session(client: str) -> str:
    """Return the command of a client with a session. If it is applied twice, it buys two seats."""
    return str(Order("buy", ANY, client))


def questions(diary: Customers) -> list[str]:
    """Return the names of the reads to choose from. Each asks whether a seat is free."""
    return [next(diary.names_for(Order("ask", seat, ASKER))) for seat in _seats_of_interest(diary)]
