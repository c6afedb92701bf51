"""The clients, the shop's layer and the disaster of a frame, as JSON for the browser."""

from collections.abc import Collection
from weakref import WeakKeyDictionary

from raft_lab.sim import Step, World
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.orders import ANY, SOLD_OUT, UNKNOWN_TICKET, WANTED_SEAT, Order, whose_ticket
from raft_lab.view.lab.client_requests.client_record import ClientRecord, record_of
from raft_lab.view.lab.client_requests.disasters import Disaster
from raft_lab.view.lab.client_requests.requests import SentRequest, Status
from raft_lab.view.lab.encoding.copies import encode_copies
from raft_lab.view.lab.encoding.slips import shortened
from raft_lab.view.payload import Json

MAX_CLIENTS = 6

_layers: WeakKeyDictionary[Step, Json] = WeakKeyDictionary()  # each is needed again for the patch of the next step


def encode_layer(step: Step) -> Json:
    """Return the fields "clients", "more_clients", "shop" and "disaster" of a frame, as far as it has them."""
    layer = _layers.get(step)
    if layer is None:
        parent = step.parent
        if parent is not None and parent in _layers and _depends_on(parent) == _depends_on(step):
            layer = _layers[parent]
        else:
            layer = _layer(record_of(step), step.world)
        _layers[step] = layer
    return layer


def _depends_on(step: Step) -> tuple[object, ...]:
    """Return all that the layer of a step is made from. Most steps change none of it."""
    record, world = record_of(step), step.world
    has_open_requests = any(request.is_open for request in record.requests)
    servers = [state if has_open_requests else (state.log, state.on_disk.log) for state in world.servers.values()]
    clients = (record.requests, record.idle, record.sales, record.seat, record.disaster)
    return clients, servers, world.crashed, world.paused, world.behaviour


def _layer(record: ClientRecord, world: World) -> Json:
    layer: Json = {}
    victims = record.disaster.victims if record.disaster else ()
    latest = {request.client: request for request in record.requests}
    by_urgency = sorted(latest.values(), key=lambda request: _urgency(request, victims))
    shown = sorted(by_urgency[:MAX_CLIENTS], key=lambda request: record.ranks[request.client])
    clients = {request.client: _encode_client(request, record, world) for request in shown}
    if world.is_shop:
        clients |= {name: _encode_idle(name, record) for name in record.idle[: MAX_CLIENTS - len(clients)]}
    if clients:
        layer["clients"] = clients
    if more := sum(request.is_waiting for request in by_urgency[MAX_CLIENTS:]):
        layer["more_clients"] = more
    if record.seat:
        layer["shop"] = {"wanted": record.seat}
    if record.disaster:
        layer["disaster"] = _encode_disaster(record.disaster)
    return layer


def _urgency(request: SentRequest, victims: Collection[str]) -> tuple[bool, bool, int]:
    """Sort victims first, then those who wait, and then the others. In each group, the latest comes first."""
    return request.client not in victims, not request.is_waiting, -(request.ended_at or request.number)


def _encode_disaster(disaster: Disaster) -> Json:
    return {
        "invariant": disaster.invariant,
        "stamp": disaster.stamp,
        "headline": disaster.headline,
        "reason": disaster.reason,
        "victims": list(disaster.victims),
        "servers": list(disaster.servers),
        "seat": disaster.seat,
    }


def _encode_idle(name: str, record: ClientRecord) -> Json:
    return {
        "rank": record.ranks[name],
        "server": "",
        "is_customer": True,
        "request": str(Order("buy", WANTED_SEAT, name)),
        "state": "idle",
        "answer": "",
        "tickets": [],
        "words": "has not asked yet" if name in record.expected else f"wants seat {WANTED_SEAT}",
        "index": 0,
        "term": 0,
        **({"is_expected": True} if name in record.expected else {}),
    }


def _encode_client(request: SentRequest, record: ClientRecord, world: World) -> Json:
    tickets = [sale.seat for sale in record.sales if sale.customer == request.client]
    state = _state(request, tickets)
    client = {
        "rank": record.ranks[request.client],
        "server": request.server if request.member is None else request.member,
        "is_customer": request.is_customer,
        "request": request.text,
        "state": state,
        "answer": request.answer,
        "tickets": tickets,
        "words": _words(request, state, tickets, world),
        "index": request.index,
        "term": request.term_in(world),
    }
    if copies := encode_copies(request, world):
        client["copies"] = copies
    return client


def _state(request: SentRequest, tickets: Collection[str]) -> str:
    match request.status:
        case Status.OPEN if not request.has_left:
            return "at risk" if request.is_cut_off or request.is_overwritten else "waiting"
        case Status.OPEN | Status.LOST:
            return "lost"
        case Status.ANSWERED if request.is_granted and not _has_lost_the_seat(request, tickets):
            return "served"
    return "refused"


def _has_lost_the_seat(request: SentRequest, tickets: Collection[str]) -> bool:
    return request.replaced_by is not None and request.order is not None and request.order.seat not in tickets


def _words(request: SentRequest, state: str, tickets: Collection[str], world: World) -> str:
    """Return a few words that follow the client's name."""
    if request.is_open and request.is_cut_off:
        return "has given up" if request.has_left else "has no answer"
    if request.is_open:
        return "waits"
    if request.order and request.wants_seat and tickets and _has_missed_the_seat(request):
        return "gets no other seat" if request.order.seat == ANY else _about_missed_seat(request.order.seat, tickets)
    if request.status is Status.LOST:
        return "gets nothing" if request.wants_seat else "gets no answer"
    if request.status is Status.REJECTED:
        return _why_rejected(request, world)
    if request.order is None:
        return "has an answer"
    if request.answer == UNKNOWN_TICKET:
        return "is turned away"
    if not request.wants_seat or request.answer == SOLD_OUT:
        return f"is told “{request.answer}”"
    if state == "served":
        return f"has {whose_ticket(request.client)}" if len(tickets) <= 1 else f"has {len(tickets)} tickets"
    return f"lost the seat to {request.replaced_by}" if request.is_granted else "gets no ticket"


def _has_missed_the_seat(request: SentRequest) -> bool:
    return request.status is Status.LOST or (request.status is Status.ANSWERED and not request.is_granted)


def _about_missed_seat(seat: str, tickets: Collection[str]) -> str:
    """Say that an order has failed, without denying the tickets that the customer has."""
    return "gets no new ticket" if seat in tickets else f"does not get seat {shortened(seat)}"


def _why_rejected(request: SentRequest, world: World) -> str:
    """Say what a client has learned from a server that did not take the request."""
    rejection = request.rejection
    if rejection is not None and request.member is None:  # a member of etcd does not pass on the leader's name
        if rejection.leader_id not in (None, request.server):
            return f"is told to try {rejection.leader_id}"
        if rejection.leader_id is None and request.is_customer:
            return "finds no primary" if has_backup(world.behaviour) else "finds no leader"
    return "is turned away"
