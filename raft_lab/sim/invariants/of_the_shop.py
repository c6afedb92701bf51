"""The shop's promises to its customers. Only `Shop` classes make them, so they are not in `INVARIANTS`."""

from collections.abc import Callable, Iterator

from raft_lab.base.values import FrozenMap
from raft_lab.sim.invariants.alarms import ALARMS, Alarm
from raft_lab.sim.invariants.registry import Change, Invariant, Reason, Scope
from raft_lab.sim.shop import harms, promises
from raft_lab.sim.shop.customers import Customers, Visit, changed_visits, ticket_holders
from raft_lab.sim.shop.orders import FREE, UNKNOWN_TICKET


def _promise(
    name: str,
    find: Callable[[Customers], Iterator[harms.Harm]],
    may_harm: Callable[[Customers, Visit], bool],
    alarm: Alarm,
) -> Invariant:
    """Return the invariant that a step breaks if it adds a harm of this kind. The docstring of `find` states it.

    `find` reads the whole diary. So it runs only if `may_harm` is true for a visit that the step has changed.
    """

    def ask(change: Change) -> str | None:
        if not change.answers or change.ghosts.customers is change.customers_before:
            return None
        diary = change.ghosts.customers
        if not any(may_harm(diary, visit) for visit in changed_visits(diary, change.customers_before)):
            return None
        found = list(find(diary))
        known = set(find(change.customers_before)) if found else set()
        return next((Reason(harm.reason, harm.servers) for harm in found if harm not in known), None)

    ALARMS[name] = alarm
    return Invariant(name, Scope.STEP, section="the shop", statement=find.__doc__ or name, ask=ask)


def _shares_its_seat(diary: Customers, visit: Visit) -> bool:
    return visit.ticket is not None and ticket_holders(diary, visit.ticket.seat) > 1


def _has_overpaid(diary: Customers, visit: Visit) -> bool:
    if not visit.ticket and not visit.client:  # it neither shows a payment nor repeats an order
        return False
    own_visits = FrozenMap({visit.customer: diary.visits[visit.customer]})
    return any(harms.double_payments(Customers(own_visits, diary.openings, diary.earlier_orders)))


SHOP_INVARIANTS = (
    _promise(promises.TWO_TICKETS, harms.two_tickets, _shares_its_seat, Alarm("SOLD TWICE", "Two tickets. One seat.")),
    _promise(
        promises.UNKNOWN_AT_THE_DOOR,
        harms.unknown_tickets,
        lambda _, visit: visit.after_sale and visit.answer == UNKNOWN_TICKET,
        Alarm("TURNED AWAY", "A real ticket, and the door stays shut."),
    ),
    _promise(
        promises.PAID_TWICE, harms.double_payments, _has_overpaid, Alarm("PAID TWICE", "One order. Two payments.")
    ),
    _promise(
        promises.TOLD_FREE,
        harms.told_free,
        lambda _, visit: visit.after_sale and visit.answer == FREE,
        Alarm("STALE ANSWER", "The shop calls a sold seat free."),
    ),
)
