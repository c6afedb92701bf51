"""The copies of messages in flight, in the order of sending.

Usually there are few, and each step has a tuple of them. But they pile up in front of a paused server, and in front of
a crashed one while the clock stands still. Then they become a `Backlog`, which a step need not copy or read in full.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any

from raft_lab.base.shared_map import StoredMap, shares_maps
from raft_lab.base.showing import Parts, Shown
from raft_lab.base.values import FrozenMap, ShownValue, Value
from raft_lab.raft.messages import Message
from raft_lab.sim.saved.values import register_as

_MIN_BACKLOG = 32  # flights
_USUAL_PER_LINK = 2  # a large cluster has many flights even if none of them waits

Link = tuple[str, str]  # from, to


class Flight(ShownValue):
    """One copy of a message in flight.

    Attributes:
        serial: a number that no other copy in this run has.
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


@shares_maps("numbered")
class _Queue(Value):
    """The flights on one link, each under a number that gives the order of sending."""

    numbered: StoredMap[int, Flight]

    if TYPE_CHECKING:

        @property
        def _stored_numbered(self) -> StoredMap[int, Flight]:
            """`shares_maps` adds this. Unlike `numbered`, it never copies the flights."""


class Backlog(Shown, Sequence[Flight]):
    """Many flights, grouped by link. It equals the tuple of these flights, and is saved as one.

    Attributes:
        by_link: the flights on each link.
        next_number: the number of the next flight.
    """

    __slots__ = ("by_link", "next_number")

    def __init__(self, by_link: FrozenMap[Link, _Queue], next_number: int) -> None:
        self.by_link = by_link
        self.next_number = next_number

    def on_links(self, links: Iterable[Link]) -> tuple[Flight, ...]:
        """Return the flights on these links, in the order of sending."""
        numbered: dict[int, Flight] = {}
        for link in links:
            if link in self.by_link:
                numbered.update(self.by_link[link].numbered)
        return tuple([numbered[number] for number in sorted(numbered)])

    def __iter__(self) -> Iterator[Flight]:
        return iter(self.on_links(self.by_link))

    def __reversed__(self) -> Iterator[Flight]:
        return reversed(tuple(self))

    def __getitem__(self, position: Any) -> Any:
        return tuple(self)[position]

    def __len__(self) -> int:
        return sum(len(queue._stored_numbered) for queue in self.by_link.values())

    def __eq__(self, other: object) -> bool:
        return isinstance(other, tuple | Backlog) and tuple(self) == tuple(other)

    def __hash__(self) -> int:
        return hash(tuple(self))

    def __repr__(self) -> str:
        return repr(tuple(self))

    def _parts(self) -> Parts:
        return Parts("(", [("", flight) for flight in self], ")")


register_as(Backlog, tuple, write=tuple, read=tuple)


def on_link(flights: Sequence[Flight], src: str, dst: str) -> Sequence[Flight]:
    """Return the flights from `src` to `dst`, in the order of sending."""
    if type(flights) is Backlog:
        return flights.on_links([(src, dst)])
    return [flight for flight in flights if flight.message.dst == dst and flight.message.src == src]


def on_open_links(flights: Sequence[Flight], is_open: Callable[[str, str], bool]) -> Sequence[Flight]:
    """Return the flights on the links for which `is_open(src, dst)` is true, in the order of sending."""
    if type(flights) is Backlog:
        return flights.on_links(link for link in flights.by_link if is_open(*link))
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
    return _extended(Backlog(FrozenMap(), 0), flights)


def _extended(backlog: Backlog, sent: Sequence[Flight]) -> Backlog:
    by_link = backlog.by_link
    for number, flight in enumerate(sent, start=backlog.next_number):
        link = (flight.message.src, flight.message.dst)
        numbered = by_link[link]._stored_numbered if link in by_link else FrozenMap()
        by_link = by_link.with_item(link, _Queue(numbered.with_item(number, flight)))
    return Backlog(by_link, backlog.next_number + len(sent))


def with_replaced(flights: Sequence[Flight], old: Flight, new: Flight | None) -> Sequence[Flight]:
    """Return the flights with `new` in place of `old`, which is on the same link. None removes `old`."""
    if type(flights) is Backlog and len(flights) > _MIN_BACKLOG:
        link = (old.message.src, old.message.dst)
        numbered = flights.by_link[link].numbered
        number = next(number for number, flight in numbered.items() if flight is old)
        numbered = numbered.without(number) if new is None else numbered.with_item(number, new)
        return Backlog(flights.by_link.with_item(link, _Queue(numbered)), flights.next_number)
    if new is None:
        return tuple([flight for flight in flights if flight is not old])
    return tuple([new if flight is old else flight for flight in flights])
