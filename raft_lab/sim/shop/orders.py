"""What customers ask of the shop, and what it answers."""

import re
from collections.abc import Mapping
from typing import Any

from raft_lab.base.shared_map import count_tagged
from raft_lab.base.values import Value
from raft_lab.sim.saved import values

ANY = "any"  # in place of a seat: the first free one of the hall
HALL = ("14", "15", "16", "17")  # the seats that "buy any" chooses from. Customers can name any other seat, too
WANTED_SEAT = "14"
REGULARS = ("Ben", "Cleo")  # the customers who want that seat in the lessons
BUYERS = (*REGULARS, "Dan", "Mia")  # the customers who order it in searches and random runs
ASKER = "Noor"  # the customer who asks there whether it is free

SOLD_OUT = "sold out"  # the answer to "buy" if there is no ticket
COME_IN, UNKNOWN_TICKET = "come in", "unknown ticket"  # the answers to "show"
FREE, SOLD = "free", "sold"  # the answers to "ask"

_KEY_PREFIX = "seat"
_QUESTION = re.compile(r"ask (?P<seat>\S+) (?P<customer>.+?)(?: \(\d+\))?")
_PRONOUNS = {"Ada": "her", "Ben": "his", "Cleo": "her", "Dan": "his", "Mia": "her", "Noor": "her"}


class Order(Value):
    """What a customer asks for. It prints as the command.

    Attributes:
        kind: "buy", "show" (a ticket at the door), "ask" (whether a seat is free), or the standard machine's "set".
        seat: the seat, or "any".
        customer: the customer's name.
    """

    kind: str
    seat: str
    customer: str

    def __str__(self) -> str:
        subject = key_of(self.seat) if self.kind == "set" else self.seat
        return f"{self.kind} {subject} {self.customer}"


class Ticket(Value):
    """The shop's answer to an order that it has fulfilled.

    Attributes:
        seat: the seat. A number is turned into text.
        customer: the name of its owner.
        payments: how many seats the shop has charged this customer for, this one included.

    Raises:
        TypeError: a field is not of the kind described here.

    Example:
        >>> from raft_lab import Cluster, PrimaryAndBackup
        >>> cluster = Cluster(2, server=PrimaryAndBackup)
        >>> _ = cluster.order("Ben", seat=14)
        >>> cluster.world.customers.tickets("Ben")
        [Ticket(seat='14', customer='Ben', payments=1)]
    """

    seat: str
    customer: str
    payments: int = 1

    def __post_init__(self) -> None:
        seat: object = self.seat  # a user's state machine may pass anything
        if type(seat) is int:
            object.__setattr__(self, "seat", str(seat))
        if not (isinstance(self.seat, str) and isinstance(self.customer, str) and isinstance(self.payments, int)):
            raise TypeError(f"a ticket looks like Ticket(seat='14', customer='Ben', payments=1), not {self!r}")

    def __str__(self) -> str:
        return f"ticket for seat {self.seat}"


values.register(Ticket)


def order_of(op: object) -> Order | None:
    """Return the order in a command such as "buy 14 Ben", "show 14 Ben" or "set seat14 Ben". Others have none."""
    if not isinstance(op, str):
        return None
    match op.strip().split(maxsplit=2):
        case ["buy", seat, customer]:
            return Order("buy", seat, customer)
        case ["show", seat, customer] if seat != ANY:
            return Order("show", seat, customer)
        case ["set", key, customer] if re.fullmatch(rf"{_KEY_PREFIX}\d+", key):
            return Order("set", key.removeprefix(_KEY_PREFIX), customer)
    return None


def shop_order_of(op: object) -> Order | None:
    """Return the order in a command that a `Shop` carries out. It ignores "set", which could take away a seat."""
    order = order_of(op)
    return None if order is None or order.kind == "set" else order


def question_of(read: str) -> Order | None:
    """Return the question in the name of a read, such as "ask 14 Ben" or "ask 14 Ben (2)". Others have none."""
    found = _QUESTION.fullmatch(read)
    return Order("ask", found["seat"], found["customer"]) if found else None


def pronoun(name: str) -> str:
    """Return "his" or "her" for the people of the course, and "their" for everyone else."""
    return _PRONOUNS.get(name, "their")


def whose_ticket(name: str) -> str:
    """Return "his ticket" or "her ticket" for the people of the course, and "a ticket" for everyone else."""
    return f"{_PRONOUNS.get(name, 'a')} ticket"


def key_of(seat: str) -> str:
    """Return the key under which a state machine stores the owner of a seat."""
    return f"{_KEY_PREFIX}{seat}"


def owners(data: Mapping[Any, Any]) -> dict[str, str]:
    """Return the owner of each seat that is sold in a state machine's data."""
    keys = [key for key in data if isinstance(key, str) and key.startswith(_KEY_PREFIX)]
    return {key.removeprefix(_KEY_PREFIX): data[key] for key in keys}


def seats_owned(data: Mapping[Any, Any], customer: str) -> int:
    """Return how many seats a customer owns in a state machine's data."""
    return count_tagged(data, _owner_in, customer)


def _owner_in(key: object, value: object) -> tuple[object, ...]:
    is_sold_seat = isinstance(key, str) and key.startswith(_KEY_PREFIX) and isinstance(value, str)
    return (value,) if is_sold_seat else ()


def look(data: object, seat: str) -> str:
    """Return the answer to the question whether a seat is free."""
    return SOLD if isinstance(data, Mapping) and key_of(seat) in data else FREE
