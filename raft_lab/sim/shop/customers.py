"""The customers' diary: what each of them asked, at which server, and what they were told.

A customer waits at one server at a time, and hears only that server's answers. Only leaders answer. So a customer whose
server steps down keeps waiting, even if another leader commits the order.

The diary has no times, and no order between different customers. So a search can treat runs as equal if they differ
only in who came first.
"""

from __future__ import annotations

import itertools
import operator
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import field, replace
from enum import StrEnum
from typing import Any

from raft_lab.base.shared_map import changed_keys, count_tagged, shares_maps
from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft import Command, State
from raft_lab.raft.state import Accepted, Answer, Applied, ClientRequest, Event, ReadDone, ReadRequest, Rejected
from raft_lab.sim.shop.orders import Order, Ticket, look, owners, question_of, shop_order_of


class Status(StrEnum):
    """How far a visit has got.

    Attributes:
        WAITING: the customer waits for an answer.
        ANSWERED: the shop has answered.
        REFUSED: the server did not take the request, usually because it is not the leader.
        CUT_OFF: the server crashed before it answered.
        LEFT: the customer went to another server before this one answered.
    """

    WAITING = "waiting"
    ANSWERED = "answered"
    REFUSED = "refused"
    CUT_OFF = "cut off"
    LEFT = "left"


class Visit(Value):
    """One request of a customer at one server.

    Attributes:
        order: what the customer asked for.
        server: the server that was asked.
        status: how far the visit has got.
        answer: a `Ticket`, a text such as "sold out", the reason for a refusal, or None.
        index: the index of the order's log entry, or 0 if it has none.
        term: the term of that entry.
        read: for a question, the name of its read.
        client: the session to which the order belongs, or ''.
        seq: the order's number in that session.
        opening: how often that session had been opened. If it is opened again, the numbers may start again, too.
        after_sale: whether the answer must know of a ticket for this seat, because the shop had handed one out.
    """

    order: Order
    server: str
    status: Status = Status.WAITING
    answer: Any = None
    index: int = 0
    term: int = 0
    read: str = ""
    client: str = ""
    seq: int = 0
    opening: int = 0
    after_sale: bool = False

    @property
    def customer(self) -> str:
        """The customer's name."""
        return self.order.customer

    @property
    def ticket(self) -> Ticket | None:
        """The ticket that the customer got, or None."""
        is_own_ticket = isinstance(self.answer, Ticket) and self.answer.customer == self.customer
        return self.answer if is_own_ticket else None

    def __str__(self) -> str:
        outcome = self.answer if self.status is Status.ANSWERED else self.status
        return f"{self.customer} at {self.server}, {self.order.kind} {self.order.seat}: {outcome}"


