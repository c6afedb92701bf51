"""Two workers, etcd's store and the hall as one value, and everything that can happen to them next."""

from collections.abc import Iterator
from dataclasses import replace
from functools import cache, partial
from typing import Any, NamedTuple

from raft_lab.base.values import Value
from raft_lab.course.lessons.etcd.pictures.rehearsals.workers import (
    MAX_CALLS,
    IsFree,
    NextCall,
    PrintTicket,
    Sell,
    next_call,
)
from raft_lab.kv.protocol.requests import LeaseGrant, LeaseRevoke
from raft_lab.kv.protocol.responses import LeaseGrantResponse
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

CUSTOMERS = ("Ben", "Cleo")
CALL, CRASH, FREEZE, WAKE, EXPIRE = "call", "crash", "freeze", "wake", "expire"


class Worker(Value):
    """A process that serves one customer.

    Attributes:
        customer: the customer's name.
        answers: the answers to its calls so far.
        revision: the store's revision at its latest call.
        written: the revisions that its calls have created.
        fault: `CRASH` or `FREEZE` while it does not run; otherwise "".
    """

    customer: str
    answers: tuple[Any, ...] = ()
    revision: int = 0
    written: tuple[int, ...] = ()
    fault: str = ""

    @property
    def leases(self) -> list[int]:
        """The ids of the leases that it was granted, even if they have ended."""
        return [answer.id for answer in self.answers if isinstance(answer, LeaseGrantResponse)]


class Office(NamedTuple):
    """The box office at one moment. A run has at most one fault."""

    workers: tuple[Worker, ...] = tuple(map(Worker, CUSTOMERS))
    store: Store = Store()
    tickets: tuple[PrintTicket, ...] = ()
    had_fault: bool = False

    @property
    def identity(self) -> object:
        """What two offices have in common if they are the same, whichever way has led to them."""
        keys, leases = tuple(self.store.keys), frozenset(self.store.leases)
        return self.workers, self.store.revision, keys, leases, self.tickets, self.had_fault

    @property
    def seat_sold_twice(self) -> int | None:
        """A seat for which two customers have a ticket, or None."""
        owners: dict[int, str] = {}
        for ticket in self.tickets:
            if owners.setdefault(ticket.seat, ticket.customer) != ticket.customer:
                return ticket.seat
        return None

    def with_worker(self, changed: Worker) -> "Office":
        """Return the office with a new state of one worker."""
        workers = tuple(changed if worker.customer == changed.customer else worker for worker in self.workers)
        return self._replace(workers=workers)


class OfficeMove(NamedTuple):
    """Something that happens to the worker of a customer, and the office after it. Only a `CALL` has a request."""

    kind: str
    customer: str
    after: Office
    request: Any = None
    answer: Any = None


class Rehearsal:
    """The rules of one rehearsal: the workers' function, and the fault that can hit a worker that holds a lock."""

    def __init__(self, sell: Sell, fault: str) -> None:
        self._next_call = cache(partial(next_call, sell))
        self._fault = fault

    def next_call(self, worker: Worker) -> NextCall:
        """Return what a worker does next, once it can."""
        return self._next_call(worker.customer, worker.answers)

    def is_waiting(self, worker: Worker, office: Office) -> bool:
        """Return whether a worker waits for a change in etcd. Until then, it would only get the same answer again."""
        return self.next_call(worker).follows_wait and worker.revision == office.store.revision

    def moves(self, office: Office) -> Iterator[OfficeMove]:
        """Yield everything that can happen next. A double sale ends the run."""
        if office.seat_sold_twice is not None:
            return
        # A frozen worker comes last, so that a search prefers the runs in which it wakes up late.
        for worker in sorted(office.workers, key=lambda worker: bool(worker.fault)):
            if worker.fault:
                yield from self._moves_after_fault(worker, office)
            elif (request := self.next_call(worker).request) is not None:
                if not self.is_waiting(worker, office):
                    yield _call(worker, request, office)
                if self._fault and not office.had_fault and _holds_a_key(worker, office.store):
                    after = office.with_worker(replace(worker, fault=self._fault))
                    yield OfficeMove(self._fault, worker.customer, after._replace(had_fault=True))

    def _moves_after_fault(self, worker: Worker, office: Office) -> Iterator[OfficeMove]:
        if any(lease in office.store.leases for lease in worker.leases):
            yield OfficeMove(EXPIRE, worker.customer, office._replace(store=self._after_expiry(office)))
        if worker.fault == FREEZE:
            yield OfficeMove(WAKE, worker.customer, office.with_worker(replace(worker, fault="")))

    def _after_expiry(self, office: Office) -> Store:
        """Return the store without the leases that nobody renews."""
        store = office.store
        for worker in office.workers:
            if worker.fault or not self.next_call(worker).renews:
                for lease in worker.leases:
                    store, _ = apply(store, LeaseRevoke(lease))
        return store


def _holds_a_key(worker: Worker, store: Store) -> bool:
    """Return whether a key is still as the worker wrote it. A lock without a lease counts, too."""
    return any(kv.mod_revision in worker.written for kv in store.keys)


def _call(worker: Worker, request: Any, office: Office) -> OfficeMove:
    """Carry out a worker's request at the hall or in etcd."""
    store, tickets = office.store, office.tickets
    answer: Any = None
    match request:
        case IsFree(seat):
            answer = all(ticket.seat != seat for ticket in tickets)
        case PrintTicket():
            tickets = (*tickets, request)
        case LeaseGrant(id=0):  # an id that does not depend on who comes first, so that more runs meet again
            lease = 1 + CUSTOMERS.index(worker.customer) * MAX_CALLS + len(worker.answers)
            store, answer = apply(store, replace(request, id=lease))
        case _:
            store, answer = apply(store, request)
    served = replace(worker, answers=(*worker.answers, answer), revision=store.revision)
    if store.revision != office.store.revision:
        served = replace(served, written=(*worker.written, store.revision))
    after = office.with_worker(served)._replace(store=store, tickets=tickets)
    return OfficeMove(CALL, worker.customer, after, request, answer)
