"""The shop's promises to its customers. Only `Shop` classes make them, so they are not in `INVARIANTS`."""

from collections.abc import Callable, Iterator

from raft_lab.base.values import MAX_COPIED_ITEMS
from raft_lab.sim.invariants.registry import Change, Invariant, Reason, Scope
from raft_lab.sim.shop import harms
from raft_lab.sim.shop.customers import Customers, affected_part


def _promise(name: str, find: Callable[[Customers], Iterator[harms.Harm]]) -> Invariant:
    """Return the invariant that a step breaks if it adds a harm of this kind. The docstring of `find` states it."""

    def ask(change: Change) -> str | None:
        if not change.answers or change.ghosts.customers is change.customers_before:
            return None
        diary = change.ghosts.customers
        is_large = len(diary.visits) > MAX_COPIED_ITEMS
        if is_large and not any(find(affected_part(diary, change.customers_before))):
            return None
        found = list(find(diary))
        known = set(find(change.customers_before)) if found else set()
        return next((Reason(harm.reason, harm.servers) for harm in found if harm not in known), None)

    return Invariant(name, Scope.STEP, section="the shop", statement=find.__doc__ or name, ask=ask)


SHOP_INVARIANTS = (
    _promise(harms.TWO_TICKETS, harms.two_tickets),
    _promise(harms.UNKNOWN_AT_THE_DOOR, harms.unknown_tickets),
    _promise(harms.PAID_TWICE, harms.double_payments),
    _promise(harms.TOLD_FREE, harms.told_free),
)
