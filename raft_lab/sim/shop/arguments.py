"""Check what users pass to `cluster.order` and `cluster.ask`."""

import re

from raft_lab.sim.arguments import plain_number, shown
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.shop.orders import ANY, Order
from raft_lab.sim.world import World

_MAX_NAME_CHARS = 40  # of a customer or a seat
_JOINERS = "\u200c\u200d"  # invisible, but part of many Persian and Indian names, and of some emoji


def checked_order(world: World, kind: str, customer: object, seat: object) -> Order:
    """Return the order of this kind, "buy" or "ask". Raise `ActionRefused` if it makes no sense in this world."""
    method = "order" if kind == "buy" else "ask"
    if not world.is_shop:
        instead = "cluster.propose('set x 1')" if kind == "buy" else "cluster.read()"
        raise ActionRefused(
            f"{method} needs a shop, as in Cluster(3, server=Shop). These servers sell no seats: use {instead}"
        )
    example = f"cluster.{method}('Ben', seat=14)"
    if not isinstance(customer, str) or not customer or customer.isdigit():
        raise ActionRefused(f"first give the customer's name, as in {example}, not {shown(customer)}")
    check_customer(customer)
    word = checked_seat(seat, example)
    if word in world.servers and isinstance(seat, str):
        raise ActionRefused(f"{word} is a server, not a seat: cluster.{method}({customer!r}, server={word!r})")
    if kind == "ask" and word == ANY:
        raise ActionRefused(f"a customer asks about one seat, as in {example}")
    return Order(kind, word, customer)


def check_customer(name: str) -> None:
    """Raise `ActionRefused` if a customer cannot have this name."""
    if not name:
        raise ActionRefused("a customer needs a name, such as Ben")
    if flaw := _flaw_of(name):
        raise ActionRefused(f"a customer's name {flaw}, so it cannot be {shown(name)}")


def checked_seat(seat: object, example: str) -> str:
    """Return a seat as commands spell it. If it is none, raise `ActionRefused` with the `example` as advice."""
    word = _seat_as_word(seat)
    if word is None:
        raise ActionRefused(f"a seat is a number or one word, as in {example}, not {shown(seat)}")
    if flaw := _flaw_of(word):
        raise ActionRefused(f"a seat's name {flaw}, so it cannot be {shown(seat)}")
    return word


def check_numbered(order: Order, client: str, seq: int) -> None:
    """Raise `ActionRefused` if an order would only open its session, and buy nothing."""
    if client and seq == 0:
        raise ActionRefused(
            f"the orders of a session are numbered from 1. Open it with cluster.propose('', client={shown(client)}), "
            f"and then use cluster.order({order.customer!r}, client={shown(client)}, seq=1)"
        )


def _seat_as_word(seat: object) -> str | None:
    """Return the one spelling of a seat, so that "014" is seat 14 and "Any" is any seat. Return None for no seat."""
    seat = plain_number(seat)
    if type(seat) is int:
        return str(seat) if 0 <= seat < 10**_MAX_NAME_CHARS else None
    if not isinstance(seat, str) or not re.fullmatch(r"\S+", seat) or re.fullmatch(r"-[0-9]+", seat):
        return None
    if re.fullmatch(r"[0-9]+", seat):
        return seat.lstrip("0") or "0"
    return ANY if seat.lower() == ANY else seat


def _flaw_of(name: str) -> str:
    """Return the rule that the name of a customer or a seat breaks, or ''."""
    if len(name) > _MAX_NAME_CHARS:
        return f"has at most {_MAX_NAME_CHARS} characters"
    if not name.strip(_JOINERS) or not all(letter.isprintable() or letter in _JOINERS for letter in name):
        return "has only visible characters and plain spaces"
    if name != name.strip():
        return "has no space at either end"
    if re.search(r" \(\d+\)$", name):  # "ask 14 Ben (2)" is Ben's second question
        return "does not end with a number in parentheses"
    return ""