@shares_maps("visits", "openings")
class Customers(Value, repr=False):
    """What the customers of a shop have asked and been told. `world.customers` is one, and prints as a list.

    Attributes:
        visits: the visits of each customer, oldest first. The names are in the order in which they first came.
        openings: how often each session has been opened.
        earlier_orders: how many seats each customer may have ordered before the diary began.
    """

    visits: FrozenMap[str, tuple[Visit, ...]] = field(default_factory=FrozenMap)
    openings: FrozenMap[str, int] = field(default_factory=FrozenMap)
    earlier_orders: FrozenMap[str, int] = field(default_factory=FrozenMap)

    def __bool__(self) -> bool:
        return bool(self.visits or self.openings or self.earlier_orders)

    def __repr__(self) -> str:
        return "\n".join(map(str, self.all_visits())) or "no customers yet"

    def expecting(self, customer: str) -> Customers:
        """Return the diary with a `customer` who has come to the shop, but has not asked for anything yet."""
        return replace(self, visits=self.visits.with_item(customer, self.visits.get(customer, ())))

    # What invariants, searches and pictures ask

    @property
    def expected(self) -> tuple[str, ...]:
        """The customers who have come, but have not asked for anything yet."""
        return tuple(customer for customer, visits in self.visits.items() if not visits)

    def all_visits(self) -> Iterator[Visit]:
        """Yield every visit, customer by customer."""
        for visits in self.visits.values():
            yield from visits

    def latest(self, customer: str) -> Visit | None:
        """Return the latest visit of a `customer`, or None if there was none."""
        visits = self.visits.get(customer)
        return visits[-1] if visits else None

    def tickets(self, customer: str | None = None) -> list[Ticket]:
        """Return the tickets that a `customer` has received, one for each seat. By default, return everyone's."""
        visits = self.all_visits() if customer is None else self.visits.get(customer, ())
        tickets: dict[tuple[str, str], Ticket] = {}
        for visit in visits:
            if ticket := visit.ticket:
                tickets.setdefault((ticket.customer, ticket.seat), ticket)
        return list(tickets.values())

    def told_since(self, earlier: Customers) -> list[Visit]:
        """Return the visits that were answered or refused after the diary was `earlier`."""
        told = []
        for customer, visits in self.visits.items():
            before = earlier.visits.get(customer, ())
            for number, visit in enumerate(visits):
                was_open = number >= len(before) or before[number].status is Status.WAITING
                if was_open and visit.status in (Status.ANSWERED, Status.REFUSED):
                    told.append(visit)
        return told

    def names_for(self, question: Order) -> Iterator[str]:
        """Yield the names for the read of a `question` that no earlier question has."""
        taken = {visit.read for visit in self.visits.get(question.customer, ())}
        names = itertools.chain([str(question)], (f"{question} ({number})" for number in itertools.count(2)))
        return (name for name in names if name not in taken)

    def with_servers_renamed(self, names: Mapping[str, str]) -> Customers:
        """Return the diary in which servers have these other `names`. A customer may be called like a server."""

        def renamed(visit: Visit) -> Visit:
            return replace(visit, server=names.get(visit.server, visit.server))

        return self._with_each_visit(self.visits, renamed)

    # What the world reports

    def observe(self, server: str, event: Event, answers: tuple[Answer, ...]) -> Customers:
        """Return the diary after a `server` has handled an `event`, and has given these `answers`."""
        diary = self
        reply = next((answer for answer in answers if isinstance(answer, Accepted | Rejected)), None)
        if isinstance(event, ClientRequest):
            diary = diary._after_command(server, event, reply)
        elif isinstance(event, ReadRequest):
            diary = diary._after_question(server, event, reply)
        for answer in answers:
            if isinstance(answer, Applied):
                diary = diary._after_applied(server, answer)
            elif isinstance(answer, ReadDone):
                diary = diary._after_read(server, answer)
        return diary

    def after_crash(self, server: str) -> Customers:
        """Return the diary after a `server` has crashed, and has lost its connections to the customers."""
        return self._stop_waiting(self.visits, Status.CUT_OFF, lambda visit: visit.server == server)

    def _after_command(self, server: str, request: ClientRequest, reply: Accepted | Rejected | None) -> Customers:
        client, seq = request.client, request.seq
        opening = self.openings.get(client, 0)
        if client and seq == 0:  # it opens a session, whatever its text says
            if isinstance(reply, Rejected):
                return self
            return replace(self, openings=self.openings.with_item(client, opening + 1))
        order = shop_order_of(request.op)
        if order is None:
            return self
        after_sale = order.kind == "show" and self._has_ticket(order) and not self._may_get_stored_reply(request)
        visit = Visit(order, server, client=client, seq=seq, opening=opening, after_sale=after_sale)
        return self._with_new_visit(visit, reply)

    def _has_ticket(self, order: Order) -> bool:
        return any(ticket.seat == order.seat for ticket in self.tickets(order.customer))

    def _may_get_stored_reply(self, request: ClientRequest) -> bool:
        """Return whether a request repeats a number of its session. Its answer is then as old as the first one."""
        if not request.client:
            return False
        return any((visit.client, visit.seq) == (request.client, request.seq) for visit in self.all_visits())

    def _after_question(self, server: str, read: ReadRequest, reply: Accepted | Rejected | None) -> Customers:
        question = question_of(read.id)
        if question is None:
            return self
        may_be_stale = read.how == "local"
        after_sale = not may_be_stale and ticket_holders(self, question.seat) > 0
        return self._with_new_visit(Visit(question, server, read=read.id, after_sale=after_sale), reply)

    def _with_new_visit(self, visit: Visit, reply: Accepted | Rejected | None) -> Customers:
        """Add a visit, with the server's immediate reply. The customer stops waiting at any other server."""
        if isinstance(reply, Accepted):
            visit = replace(visit, index=reply.index, term=reply.term)
        elif isinstance(reply, Rejected):
            visit = replace(visit, status=Status.REFUSED, answer=reply.reason)
        diary = self._stop_waiting([visit.customer], Status.LEFT, lambda earlier: earlier.server != visit.server)
        visits = (*diary.visits.get(visit.customer, ()), visit)
        return replace(diary, visits=diary.visits.with_item(visit.customer, visits))

    def _after_applied(self, server: str, applied: Applied) -> Customers:
        command = applied.command
        order = shop_order_of(command.op)
        if order is None:
            return self

        def is_its_entry(visit: Visit) -> bool:
            return (visit.index, visit.client, visit.seq) == (applied.index, command.client, command.seq)

        return self._tell(server, order, applied.reply, is_its_entry)

    def _after_read(self, server: str, done: ReadDone) -> Customers:
        question = question_of(done.id)
        if question is None:
            return self
        return self._tell(server, question, look(done.data, question.seat), lambda visit: visit.read == done.id)

    def _tell(self, server: str, order: Order, answer: object, is_meant: Callable[[Visit], bool]) -> Customers:
        """Give an answer to the latest visit that waits for it at this server. If there is none, nobody hears it."""
        visits = list(self.visits.get(order.customer, ()))
        for number in reversed(range(len(visits))):
            visit = visits[number]
            if visit.status is Status.WAITING and (visit.server, visit.order) == (server, order) and is_meant(visit):
                visits[number] = replace(visit, status=Status.ANSWERED, answer=answer)
                return replace(self, visits=self.visits.with_item(order.customer, tuple(visits)))
        return self

    def _stop_waiting(
        self, customers: Iterable[str], status: Status, is_affected: Callable[[Visit], bool]
    ) -> Customers:
        """End some of these customers' visits that still wait. They will never be answered."""

        def ended(visit: Visit) -> Visit:
            return replace(visit, status=status) if visit.status is Status.WAITING and is_affected(visit) else visit

        return self._with_each_visit(customers, ended)

    def _with_each_visit(self, customers: Iterable[str], changed: Callable[[Visit], Visit]) -> Customers:
        visits = self.visits
        for customer in customers:
            old = visits.get(customer, ())
            new = tuple(map(changed, old))
            if new != old:
                visits = visits.with_item(customer, new)
        return self if visits is self.visits else replace(self, visits=visits)


