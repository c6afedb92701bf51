"""Recognize a client's new request, and give the client a name."""

import itertools
from collections.abc import Sequence
from dataclasses import replace

from raft_lab.raft import Command
from raft_lab.raft.state import Accepted, Rejected
from raft_lab.sim import Step, World, actions
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.shop.orders import question_of
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.callers import Callers, announced_request, with_caller
from raft_lab.view.lab.client_requests.requests import SentRequest, Status
from raft_lab.view.lab.client_requests.visits import with_latest_visit
from raft_lab.view.lab.encoding.slips import OPEN_SESSION, client_name, opens_session, order_in, shortened

_UPKEEP = ("LeaseExpire", "LeaseExtend")  # the requests that a leader of etcd proposes without any client


def new_request(
    before: World, step: Step, number: int, earlier: Sequence[SentRequest], callers: Callers
) -> SentRequest | None:
    """Return the request that a client sends at this step, or None."""
    action = step.action
    if isinstance(action, actions.Instruct):
        return announced_request(action, step, number)
    if isinstance(action, actions.Read):
        request = _new_read(action, before, number)
    elif isinstance(action, actions.Propose) and type(action.op).__name__ not in _UPKEEP:
        request = _new_command(action, before, number)
    else:
        return None
    request = with_caller(request, step, callers)
    if not request.client:
        request = replace(request, client=_free_name(earlier), is_nameless=True)
    return with_latest_visit(_with_reply(request, step), step.world)


def _new_command(action: actions.Propose, before: World, number: int) -> SentRequest:
    behaviour = before.behaviour
    command = Command(action.op, action.client, action.seq)
    order = order_in(command, behaviour)
    traits = ServerTraits(behaviour)
    return SentRequest(
        number,
        client=shortened(order.customer) if order else client_name(action.client),
        is_nameless=False,
        is_customer=order is not None,
        server=action.server,
        text=OPEN_SESSION if opens_session(command) else shortened(words_of(behaviour).request(action.op)),
        command=command,
        order=order,
        may_get_new_term=traits.rewrites_terms,
        address=traits.program.client_of(before.servers[action.server]) if traits.program else "",
    )


def _new_read(action: actions.Read, before: World, number: int) -> SentRequest:
    client, _, _ = action.id.rpartition("#")  # the reads of etcd's clients are called "alice#1" and so on
    text = "read" if action.how == "read-index" else f"{action.how} read"
    question = question_of(action.id) if before.is_shop else None
    return SentRequest(
        number,
        client=shortened(question.customer) if question else client_name(client),
        is_nameless=False,
        is_customer=question is not None,
        server=action.server,
        text=shortened(str(question)) if question else text,
        order=question,
        address=action.id,
    )


def _free_name(requests: Sequence[SentRequest]) -> str:
    """Return the first of "client 1", "client 2" and so on that no longer waits."""
    taken = {request.client for request in requests if request.is_open or not request.is_nameless}
    return next(name for number in itertools.count(1) if (name := f"client {number}") not in taken)


def _with_reply(request: SentRequest, step: Step) -> SentRequest:
    """Return the request after the server has accepted or rejected it. Servers without a log may do neither."""
    log = step.world.servers[request.server].log
    match step.transition.reply:
        case Rejected(_, reason) as rejection:
            answer = shortened(reason or "refused")
            return replace(request, status=Status.REJECTED, answer=answer, rejection=rejection, ended_at=request.number)
        case Accepted(index) if request.command and log.first_index <= index <= log.last_index:
            return replace(request, index=index, entry=log.entry(index))
        case Accepted(index) if request.command:  # a lone server has committed and compacted it in this step
            return replace(request, index=index)
    return request
