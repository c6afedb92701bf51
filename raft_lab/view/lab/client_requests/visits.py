"""The requests of a `Shop`'s customers. The world's diary decides what they have been told."""

from dataclasses import replace

from raft_lab.raft import Command, Entry, Log
from raft_lab.sim import World
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.shop import customers as diary
from raft_lab.sim.shop.orders import COME_IN
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.requests import SentRequest, Status
from raft_lab.view.lab.encoding.slips import shortened


def with_latest_visit(request: SentRequest, world: World) -> SentRequest:
    """Connect a request that a customer has just sent with its visit, if the diary has one."""
    if request.order is None or not world.is_shop:
        return request
    visits = world.customers.visits.get(request.order.customer, ())
    return replace(request, visit=len(visits) - 1) if visits else request


def visit_of(request: SentRequest, world: World) -> diary.Visit | None:
    """Return what the diary says about a request, or None if it does not keep track of it."""
    if request.order is None or request.visit is None or not world.is_shop:
        return None
    visits = world.customers.visits.get(request.order.customer, ())
    return visits[request.visit] if request.visit < len(visits) else None


def as_told(request: SentRequest, visit: diary.Visit, world: World, number: int) -> SentRequest:
    """Return an open request with the end that the diary has for it, if it has one."""
    match visit.status:
        case diary.Status.ANSWERED:
            is_question = visit.order.kind == "ask"
            answer = visit.answer if is_question else words_of(world.behaviour).answer(str(visit.order), visit.answer)
            return replace(
                request,
                status=Status.ANSWERED,
                answer=shortened(answer),
                is_granted=is_question or visit.ticket is not None or visit.answer == COME_IN,
                ticket=visit.ticket.seat if visit.ticket else "",
                ended_at=number,
            )
        case diary.Status.REFUSED:
            return replace(request, status=Status.REJECTED, answer=shortened(str(visit.answer)), ended_at=number)
        case diary.Status.CUT_OFF | diary.Status.LEFT if not request.is_cut_off:
            return replace(request, is_cut_off=True, has_left=visit.status is diary.Status.LEFT, ended_at=number)
    return request


def requests_in_diary(world: World) -> tuple[SentRequest, ...]:
    """Return the requests of a run that begins in the middle of the shop's day."""
    requests = []
    for visits in world.customers.visits.values() if world.is_shop else ():
        for position, visit in enumerate(visits):
            requests.append(as_told(_request_of(visit, position, world), visit, world, number=0))
    return tuple(requests)


def _request_of(visit: diary.Visit, position: int, world: World) -> SentRequest:
    command = None if visit.read else Command(str(visit.order), visit.client, visit.seq)
    request = SentRequest(
        number=0,
        client=shortened(visit.customer),
        is_nameless=False,
        is_customer=True,
        server=visit.server,
        text=shortened(str(visit.order)),
        command=command,
        order=visit.order,
        visit=position,
        address=visit.read,
        index=visit.index,
        entry=_entry_of(visit, command, world) if visit.index and command else None,
        may_get_new_term=ServerTraits(world.behaviour).rewrites_terms,
    )
    return replace(request, is_committed=_is_committed(request, visit, world.ghosts.committed))


def _is_committed(request: SentRequest, visit: diary.Visit, committed: Log) -> bool:
    if not visit.index:
        return False
    if request.may_get_new_term and request.is_in(committed):
        return True
    is_in_ghosts = committed.first_index <= visit.index <= committed.last_index
    return visit.status is diary.Status.ANSWERED or (is_in_ghosts and committed.term(visit.index) == visit.term)


def _entry_of(visit: diary.Visit, command: Command, world: World) -> Entry:
    """Return a visit's entry from a log that has it. The diary lacks its time, which makes entries differ."""
    for state in (world.servers[visit.server], *world.servers.values()):
        log = state.log
        if log.first_index <= visit.index <= log.last_index and log.term(visit.index) == visit.term:
            return log.entry(visit.index)
    if ServerTraits(world.behaviour).rewrites_terms:  # all copies may have a later term by now
        for log in (state.log for state in world.servers.values() if visit.index <= state.log.last_index):
            value = log.entry(visit.index).value
            if isinstance(value, Command) and replace(value, time_us=command.time_us) == command:
                return Entry(visit.term, value)
    return Entry(visit.term, command)
