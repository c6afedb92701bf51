"""The copies of messages in flight, in the order of sending.

Usually there are few, and each step has a tuple of them. But they pile up after many requests at once, and in front of
a paused or crashed server. Then they become a `Backlog`, which a step need not copy or read in full.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from itertools import chain
from operator import attrgetter
from typing import Any

from raft_lab.base.showing import Parts, Shown
from raft_lab.base.values import FrozenMap, ShownValue
from raft_lab.raft.messages import Message
from raft_lab.sim.saved.values import register_as

_MIN_BACKLOG = 32  # flights
_USUAL_PER_LINK = 2  # a large cluster has many flights even if none of them waits
_MAX_PER_PAGE = 96  # flights

Link = tuple[str, str]  # from, to


class Flight(ShownValue):
    """One copy of a message in flight.

    Attributes:
        serial: a number that no other copy in this run has. A later copy has a higher one.
        message: the message.
        sent_us: when it was sent.
        due_us: when it will arrive.
        held: whether it waits until it is released.
        lost: whether the network will lose it when it is due.
        twin: whether the network will duplicate it when it is due.
    """

    serial: int
    message: Message
    sent_us: int
    due_us: int
    held: bool = False
    lost: bool = False
    twin: bool = False


order_of_arrival = attrgetter("held", "due_us", "serial")
_order_of_sending = attrgetter("serial")

_Pages = tuple[tuple[Flight, ...], ...]
"""The flights on a link in the order of arrival, cut into pages. A step copies one page, and shares the others."""


class Backlog(Shown, Sequence[Flight]):
    """Many flights, grouped by link. It equals the tuple of these flights, and is saved as one.

    Attributes:
        by_link: the flights on each link that has some.
    """

    __slots__ = ("by_link",)

    def __init__(self, by_link: FrozenMap[Link, _Pages]) -> None:
        self.by_link = by_link

    def __iter__(self) -> Iterator[Flight]:
        return iter(on_open_links(self, lambda _src, _dst: True))

    def __reversed__(self) -> Iterator[Flight]:
        return reversed(tuple(self))

    def __getitem__(self, position: Any) -> Any:
        return tuple(self)[position]

    def __len__(self) -> int:
        return sum(map(len, chain.from_iterable(self.by_link.values())))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, tuple | Backlog) and tuple(self) == tuple(other)

    def __hash__(self) -> int:
        return hash(tuple(self))

    def __repr__(self) -> str:
        return repr(tuple(self))

    def _parts(self) -> Parts:
        return Parts("(", [("", flight) for flight in self], ")")


register_as(Backlog, tuple, write=tuple, read=tuple)


def on_link(flights: Sequence[Flight], src: str, dst: str) -> Iterable[Flight]:
    """Return the flights from `src` to `dst`, in the order of arrival."""
    if type(flights) is Backlog:
        return chain.from_iterable(flights.by_link.get((src, dst), ()))
    found = [flight for flight in flights if flight.message.dst == dst and flight.message.src == src]
    return found if len(found) == 1 else sorted(found, key=order_of_arrival)


def count_on_link(flights: Sequence[Flight], src: str, dst: str) -> int:
    """Return the number of flights from `src` to `dst`."""
    if type(flights) is Backlog:
        return sum(map(len, flights.by_link.get((src, dst), ())))
    return len(list(on_link(flights, src, dst)))


def first_to_arrive(flights: Sequence[Flight], paused: Container[str]) -> Flight | None:
    """Return the flight that arrives first at a server that is not paused. Held flights come last."""
    if type(flights) is Backlog:
        flights = [pages[0][0] for pages in flights.by_link.values()]
    if paused:
        flights = [flight for flight in flights if flight.message.dst not in paused]
    return min(flights, key=order_of_arrival) if flights else None


def on_open_links(flights: Sequence[Flight], is_open: Callable[[str, str], bool]) -> Sequence[Flight]:
    """Return the flights on the links for which `is_open(src, dst)` is true, in the order of sending."""
    if type(flights) is Backlog:
        pages = [page for link, pages in flights.by_link.items() if is_open(*link) for page in pages]
        return sorted(chain.from_iterable(pages), key=_order_of_sending)
    return [flight for flight in flights if is_open(flight.message.src, flight.message.dst)]


def with_sent(flights: Sequence[Flight], sent: Sequence[Flight], server_count: int) -> Sequence[Flight]:
    """Return the flights of a cluster with `server_count` servers, followed by those that were just `sent`."""
    if not sent:
        return flights
    if type(flights) is Backlog:
        return _extended(flights, sent)
    flights = (*flights, *sent)
    if len(flights) <= _MIN_BACKLOG + _USUAL_PER_LINK * server_count**2:
        return flights
    return _extended(Backlog(FrozenMap()), flights)


def _extended(backlog: Backlog, sent: Sequence[Flight]) -> Backlog:
    for flight in sent:
        backlog = _changed(backlog, flight, is_new=True)
    return backlog


def _changed(backlog: Backlog, flight: Flight, is_new: bool) -> Backlog:
    """Return the backlog with a new flight, or without an old one."""
    link, arrival = (flight.message.src, flight.message.dst), order_of_arrival(flight)
    pages = backlog.by_link.get(link, ((),))
    number = bisect_right(pages, arrival, lo=1, key=lambda page: order_of_arrival(page[0])) - 1
    page = pages[number]
    position = bisect_left(page, arrival, key=order_of_arrival)
    page = (*page[:position], flight, *page[position:]) if is_new else page[:position] + page[position + 1 :]
    parts = [page] if len(page) <= _MAX_PER_PAGE else [page[: len(page) // 2], page[len(page) // 2 :]]
    pages = (*pages[:number], *filter(None, parts), *pages[number + 1 :])
    return Backlog(backlog.by_link.with_item(link, pages) if pages else backlog.by_link.without(link))


def with_replaced(flights: Sequence[Flight], old: Flight, new: Flight | None) -> Sequence[Flight]:
    """Return the flights with `new` in place of `old`, which has the same serial number. None removes `old`."""
    if type(flights) is Backlog and len(flights) > _MIN_BACKLOG:
        return _extended(_changed(flights, old, is_new=False), [] if new is None else [new])
    if new is None:
        return tuple([flight for flight in flights if flight is not old])
    return tuple([new if flight is old else flight for flight in flights])
