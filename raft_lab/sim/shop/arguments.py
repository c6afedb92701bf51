"""Check what users pass to `cluster.order` and `cluster.ask`."""

import re

from raft_lab.sim.arguments import plain_number, shown
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.shop.orders import ANY, Order
from raft_lab.sim.world import World

_LONGEST_NAME = 40  # characters, of a customer or a seat


def checked_order(world: World, kind: str, customer: object, seat: object) -> Order:
    """Return the order of this kind, "buy" or "ask". Raise `ActionRefused` if it makes no sense in this world."""
    method = "order" if kind == "buy" else "ask"
    if not world.is_shop:
        instead = "cluster.propose('set x 1')" if kind == "buy" else "cluster.read()"
        raise ActionRefused(
            f"{method} needs a shop, as in Cluster(3, server=Shop). These servers sell no seats: use {instead}"
        )
    example = f"cluster.{method}('Ben', seat=14)"
    if not (_is_name(customer) and isinstance(customer, str)) or customer[0].isdigit() or "(" in customer:
        raise ActionRefused(f"first give the customer's name, as in {example}, not {shown(customer)}")
    seat = plain_number(seat)
    if type(seat) is int and seat >= 0:
        seat = str(seat)
    if not (_is_name(seat) and isinstance(seat, str)) or re.search(r"\s", seat):
        raise ActionRefused(f"a seat is a number or one word, as in {example}, not {shown(seat)}")
    if seat in world.servers:
        raise ActionRefused(f"{seat} is a server, not a seat: cluster.{method}({customer!r}, server={seat!r})")
    if kind == "ask" and seat == ANY:
        raise ActionRefused(f"a customer asks about one seat, as in {example}")
    return Order(kind, seat, customer)


def _is_name(text: object) -> bool:
    return isinstance(text, str) and 0 < len(text) <= _LONGEST_NAME and text.isprintable() and text == text.strip()