NO_CUSTOMERS = Customers()


def changed_visits(diary: Customers, earlier: Customers) -> Iterator[Visit]:
    """Yield the visits that were added or replaced after the diary was `earlier`."""
    for customer in changed_keys(earlier.visits, diary.visits):
        old, new = earlier.visits.get(customer, ()), diary.visits[customer]
        yield from itertools.compress(new, map(operator.is_not, old, new))
        yield from new[len(old) :]


def ticket_holders(diary: Customers, seat: str) -> int:
    """Return how many customers have received a ticket for a seat."""
    return count_tagged(diary.visits, _seats_with_ticket, seat)


def _seats_with_ticket(customer: str, visits: tuple[Visit, ...]) -> set[str]:
    answers = [visit.answer for visit in visits]
    return {answer.seat for answer in answers if isinstance(answer, Ticket) and answer.customer == customer}


def new_diary(servers: Iterable[State]) -> Customers:
    """Return the diary of a shop that opens on these servers. Their logs and data may already have orders."""
    seats: set[tuple[str, object]] = set()  # each customer with a seat, or with the place of an entry that may buy one
    for state in servers:
        if isinstance(state.machine.data, FrozenMap):
            seats.update((customer, seat) for seat, customer in owners(state.machine.data).items())
        for index, entry in state.log:
            order = shop_order_of(entry.value.op) if isinstance(entry.value, Command) else None
            if order is not None and order.kind == "buy":
                seats.add((order.customer, (index, entry.term)))
    counts = Counter(customer for customer, _ in seats)
    return Customers(earlier_orders=FrozenMap(sorted(counts.items())))
