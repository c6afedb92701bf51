"""What the goal of a personal puzzle can ask for. A goal is met when all of its facts are true at once."""

from collections.abc import Iterable, Iterator
from enum import StrEnum
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.game.position import Position
from raft_lab.raft import Command, State
from raft_lab.sim.shop import harms
from raft_lab.sim.shop.customers import Customers, Status
from raft_lab.sim.shop.orders import FREE, SOLD_OUT


class What(StrEnum):
    """The kinds of facts. Sheets contain these names."""

    TICKET = "ticket"
    SOLD_OUT = "sold-out"
    STALE = "stale"
    PAID_TWICE = "paid-twice"
    ERASED = "erased"
    REPLACED = "replaced"


_TASKS = {
    What.TICKET: "get {customer} a ticket from {server}",
    What.SOLD_OUT: "let {server} tell {customer} “sold out”",
    What.STALE: "let {server} tell {customer} that seat 14 is free after its sale",
    What.PAID_TWICE: "make {customer} pay twice, with a ticket from {server}",
    What.ERASED: "erase {customer}'s order from all logs",
    What.REPLACED: "end with two leaders, {server} in the older term",
}


class Fact(NamedTuple):
    """Something that is true of a customer, of a server, or of both. It prints as the task to make it true.

    Attributes:
        what: its kind.
        customer: the customer, or '' if it is only about a server.
        server: the server, or '' if it is only about a customer.
    """

    what: What
    customer: str = ""
    server: str = ""

    def __str__(self) -> str:
        return _TASKS[self.what].format(customer=self.customer, server=self.server)

    def needs_the_player(self, start: Position) -> bool:
        """Return whether a customer must still be sent. If so, no clock can make this true, however long it runs."""
        if self.what in (What.ERASED, What.REPLACED):
            return False
        visits_needed = 2 if self.what is What.PAID_TWICE else 1
        return len(start.customers.visits[self.customer]) < visits_needed


Facts = tuple[Fact, ...]


def instruction(facts: Iterable[Fact]) -> str:
    """Return a sentence that asks for these facts."""
    text = ", and ".join(map(str, facts))
    return f"{text[0].upper()}{text[1:]}."


def facts_in(diary: Customers, states: list[State]) -> Iterator[Fact]:
    """Yield all that is true of these customers and servers."""
    yield from answers_in(diary)
    leaders = [state for state in states if state.is_leader]
    for leader in leaders:
        if any(other.current_term > leader.current_term for other in leaders):
            yield Fact(What.REPLACED, server=leader.id)
    logged = {entry.value.op for state in states for _, entry in state.log if isinstance(entry.value, Command)}
    for visit in diary.all_visits():
        if visit.index and str(visit.order) not in logged:
            yield Fact(What.ERASED, visit.customer)


def answers_in(diary: Customers) -> Iterator[Fact]:
    """Yield what the customers have been told, and by which servers."""
    for visit in diary.all_visits():
        if visit.ticket:
            yield Fact(What.TICKET, visit.customer, visit.server)
            if any(visit.customer in harm.victims for harm in harms.double_payments(diary)):
                yield Fact(What.PAID_TWICE, visit.customer, visit.server)
        elif visit.answer == SOLD_OUT:
            yield Fact(What.SOLD_OUT, visit.customer, visit.server)
        elif visit.answer == FREE and visit.after_sale:
            yield Fact(What.STALE, visit.customer, visit.server)


class AllOf(Value):
    """The goal to make one or two `facts` true."""

    facts: Facts

    @property
    def text(self) -> str:
        """The goal as an instruction."""
        return instruction(self.facts)

    def missing(self, at: Position) -> list[Fact]:
        """Return the facts that are not true in this position."""
        true = set(facts_in(at.customers, at.states))
        return [fact for fact in self.facts if fact not in true]

    def is_met(self, at: Position) -> bool:
        """Return whether all facts are true."""
        return not self.missing(at)

    def obstacle(self, at: Position) -> str:
        """Return which customer has got another answer than the goal asks for, or ''."""
        for fact in self.missing(at):
            if fact.customer and fact.server:
                visits = at.customers.visits[fact.customer]
                if visits and all(visit.status is Status.ANSWERED for visit in visits):
                    return f"{fact.customer} will not come again, and the goal needs another answer or another server."
        return ""
