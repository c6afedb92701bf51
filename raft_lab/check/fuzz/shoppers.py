"""What the customers of a shop ask for in a random run.

A seat that is sold can do little more harm. So from time to time, everyone begins to want another one.
"""

from raft_lab.sim.shop.customers import Customers
from raft_lab.sim.shop.orders import ANY, ASKER, BUYERS, HALL, WANTED_SEAT, Order

_ACTIONS_PER_SEAT = 80


def _wanted_seat(action_number: int) -> str:
    """Return the seat that customers want now. Later seats are beyond the hall, which is left to "buy any"."""
    changes = action_number // _ACTIONS_PER_SEAT
    return str(int(HALL[-1]) + changes) if changes else WANTED_SEAT


def orders(diary: Customers, action_number: int) -> list[str]:
    """Return the commands to choose from: anyone orders the wanted seat, or its owner shows the ticket at the door."""
    seat = _wanted_seat(action_number)
    buying = [Order("buy", seat, name) for name in BUYERS]
    showing = [Order("show", seat, ticket.customer) for ticket in diary.tickets() if ticket.seat == seat]
    return [str(order) for order in (*buying, *showing)]


def order_in_session(client: str) -> str:
    """Return the command of a client with a session. If it is applied twice, it buys two seats."""
    return str(Order("buy", ANY, client))


def question(diary: Customers, action_number: int) -> str:
    """Return the name of a read that asks whether the wanted seat is free."""
    return next(diary.names_for(Order("ask", _wanted_seat(action_number), ASKER)))
