"""What refutes each claim of lesson 09.

None of this breaks a promise of Raft, so the lab does not look for it by itself. The functions that yield a `Disaster`
give the picture its stamp and its victim. The others are about true claims, and return False in every run of Raft.
"""

from collections.abc import Iterator
from itertools import pairwise

from raft_lab.raft import State
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.sim import World
from raft_lab.sim.shop.customers import Status, Visit
from raft_lab.sim.shop.orders import FREE, SOLD, owners
from raft_lab.view.lab.client_requests.disasters import Disaster, Gravity

CITIES = {"S1": "Frankfurt", "S2": "Frankfurt", "S3": "Frankfurt", "S4": "London", "S5": "London"}
_BENS_INDEX, _BENS_TERM = 2, 1  # entry 1 is the first leader's no-op


# --- The false claims ---
def sale_missing_from_backup(world: World) -> Iterator[Disaster]:
    """Find the customers who have a ticket while a running follower lacks the sale."""
    followers = [state for state in _running(world) if not state.is_leader]
    for sale in _sales(world):
        for follower in followers:
            if not _has_order(follower, sale):
                headline = f"The backup has missed {sale.customer}’s sale."
                reason = f"If Theo backs up {follower.id} now and restores that copy, the seat is on sale again."
                yield _harm_to(sale, follower.id, "NOT IN THE BACKUP", headline, reason)


def seat_free_again(world: World) -> Iterator[Disaster]:
    """Find the customers whom one server has told that a seat is sold, and then that it is free."""
    for visits in world.customers.visits.values():
        for server in world.servers:
            questions = [visit for visit in visits if visit.server == server and visit.answer in (SOLD, FREE)]
            for first, second in pairwise(questions):
                if (first.answer, second.answer) == (SOLD, FREE) and first.order == second.order:
                    headline = f"{second.customer} sees a sold seat become free."
                    reason = f"{server} said “sold”, restarted, and said “free”. It had forgotten what is committed."
                    yield _harm_to(second, server, "FREE AGAIN", headline, reason)


def one_city_cannot_sell(world: World) -> Iterator[Disaster]:
    """Find the customers who try to buy in London while all of Frankfurt is down. Frankfurt can sell without London."""
    if {state.id for state in _running(world)} != {name for name, city in CITIES.items() if city == "London"}:
        return
    for visit in _unserved(world):
        if CITIES.get(visit.server) == "London":
            headline = f"London runs, but {visit.customer} cannot buy."
            reason = "Two of five servers are not a majority. They cannot elect a leader or commit an order."
            yield _harm_to(visit, visit.server, "SHOP CLOSED", headline, reason)


def waiting_without_alarm(world: World) -> Iterator[Disaster]:
    """Find the customers who wait at a leader that cannot commit their orders, although all servers run."""
    if world.crashed:
        return
    for visit in _unserved(world):
        server = world.servers[visit.server]
        if visit.status is Status.WAITING and server.is_leader and not _can_commit(server, world):
            headline = f"{visit.customer} waits in vain, and no alarm rings."
            reason = f"All servers run, and {server.id} says “leader”. But no majority can confirm the order."
            yield _harm_to(visit, server.id, "NO ALARM", headline, reason)


def failed_order_committed(world: World) -> Iterator[Disaster]:
    """Find out whether Ben's first order is committed, although the shop has told him that it failed."""
    if world.ghosts.committed.matches(_BENS_INDEX, term=_BENS_TERM):
        order = world.customers.visits["Ben"][0]
        headline = "Ben pays for an order that “failed”."
        reason = "The order survived on S1’s disk, and a later leader has committed it."
        yield _harm_to(order, order.server, "CHARGED ANYWAY", headline, reason)


def failed_order_is_overruled(world: World) -> bool:
    """Return whether another entry is committed in the place of Ben's first order."""
    committed = world.ghosts.committed
    return committed.last_index >= _BENS_INDEX and not committed.matches(_BENS_INDEX, term=_BENS_TERM)


# --- The true claims ---
def latest_leader_lacks_a_sale(world: World) -> bool:
    """Return whether a customer has a ticket, and the leader of the latest term lacks the sale."""
    latest_term = max(state.current_term for state in world.servers.values())
    leaders = [state for state in _running(world) if state.is_leader and state.current_term == latest_term]
    return any(not _has_order(leader, sale) for leader in leaders for sale in _sales(world))


def uncommitted_sale_is_shown(world: World) -> bool:
    """Return whether a running server has applied an entry that is not committed."""
    return any(state.last_applied > world.ghosts.committed.last_index for state in _running(world))


def ben_has_two_seats(world: World) -> bool:
    """Return whether a running server has given Ben more than one seat."""
    return any(list(owners(state.machine.data).values()).count("Ben") > 1 for state in _running(world))


# --- Helpers ---
def _harm_to(visit: Visit, server: str, stamp: str, headline: str, reason: str) -> Disaster:
    return Disaster(
        Gravity.CHEATED,
        "Theo's claim",
        stamp,
        headline,
        reason,
        victims=(visit.customer,),
        servers=(server,),
        seat=visit.order.seat,
    )


def _running(world: World) -> list[State]:
    return [state for state in world.servers.values() if state.id not in world.crashed]


def _sales(world: World) -> list[Visit]:
    return [visit for visit in world.customers.all_visits() if visit.ticket]


def _has_order(state: State, visit: Visit) -> bool:
    return visit.index < state.log.first_index or state.log.matches(visit.index, visit.term)


def _unserved(world: World) -> Iterator[Visit]:
    """Yield each customer's latest order if it was refused, or if it waits and is not committed."""
    for *_, visit in world.customers.visits.values():
        waits = visit.status is Status.WAITING and not world.ghosts.committed.matches(visit.index, visit.term)
        if visit.order.kind == "buy" and (waits or visit.status is Status.REFUSED):
            yield visit


def _can_commit(leader: State, world: World) -> bool:
    """Return whether a majority can still confirm the leader's last entry, if the network stays as it is."""

    def can_confirm(other: State) -> bool:
        if (other.id, leader.id) in world.cuts:
            return False
        has_replied = any(
            isinstance(message, AppendEntriesReply) and (message.src, message.term) == (other.id, leader.current_term)
            for message in world.network
        )
        can_receive = (leader.id, other.id) not in world.cuts and other.current_term <= leader.current_term
        has_the_entry = other.log.matches(leader.log.last_index, leader.log.last_term)
        return can_receive or (has_replied and has_the_entry)

    return leader.configuration.has_quorum(other.id for other in world.servers.values() if can_confirm(other))
