"""What the stories ask for, as facts of a run, so that every way to them counts.

Each function is the `outcome` of a `Tour`. It returns a sentence that is true in the world that it gets, however the
reader came there, or "" if the task is not done. So it says what has happened, and leaves the moral to the ending.
"""

from itertools import product

from raft_lab.base.words import names
from raft_lab.raft import State
from raft_lab.sim import World
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.harms import two_tickets
from raft_lab.sim.shop.orders import SOLD


def seat_is_sold_twice(world: World) -> str:
    """Notice that two customers have a ticket for the same seat."""
    harm = next(two_tickets(world.customers), None)
    return f"*You sold a seat twice.* {harm.reason}" if harm else ""


def an_old_leader_cannot_sell(world: World) -> str:
    """Notice that a replaced leader still has an order for a seat, which its successor has sold to another customer."""
    orders = [visit for visit in world.customers.all_visits() if visit.order.kind == "buy"]
    waiting = [visit for visit in orders if visit.status is Status.WAITING and world.servers[visit.server].is_leader]
    for served, rival in product([visit for visit in orders if visit.ticket], waiting):
        is_same_seat = rival.order.seat == served.order.seat and rival.customer != served.customer
        if is_same_seat and world.servers[rival.server].current_term < served.term:
            return (
                f"The trick failed: *{served.customer} has the only ticket.* "
                f"{rival.server} still believes that it leads, but it cannot sell to {rival.customer} alone."
            )
    return ""


def customer_has_a_ticket(customer: str, world: World) -> str:
    """Notice that this customer has a ticket."""
    tickets = world.customers.tickets(customer)
    return f"*{customer} has a ticket* for seat {tickets[0].seat}." if tickets else ""


def mia_hears_the_truth(world: World) -> str:
    """Notice that Mia has just been told that her seat is sold."""
    visit = world.customers.latest("Mia")
    if visit is None or visit.answer != SOLD:
        return ""
    return f"{visit.server} told Mia that seat {visit.order.seat} is sold. *That is the truth.*"


def a_server_has_won(world: World) -> str:
    """Notice that a server leads the newest term."""
    leader = _newest_leader(world)
    if leader and len(tied := world._newest_leaders()) > 1:
        return f"*{names(tied)} lead the same term*, which Raft must never allow."
    return f"*{leader.id} has won a majority*, so it leads term {leader.current_term}." if leader else ""


def s1_is_replaced(world: World) -> str:
    """Notice that a server other than S1 leads the newest term."""
    leader = _newest_leader(world)
    return a_server_has_won(world) if leader and leader.id != "S1" else ""


def logs_agree(world: World) -> str:
    """Notice that all servers have the same log. In Raft, logs with the same last index and term are the same."""
    ends = {(state.log.last_index, state.log.last_term) for state in world.servers.values()}
    return "*The logs agree:* every server has the same entries." if len(ends) == 1 else ""


def _newest_leader(world: World) -> State | None:
    """Return the running leader of the highest term that any server knows, if there is one."""
    newest_term = max(state.current_term for state in world.servers.values())
    running = (state for state in world.servers.values() if not world.standstill(state.id))
    return next((state for state in running if state.is_leader and state.current_term == newest_term), None)
