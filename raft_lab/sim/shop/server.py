"""The shop's state machine. Its data says who owns each seat: {"seat14": "Ben"}."""

from functools import lru_cache
from typing import Any, ClassVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.shop.orders import (
    ANY,
    COME_IN,
    HALL,
    SOLD_OUT,
    UNKNOWN_TICKET,
    Order,
    Ticket,
    key_of,
    seats_owned,
    shop_order_of,
)
from raft_lab.sim.shop.words import ShopVocabulary

Seats = FrozenMap[str, str]


class Shop(Server):
    """A Raft server that sells seats. Customers come with `cluster.order` and `cluster.ask`.

    Its commands are "buy 14 Ben" and "buy any Ben", which are answered with a `Ticket` or "sold out", and
    "show 14 Ben" at the door. `cluster.world.customers` says what each customer was told.

    Besides Raft's invariants, a shop promises "One Ticket per Seat", "Tickets Stay Valid", "One Payment per Order"
    and "Sold Means Sold".

    A subclass can change the settings of `Server`, such as `compact_above`. In a notebook, `Server?` lists them.

    If you override `apply`, keep each owner under a key such as "seat14", because `cluster.ask` looks there.

    Attributes:
        is_shop: whether a cluster of these servers keeps the customers' diary, and checks the shop's promises.

    Example:
        >>> from raft_lab import Cluster, Shop
        >>> cluster = Cluster(3, server=Shop)
        >>> _ = cluster.run_until(leader=True)
        >>> _ = cluster.order("Ben", seat=14)
        >>> _ = cluster.order("Cleo", seat=14)
        >>> _ = cluster.run(100)
        >>> print(cluster.world.customers)
        Ben at S3, buy 14: ticket for seat 14
        Cleo at S3, buy 14: sold out
    """

    another_machine: ClassVar[bool] = True
    is_shop: ClassVar[bool] = True
    vocabulary: ClassVar[Vocabulary] = ShopVocabulary()

    def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
        """Sell a seat, or check a ticket at the door. Return the new data and the answer. Other commands do nothing.

        Args:
            data: the owner of each seat that is sold.
            op: the command, such as "buy 14 Ben".
        """
        order = shop_order_of(op)
        if order is None:
            return data, None
        if order.kind == "buy":
            return _sell(data, order)
        is_owner = data.get(key_of(order.seat)) == order.customer
        return data, COME_IN if is_owner else UNKNOWN_TICKET


def as_shop(server: type[Server]) -> type[Server]:
    """Return a class with the handlers of `server`, and the shop's state machine."""
    if issubclass(server, Shop):
        return server
    if server is Server:
        return Shop
    return _mixed_with_the_shop(server)  # type: ignore[arg-type]  # mypy doubts that the class is hashable


@lru_cache(maxsize=128)
def _mixed_with_the_shop(server: type) -> type[Server]:
    """Make the class only once, because the grader asks for it in every step."""
    return type(server.__name__, (server, Shop), {"__module__": server.__module__})


def _sell(data: Seats, order: Order) -> tuple[Seats, Ticket | str]:
    """Sell a seat if it is free. A customer who orders their own seat again gets its ticket again, free of charge."""
    seat = _first_free_seat(data) if order.seat == ANY else order.seat
    if seat is None or data.get(key_of(seat), order.customer) != order.customer:
        return data, SOLD_OUT
    data = data.with_item(key_of(seat), order.customer)
    return data, Ticket(seat, order.customer, seats_owned(data, order.customer))


def _first_free_seat(data: Seats) -> str | None:
    return next((seat for seat in HALL if key_of(seat) not in data), None)
