"""The record of a step, and how it follows from that of its parent."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple
from weakref import WeakKeyDictionary

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Leader, State
from raft_lab.sim import Step, World, actions
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.orders import ANY, REGULARS, WANTED_SEAT, Order
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.applied import NO_WORK, Work, work_after, work_at_start
from raft_lab.view.lab.client_requests.asking import new_request
from raft_lab.view.lab.client_requests.callers import Callers, callers_after
from raft_lab.view.lab.client_requests.disasters import Disaster, disaster_after
from raft_lab.view.lab.client_requests.leaving import has_lingered, remembered
from raft_lab.view.lab.client_requests.requests import SentRequest, Status
from raft_lab.view.lab.client_requests.tickets import Sale, sets_seat, still_valid, with_new_sales, with_replacement
from raft_lab.view.lab.client_requests.unknown import Unknown, unknown_after, unknown_at_start
from raft_lab.view.lab.client_requests.visits import requests_in_diary
from raft_lab.view.lab.client_requests.waiting import followed, open_positions
from raft_lab.view.lab.encoding.slips import order_in, shortened


class ClientRecord(NamedTuple):
    """What has happened to the clients up to a step.

    A lab needs the records of all earlier steps before it can open, so each must be quick to work out.

    Attributes:
        length: the number of steps up to here.
        requests: the open requests and the latest ones that have ended. A client's last one is the one to show.
        open_positions: where the open ones are among them.
        idle: the customers of a `Shop` who are shown although they have not ordered yet.
        expected: the customers whom the shop expected from the beginning. They stay until they have ordered.
        ranks: for each client of these requests, how many clients appeared before it.
        client_count: how many clients have appeared.
        sales: the valid tickets, from the oldest to the newest.
        seat: the seat that the latest order was about, or '' if the run has nothing to do with the shop.
        work: what each server has applied.
        unknown: what is not known about each server of a recording or a program.
        callers: the clients of etcd that users have instructed.
        has_crashed: whether a server has ever crashed.
        has_set_seat: whether a client has ever ordered a seat with `set`.
        broken: why each invariant was first broken, by its name.
        disaster: the broken promise to show, or None.
        asked: the request that was sent at this very step, or None.
        answered: the requests that were answered at this very step.
    """

    length: int = 0
    requests: tuple[SentRequest, ...] = ()
    open_positions: tuple[int, ...] = ()
    idle: tuple[str, ...] = ()
    expected: tuple[str, ...] = ()
    ranks: Mapping[str, int] = FrozenMap()
    client_count: int = 0
    sales: tuple[Sale, ...] = ()
    seat: str = ""
    work: Mapping[str, Work] = FrozenMap()
    unknown: Unknown = FrozenMap()
    callers: Callers = FrozenMap()
    has_crashed: bool = False
    has_set_seat: bool = False
    broken: Mapping[str, str] = FrozenMap()
    disaster: Disaster | None = None
    asked: SentRequest | None = None
    answered: tuple[SentRequest, ...] = ()

    def work_of(self, server: str) -> Work:
        """Return what a server has applied."""
        return self.work.get(server, NO_WORK)


_records: WeakKeyDictionary[Step, ClientRecord] = WeakKeyDictionary()


def record_of(step: Step) -> ClientRecord:
    """Return the record up to a step, which need not be on a tape. It is worked out only once."""
    if record := _records.get(step):
        return record
    untold = []
    while step not in _records and step.parent is not None:
        untold.append((step.parent.world, step))
        step = step.parent
    if step not in _records:
        _records[step] = _beginning(step)
    record = _records[step]
    for before, later in reversed(untold):
        record = _records[later] = _continued(record, before, later)
    return record


def _answered_at(step: Step) -> tuple[SentRequest, ...]:
    return record_of(step).answered


def _beginning(step: Step) -> ClientRecord:
    """Return the record of a first step. Its logs can have orders, and its diary can have customers."""
    world = step.world
    in_diary = requests_in_diary(world)
    in_logs = (order_in(entry.value, world.behaviour) for state in world.servers.values() for _, entry in state.log)
    orders = [order for order in (*in_logs, *(request.order for request in in_diary)) if order]
    seats = [order.seat for order in orders if order.seat != ANY]
    regulars = REGULARS if world.is_shop else ()
    expected = world.customers.expected if world.is_shop else ()
    clients = dict.fromkeys((*regulars, *(request.client for request in in_diary), *expected))
    sales = with_new_sales((), in_diary, in_silence=False)
    disaster = disaster_after(None, step, sales, answered=in_diary, has_crashed=True, answered_at=_answered_at)
    requests = remembered(in_diary, 0, _staying(sales, disaster))
    return ClientRecord(
        requests=requests,
        open_positions=open_positions(requests),
        idle=expected or _still_idle(regulars, orders, world),
        expected=expected,
        ranks={client: rank for rank, client in enumerate(clients)},
        client_count=len(clients),
        sales=sales,
        seat=shortened(seats[-1]) if seats else _seat_after("", world, None, in_diary),
        work={name: work_at_start(state, world) for name, state in world.servers.items()},
        unknown=unknown_at_start(step),
        has_crashed=bool(world.crashed) or bool(step.deleted_before),  # the deleted steps may have had a crash
        has_set_seat=any(map(sets_seat, in_diary)),
        broken=_broken_after({}, step),
        disaster=disaster,
    )


def _still_idle(idle: tuple[str, ...], orders: Sequence[Order], world: World) -> tuple[str, ...]:
    """Return who has not ordered yet. They leave at the first order.

    If they have a second server to turn to, a backup or another leader, they stay until a stranger orders.
    """
    has_stranger = any(order.customer not in REGULARS for order in orders)
    leaders = sum(isinstance(state.role, Leader) for name, state in world.servers.items() if name not in world.crashed)
    has_second_server = has_backup(world.behaviour) or leaders > 1
    if has_stranger or (orders and not has_second_server):
        return ()
    return tuple(name for name in idle if all(order.customer != name for order in orders))


def _idle_after(record: ClientRecord, order: Order, world: World) -> tuple[str, ...]:
    if record.expected:
        return tuple(name for name in record.idle if name != order.customer)
    return _still_idle(record.idle, [order], world)


def _continued(record: ClientRecord, before: World, step: Step) -> ClientRecord:
    world, number = step.world, record.length + 1
    asked = None
    if not ServerTraits(world.behaviour).is_read_from_logs:
        asked = new_request(before, step, number, record.requests, record.callers)
    earlier = _with_new_request(record.requests, asked) if asked else record.requests
    positions = open_positions(earlier) if asked else record.open_positions
    requests = followed(earlier, positions, before, step, number)
    has_set_seat = record.has_set_seat or sets_seat(asked)
    sales, work = record.sales, record.work
    actor = step.action.actor if step.action else ""
    if actor in before.servers:
        old, new = before.servers[actor], world.servers[actor]
        if (done := work_after(record.work_of(actor), old, new, step)) is not record.work_of(actor):
            work = {**work, actor: done}
        requests, sales = _after_compaction(requests, sales, old, new, step)
        if has_set_seat and record.seat and _has_decided_something(old, new, asked):
            requests = tuple(with_replacement(request, old, new) for request in requests)
            sales = still_valid(sales, old, new)
    answered: tuple[SentRequest, ...] = ()
    if requests is not earlier:
        answered = tuple(requests[position] for position in positions if requests[position].status is Status.ANSWERED)
        sales = with_new_sales(sales, answered, in_silence=len(world.servers) == 2 and len(world.cuts) == 2)
    has_crashed = record.has_crashed or isinstance(step.action, actions.Crash)
    disaster = disaster_after(record.disaster, step, sales, answered, has_crashed, _answered_at)
    if requests != record.requests or any(has_lingered(request, number) for request in requests if request.is_nameless):
        requests = remembered(requests, number, _staying(sales, disaster))
        positions = open_positions(requests)
    ranks, client_count = _ranks_after(record, requests, asked)
    return ClientRecord(
        length=number,
        requests=requests,
        open_positions=positions,
        idle=_idle_after(record, asked.order, world) if asked and asked.order else record.idle,
        expected=record.expected,
        ranks=ranks,
        client_count=client_count,
        sales=sales,
        seat=_seat_after(record.seat, world, asked, answered),
        work=work,
        unknown=unknown_after(record.unknown, before, step),
        callers=callers_after(record.callers, step, asked),
        has_crashed=has_crashed,
        has_set_seat=has_set_seat,
        broken=_broken_after(record.broken, step),
        disaster=disaster,
        asked=asked,
        answered=answered,
    )


def _has_decided_something(old: State, new: State, asked: SentRequest | None) -> bool:
    is_only_a_copy = new.log.last_index == 0 and asked is None  # copies arrive in any order, and prove nothing
    return new.machine is not old.machine and not is_only_a_copy


def _with_new_request(requests: Sequence[SentRequest], asked: SentRequest) -> tuple[SentRequest, ...]:
    """Add a request. It takes the place of one that the same client was only about to send."""
    return (*(request for request in requests if request.server or request.client != asked.client), asked)


def _after_compaction(
    requests: tuple[SentRequest, ...], sales: tuple[Sale, ...], old: State, new: State, step: Step
) -> tuple[tuple[SentRequest, ...], tuple[Sale, ...]]:
    """If a server has made a snapshot of its own, note whose entries it lacks."""
    message = getattr(step.action, "message", None)
    if new.log.first_index <= old.log.first_index or hasattr(message, "snapshot"):
        return requests, sales
    received = getattr(message, "entries", ())
    return (
        tuple(request.after_compaction(old.log, new.log, received) for request in requests),
        tuple(sale._replace(request=sale.request.after_compaction(old.log, new.log, received)) for sale in sales),
    )


def _staying(sales: Sequence[Sale], disaster: Disaster | None) -> set[str]:
    """Return the clients that must not be forgotten: the victims, and those who can still become one."""
    return {sale.customer for sale in sales}.union(disaster.victims if disaster else ())


def _broken_after(broken: Mapping[str, str], step: Step) -> Mapping[str, str]:
    if not (violations := step._known_violations()):
        return broken
    return {violation.invariant: violation.reason for _, violation in reversed(violations)} | {**broken}


def _ranks_after(
    record: ClientRecord, requests: Sequence[SentRequest], asked: SentRequest | None
) -> tuple[Mapping[str, int], int]:
    """Return the ranks of the clients, and how many clients have appeared."""
    if asked is None:
        return record.ranks, record.client_count
    keeping_places = (*REGULARS, *record.expected)
    ranks = {name: record.ranks[name] for name in keeping_places if name in record.ranks}
    ranks |= {request.client: record.ranks.get(request.client, record.client_count) for request in requests}
    is_new = asked.client not in record.ranks
    return ranks, record.client_count + 1 if is_new else record.client_count


def _seat_after(seat: str, world: World, asked: SentRequest | None, answered: Sequence[SentRequest]) -> str:
    """Return the seat that the latest order is about. For "buy any", only the ticket says which one that is."""
    for request in answered:
        if request.ticket and request.order and request.order.seat == ANY:
            seat = request.ticket
    if asked and asked.order and asked.order.seat != ANY:
        seat = shortened(asked.order.seat)
    return seat or (WANTED_SEAT if world.is_shop else "")
