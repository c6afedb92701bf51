"""The shift of lesson 06: the reader sells a seat with a transaction, and gets etcd's answer, or none."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from raft_lab.course.lessons.etcd.clauses.store_script import quiet_etcd
from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.role import Consequence, Option, Role, Trap
from raft_lab.course.shifts.server_role import CUSTOMERS
from raft_lab.course.shifts.sight import Letter, Note, Sight
from raft_lab.kv import KV, KVServer, Put, Range, Txn, create_revision
from raft_lab.kv.protocol.responses import RangeResponse

PRINT, SOLD_OUT, AGAIN = "print the ticket", "say “sold out”", "send it again"
_MOST_TRIES = 3


class Sale(NamedTuple):
    """A worker's latest try to sell a seat.

    Attributes:
        customer: who wants the seat.
        seat: its number.
        timeouts: how many earlier tries have timed out.
        succeeded: whether the check of this try has passed, or None if it has timed out, too.
        name_read: the name that the transaction has read after a failed check, or "".
        owner: the name that the store has for the seat now. The worker cannot see it.
    """

    customer: str
    seat: int
    timeouts: int
    succeeded: bool | None
    name_read: str
    owner: str


def _decide(sale: Sale) -> str:
    if sale.succeeded is None:
        return AGAIN
    return PRINT if sale.owner == sale.customer else SOLD_OUT


def _believer(does: str, *, when: Callable[[Sale], bool]) -> Callable[[Sale], str]:
    return lambda sale: does if when(sale) else _decide(sale)


_TRAPS: tuple[Trap[Sale], ...] = (
    Trap(
        id="other-buyer",
        name="another buyer’s name",
        belief="If etcd answers without an error, my put has happened.",
        believer=_believer(PRINT, when=lambda sale: sale.succeeded is False and not sale.timeouts),
        lesson="A transaction whose check fails writes nothing. Look at the answer before you print.",
    ),
    Trap(
        id="timeout",
        name="a timeout",
        belief="If a request times out, it has not happened.",
        believer=_believer(SOLD_OUT, when=lambda sale: sale.succeeded is None),
        lesson="It may have happened. Send the same transaction again: at most one copy can find the seat free.",
    ),
    Trap(
        id="own-customer",
        name="your own customer’s name",
        belief="If the check fails, another customer has the seat.",
        believer=_believer(SOLD_OUT, when=lambda sale: sale.succeeded is False),
        lesson="After a timeout, your own earlier try can make the check fail. The name tells you whose seat it is.",
    ),
    Trap(
        id="other-buyer-after-timeout",
        name="another name after a timeout",
        belief="If a repeat fails, my first try has worked.",
        believer=_believer(PRINT, when=lambda sale: sale.succeeded is False and sale.timeouts > 0),
        lesson="Your first try may have been lost, or may have come too late. Only the name tells you.",
    ),
    Trap(
        id="check-passes",
        name="a check that passes",
        belief="After a timeout, I cannot trust any answer.",
        believer=_believer(AGAIN, when=lambda sale: sale.succeeded is True and sale.timeouts > 0),
        lesson="If the check passes, this try has written the name. An earlier try that arrives late will fail.",
    ),
)


class Worker(Role[Sale]):
    """Prints a ticket, turns the customer away, or sends its transaction again."""

    name = "worker"
    title = "a worker"
    lesson = 6
    arrival = (
        "Your customer waits.",
        "Other workers sell the same seats. No two customers have the same name, and nobody returns a ticket.",
    )
    traps = _TRAPS

    def situations(self, dice: Dice) -> Iterator[Sale]:
        """Sell a seat on a real store, beside another worker. The network can lose a request, or its answer."""
        store, seat = KV(quiet_etcd(KVServer)), dice.between(11, 19)
        key, (customer, rival) = f"seat{seat}", dice.shuffled(CUSTOMERS)[:2]

        def sale_to(name: str) -> Txn:
            return Txn([create_revision(key) == 0], [Put(key, name)], [Range(key)])

        for timeouts in range(_MOST_TRIES):
            if dice.happens(0.3):
                store.ask(sale_to(rival))
            response = store.ask(sale_to(customer)) if dice.happens(0.7) else None
            owner = _name_in(store.get(key))
            if response is None or dice.happens(0.4):
                yield Sale(customer, seat, timeouts, None, "", owner)
            else:
                name_read = "" if response.succeeded else _name_in(response.responses[0])
                yield Sale(customer, seat, timeouts, response.succeeded, name_read, owner)
                return

    def decide(self, situation: Sale) -> str:
        """Return what fits the store: a ticket if it has the customer's name. A timeout does not tell."""
        return _decide(situation)

    def sight(self, situation: Sale) -> Sight:
        """Return the worker's tries, and etcd's answer."""
        customer, key = situation.customer, f"seat{situation.seat}"
        if situation.succeeded is None:
            letter = Letter("Your request has timed out", words="No answer has come from etcd.")
        elif situation.succeeded:
            letter = Letter("etcd answers", fields=(("succeeded", "True"),))
        else:
            letter = Letter("etcd answers", fields=(("succeeded", "False"), (key, situation.name_read)))
        tries = [Note(f"try {number}", "timed out") for number in range(1, situation.timeouts + 1)]
        return Sight(
            "a worker",
            None,
            (f"sells seat {situation.seat}", f"to {customer}"),
            letter=letter,
            heading=f"You send: if {key} does not exist, put “{customer}” into it. Otherwise, read it.",
            notes=(*tries, Note(f"try {len(tries) + 1}", "this one")),
            unseen=("etcd",),
        )

    def question(self, situation: Sale) -> str:
        """Ask about the customer."""
        return f"What do you do for {situation.customer}?"

    def options(self, situation: Sale) -> list[Option]:
        """Return the ticket, the refusal and the repeat."""
        customer = situation.customer
        return [
            Option(PRINT, "Print the ticket", f"You printed {customer}’s ticket."),
            Option(SOLD_OUT, "Say “sold out”", f"You told {customer} “sold out”.", 1),
            Option(AGAIN, "Send it again", "You sent it again.", 2),
        ]

    def consequence(self, situation: Sale, wrong: Option) -> Consequence:
        """Return what becomes of the seat."""
        customer, seat, is_known = situation.customer, situation.seat, situation.succeeded is not None
        if wrong.result == AGAIN:
            return Consequence(f"Safe, but {customer} waits.")
        if wrong.result == SOLD_OUT:
            return Consequence(f"The seat {'is' if is_known else 'may be'} {customer}’s, but nobody gets its ticket.")
        if is_known:
            return Consequence(f"{customer} gets a ticket for seat {seat}, which is sold to {situation.name_read}.")
        return Consequence(f"{customer} gets a ticket for seat {seat}, which may be sold to another customer.")

    def reason(self, situation: Sale) -> str:
        """Say what the answer proves."""
        customer = situation.customer
        if situation.succeeded is None:
            return f"The seat may be {customer}’s now, or free, or someone else’s. Only an answer can tell you."
        if situation.succeeded:
            return f"The check has passed, so this try has put {customer}’s name into the key."
        if situation.name_read == customer:
            return f"The check has failed, but the key has {customer}’s name. So one of your earlier tries has worked."
        return (
            f"The check has failed, and the key has {situation.name_read}’s name. So {customer} has not got the seat."
        )


def _name_in(response: object) -> str:
    assert isinstance(response, RangeResponse)
    return response.kvs[0].value.decode() if response.kvs else ""


ROLE = Worker()
