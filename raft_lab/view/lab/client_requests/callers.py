"""The clients of etcd, as far as the tape tells who they are and which member they talk to.

A client that talks to one member has no session. The simulator gives its requests straight to the leader, so these
steps name neither the client nor the member. Only the user's earlier instruction does.
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.sim import Step, actions
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.view.lab.client_requests.requests import SentRequest
from raft_lab.view.lab.encoding.slips import client_name, shortened
from raft_lab.view.lab.encoding.stores import holds_store

_SESSION_SUFFIX = re.compile(r"( after \d+|\.\d+)$")  # a client's later sessions are "kv.1" or "kv after 12"
_SERVED_CLIENT = re.compile(r"c\d+|.* \d+")  # a live cluster numbers the calls that it gets from outside


class Caller(NamedTuple):
    """What a user has last asked a client to do.

    Attributes:
        member: the member that gets all its requests, or None if it finds the leader itself.
        request: the one request that it is to send, or None if it runs a program.
        gives_up_us: when it stops waiting for the answer to that request, or None.
        has_sent: whether a server has got a request from it since.
    """

    member: str | None
    request: Any = None
    gives_up_us: int | None = None
    has_sent: bool = False


Callers = Mapping[str, Caller]  # by name


def callers_after(callers: Callers, step: Step, asked: SentRequest | None) -> Callers:
    """Return the callers after a step, in which a client may have `asked` a server."""
    action = step.action
    if isinstance(action, actions.Instruct) and action.what == "run":
        return {**callers, client_name(action.client): _instructed(action, step)}
    if asked and asked.client in callers and not callers[asked.client].has_sent:
        return {**callers, asked.client: callers[asked.client]._replace(has_sent=True)}
    return callers


def _instructed(action: actions.Instruct, step: Step) -> Caller:
    from raft_lab.kv.clients.call import USUAL  # most clusters never need `raft_lab.kv`

    arguments = iter(action.how.by_place)
    start, member = next(arguments, None), next(arguments, None)
    if start is None or callable(start):
        return Caller(member)
    return Caller(member, start, step.schedule.now_us + USUAL.deadline_us)


def announced_request(action: actions.Instruct, step: Step, number: int) -> SentRequest | None:
    """Return the request that a user has asked a client to send, which no server has got yet; or None."""
    caller = _instructed(action, step) if action.what == "run" else None
    if caller is None or caller.request is None:
        return None
    return SentRequest(
        number,
        client=client_name(action.client),
        is_nameless=False,
        is_customer=False,
        server="",
        text=_text_of(caller, step),
        member=caller.member,
        gives_up_us=caller.gives_up_us,
    )


def with_caller(request: SentRequest, step: Step, callers: Callers) -> SentRequest:
    """Return a new request with the name and the member of the client of etcd that has sent it, if one has."""
    if not step.timed or not holds_store(step.world):  # a user has sent it to this very server
        return request
    name = _name_of_sender(request, callers)
    caller = callers.get(name)
    if caller is None:
        is_forwarded = not name or (request.command is None and _SERVED_CLIENT.fullmatch(name))
        return replace(request, client="", member="") if is_forwarded else replace(request, client=name)
    text = _text_of(caller, step) if request.command is None and caller.request is not None else request.text
    return replace(request, client=name, text=text, member=caller.member, gives_up_us=caller.gives_up_us)


def _name_of_sender(request: SentRequest, callers: Callers) -> str:
    """Return the name of the only client that can have sent a request, or ''."""
    if request.command is None or request.client in callers:
        return request.client
    if request.client:
        return _SESSION_SUFFIX.sub("", request.client)
    forwarding = {name: caller for name, caller in callers.items() if caller.member}
    op = request.command.op
    senders = [name for name, caller in forwarding.items() if caller.request == op and not caller.has_sent]
    senders = senders or [name for name, caller in forwarding.items() if caller.request is None]
    return senders[0] if len(senders) == 1 else ""


def _text_of(caller: Caller, step: Step) -> str:
    return shortened(words_of(step.world.behaviour).request(caller.request))
