"""Read from a moment of a script what its panel shows. Everything here is a fact of that step."""

from typing import NamedTuple

from raft_lab.clauses.script import MERGED, Count, Moment, Script
from raft_lab.raft import Command, Configuration, Entry, State
from raft_lab.sim import World
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.orders import shop_order_of
from raft_lab.sim.traits import ServerTraits


class Slip(NamedTuple):
    """An entry: its term, the customer or the list that it names, and whether its server knows it to be committed."""

    term: int
    words: str
    is_committed: bool


class Row(NamedTuple):
    """A server.

    Attributes:
        name: its name.
        term: its term.
        leads: whether it believes that it leads.
        is_down: whether it has crashed.
        lacks: how many of the entries before the strip it lacks.
        slips: its entries since the strip began.
        uses: the name of the list by which it counts, or ''.
    """

    name: str
    term: int
    leads: bool
    is_down: bool
    lacks: int
    slips: tuple[Slip, ...]
    uses: str


class Tally(NamedTuple):
    """How many servers of a list have an order, or have voted for a candidate."""

    list_name: str
    have: int
    of: int

    @property
    def is_majority(self) -> bool:
        """Whether that is more than half."""
        return 2 * self.have > self.of


class Customer(NamedTuple):
    """A customer, with the seat on his or her ticket. Without a ticket, `seat` is ''."""

    name: str
    seat: str
    is_waiting: bool


class Facts(NamedTuple):
    """What a panel shows of its step.

    Attributes:
        rows: the servers, from top to bottom.
        tears: the rows above which the network is torn.
        customers: those who have come so far.
        is_disaster: whether the shop has broken a promise to them.
    """

    rows: tuple[Row, ...]
    tears: tuple[int, ...]
    customers: tuple[Customer, ...]
    is_disaster: bool


def facts_at(moment: Moment, script: Script) -> Facts:
    """Return what there is to see at a moment."""
    world = moment.step.world
    rows = tuple(_row(world.servers[name], world, script) for name in script.rows)
    tears = tuple(row for row in range(1, len(rows)) if _is_torn(script.rows[:row], script.rows[row:], world))
    names = dict.fromkeys([*moment.waiting, *world.customers.visits])
    return Facts(rows, tears, tuple(_customer(name, world) for name in names), is_disaster=bool(harms(world)))


def _row(state: State, world: World, script: Script) -> Row:
    is_down = state.id in world.crashed
    entries = enumerate(state.log.after(script.earlier_entries), start=script.earlier_entries + 1)
    slips = tuple(Slip(entry.term, _words_on(entry, script), index <= state.commit_index) for index, entry in entries)
    uses = "" if is_down else script.name_of(ServerTraits(world.behaviour).configuration_of(state))
    lacks = max(script.earlier_entries - state.log.last_index, 0)
    return Row(state.id, state.current_term, state.is_leader, is_down, lacks, slips, uses)


def _words_on(entry: Entry, script: Script) -> str:
    """Return the name of an entry's list or customer. A no-op has no words."""
    if isinstance(entry.value, Configuration):
        return script.name_of(entry.value)
    order = shop_order_of(entry.value.op) if isinstance(entry.value, Command) else None
    return order.customer if order else ""


def _is_torn(above: tuple[str, ...], below: tuple[str, ...], world: World) -> bool:
    return all({(one, other), (other, one)} <= world.cuts for one in above for other in below)


def _customer(name: str, world: World) -> Customer:
    tickets, visit = world.customers.tickets(name), world.customers.latest(name)
    return Customer(name, tickets[0].seat if tickets else "", visit is None or visit.status is Status.WAITING)


def tallies(count: Count, world: World, script: Script) -> list[Tally]:
    """Count the votes for a server, or the copies of a customer's order, on each of the lists."""
    if count.of in world.servers:
        term = world.servers[count.of].current_term
        counted = {name for name, one in world.servers.items() if (one.current_term, one.voted_for) == (term, count.of)}
    else:
        visit = world.customers.latest(count.of)
        assert visit is not None
        counted = {name for name, one in world.servers.items() if one.log.matches(visit.index, visit.term)}
    lists = {**script.lists, MERGED: frozenset().union(*script.lists.values())}
    addition = f", wrongly counting {count.outsider}" if count.outsider else ""
    return [
        Tally(name + addition, len(counted & (lists[name] | {count.outsider})), len(lists[name]))
        for name in count.lists
    ]
