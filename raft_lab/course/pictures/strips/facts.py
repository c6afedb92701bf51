"""Read from a moment of a script what its panel shows. Everything here is a fact of that step."""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from raft_lab.course.clauses.panel_facts import Customer, Facts, PanelSlip, Row, SessionRow
from raft_lab.course.clauses.script import (
    MERGED,
    OTHER_SEATS,
    ClauseScript,
    Column,
    Count,
    Moment,
    customer_of,
    owner_in,
)
from raft_lab.raft import Command, Configuration, Entry, State
from raft_lab.raft.machine import Session
from raft_lab.sim import World
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.orders import Ticket, owners
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.palette import Hue, hue_of, hue_of_pod

SNAPSHOT = "snapshot"


class Tally(NamedTuple):
    """How many servers of a list have an order, or have voted for a candidate."""

    list_name: str
    have: int
    of: int

    @property
    def is_majority(self) -> bool:
        """Whether that is more than half."""
        return 2 * self.have > self.of


def hue_in_panel(colour: int) -> Hue:
    """Return the colours of a term, or those of a pod for a negative number."""
    return hue_of(colour) if colour >= 0 else hue_of_pod(-1 - colour)


def facts_at(moment: Moment, script: ClauseScript) -> Facts:
    """Return what there is to see at a moment."""
    if moment.facts:
        return moment.facts._replace(is_disaster=moment.is_disaster, stopwatches=moment.stopwatches)
    world = moment.step.world
    rows = tuple(_row(world.servers[name], world, script) for name in script.rows)
    tears = tuple(row for row in range(1, len(rows)) if _is_torn(script.rows[:row], script.rows[row:], world))
    names = dict.fromkeys([*moment.waiting, *world.customers.visits])
    customers = tuple(_customer(name, world) for name in names if not _only_fills_the_log(name, world))
    is_disaster = moment.is_disaster or bool(harms(world))
    first_index = script.earlier_entries + 1 if any(row.slips for row in rows) else 0
    sessions = _sessions(world, script) if script.column is Column.DANS_SEATS else ()
    return Facts(rows, script.column, tears, customers, is_disaster, moment.stopwatches, first_index, sessions)


def _sessions(world: World, script: ClauseScript) -> tuple[SessionRow, ...]:
    """Return Dan's row once for all running servers that agree about it."""
    alike: defaultdict[str, list[str]] = defaultdict(list)
    for name in script.rows:
        if name not in world.crashed:
            alike[_session_in_words(world.servers[name].machine.sessions.get("Dan"))].append(name)
    return tuple(SessionRow(tuple(servers), words) for words, servers in alike.items())


def _session_in_words(session: Session | None) -> str:
    if session is None:
        return ""
    if not session.seq:
        return "no number yet"
    reply = f"reply: seat {session.reply.seat}" if isinstance(session.reply, Ticket) else "reply: none"
    return f"#{session.seq}, {reply}"


def _only_fills_the_log(customer: str, world: World) -> bool:
    visit = world.customers.latest(customer)
    return visit is not None and visit.order.seat == str(OTHER_SEATS.get(customer))


def _row(state: State, world: World, script: ClauseScript) -> Row:
    is_down = state.id in world.crashed
    lacks = max(script.earlier_entries - state.log.last_index, 0)
    aside = "" if is_down else _aside(state, world, script)
    return Row(state.id, state.current_term, state.is_leader, is_down, lacks, tuple(_slips(state, script)), aside)


def _slips(state: State, script: ClauseScript) -> Iterator[PanelSlip]:
    snapshot = state.log.snapshot
    if (replaced := snapshot.last_included_index - script.earlier_entries) > 0:
        yield PanelSlip(snapshot.last_included_term, SNAPSHOT, is_committed=True, places=replaced)
    for index, entry in state.log:
        if index > script.earlier_entries:
            yield PanelSlip(entry.term, _words_on(entry, script), index <= state.commit_index)


def _aside(state: State, world: World, script: ClauseScript) -> str:
    match script.column:
        case Column.NONE:
            return ""
        case Column.LIST:
            return script.name_of(ServerTraits(world.behaviour).configuration_of(state))
        case Column.VOTE:
            return state.voted_for or "none"
        case Column.OWNER:
            return owner_in(state) or "free"
        case Column.DANS_SEATS:
            return ", ".join(seat for seat, owner in owners(state.machine.data).items() if owner == "Dan") or "none"


def _words_on(entry: Entry, script: ClauseScript) -> str:
    """Return the name of an entry's list or customer. A no-op has no words."""
    if isinstance(entry.value, Configuration):
        return script.name_of(entry.value)
    if isinstance(entry.value, Command) and entry.value.seq:
        return f"#{entry.value.seq}"
    return customer_of(entry)


def _is_torn(above: tuple[str, ...], below: tuple[str, ...], world: World) -> bool:
    return all({(one, other), (other, one)} <= world.cuts for one in above for other in below)


def _customer(name: str, world: World) -> Customer:
    tickets, visit = world.customers.tickets(name), world.customers.latest(name)
    seat = tickets[-1].seat if tickets else ""
    if visit is None or visit.status is Status.WAITING:
        return Customer(name, seat, True, "waits")
    return Customer(
        name, seat, False, f"hears “{visit.answer}”" if visit.status is Status.ANSWERED else "has no ticket"
    )


def tallies(count: Count, world: World, script: ClauseScript) -> list[Tally]:
    """Count the votes for a server, or the copies of a customer's order, on each of the lists."""
    if count.of in world.servers:
        term = world.servers[count.of].current_term
        counted = {name for name, one in world.servers.items() if (one.current_term, one.voted_for) == (term, count.of)}
    else:
        visit = world.customers.latest(count.of)
        assert visit is not None
        counted = {name for name, one in world.servers.items() if one.log.matches(visit.index, visit.term)}
    if not count.lists:
        return [Tally("", len(counted), len(script.rows))]
    lists = {**script.lists, MERGED: frozenset().union(*script.lists.values())}
    addition = f", wrongly counting {count.outsider}" if count.outsider else ""
    return [
        Tally(name + addition, len(counted & (lists[name] | {count.outsider})), len(lists[name]))
        for name in count.lists
    ]
