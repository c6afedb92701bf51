"""Follow the open requests through one step: commits, crashes, answers and losses."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from raft_lab.raft import Leader, State
from raft_lab.raft.clients import ANSWERED, EXPIRED
from raft_lab.raft.state import Answer, Applied, ReadDone
from raft_lab.sim import Step, World, actions
from raft_lab.sim.external import REFUSED
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.state_diff import StateDiff
from raft_lab.view.lab.client_requests.requests import SentRequest, Status
from raft_lab.view.lab.client_requests.visits import as_told, visit_of
from raft_lab.view.lab.encoding.answers import content_in_one_line
from raft_lab.view.lab.encoding.slips import opens_session, shortened


def open_positions(requests: Sequence[SentRequest]) -> tuple[int, ...]:
    """Return the positions of the open requests. In a long run, these are few among many."""
    return tuple(position for position, request in enumerate(requests) if request.is_open)


def followed(
    requests: tuple[SentRequest, ...], positions: Sequence[int], before: World, step: Step, number: int
) -> tuple[SentRequest, ...]:
    """Return the requests after a step, in the same order. If none has changed, return the very same tuple.

    Args:
        requests: the requests before the step.
        positions: their `open_positions`.
        before: the world before the step.
        step: the step.
        number: how many steps came before it.
    """
    unclaimed = list(step.transition.answers)
    for position in positions:
        request = _followed(requests[position], before, step, number, unclaimed)
        if request is not requests[position]:
            requests = (*requests[:position], request, *requests[position + 1 :])
    return requests


def _followed(request: SentRequest, before: World, step: Step, number: int, unclaimed: list[Answer]) -> SentRequest:
    """Return an open request after a step. If one of the `unclaimed` answers is for it, remove that from the list."""
    world = step.world
    if request.gives_up_us is not None and step.schedule.now_us >= request.gives_up_us and not request.has_left:
        request = replace(request, is_cut_off=True, has_left=True, ended_at=number)
    if not request.server:
        return request
    actor = step.action.actor if step.action else ""
    if actor in before.servers:
        old, new = before.servers[actor], world.servers[actor]
        if isinstance(step.action, actions.Crash):
            request = _after_crash(request, actor, number)
        elif request.command is None:
            request = _with_confirmations(request, old, new)
        else:
            request = _with_fate_of_entry(request, old, new, step)
    if visit := visit_of(request, world):
        request = as_told(request, visit, world, number)
    elif answer := request.held_answer or _claim_answer(request, actor, unclaimed):
        request = _passed_on(request, answer, step, number)
    if not request.is_open:
        return request
    if _is_lost(request, world):
        return replace(request, status=Status.LOST, ended_at=number)
    if request.ended_at is None and request.held_answer is None and _was_applied_in_silence(request, world):
        return replace(request, ended_at=number)
    return request


def _after_crash(request: SentRequest, server: str, number: int) -> SentRequest:
    is_forwarded_write = request.member is not None and request.command is not None  # any leader may commit it
    if request.server != server or request.is_cut_off or is_forwarded_write:
        return request
    return replace(request, is_cut_off=True, ended_at=number)


def _with_fate_of_entry(request: SentRequest, old: State, new: State, step: Step) -> SentRequest:
    """Note whether a server has committed or deleted the request's entry."""
    if request.entry is None or request.is_committed:
        return request
    is_compacted_at_once = request.index < new.log.first_index and any(
        isinstance(answer, Applied) and (answer.index, answer.command) == (request.index, request.entry.value)
        for answer in step.transition.answers
    )
    if is_compacted_at_once or (new.commit_index >= request.index and request.is_in(new.log)):
        return replace(request, is_committed=True, is_overwritten=False, configuration=old.configuration)
    if new.log is not old.log and request.is_in(old.log) and not request.is_in(new.log):
        return replace(request, is_overwritten=True)
    if request.may_get_new_term and StateDiff(old, new).becomes(Leader) and request.is_in(new.log):
        return replace(request, is_overwritten=False)
    return request


def _with_confirmations(read: SentRequest, old: State, new: State) -> SentRequest:
    """Note which servers have answered the round of heartbeats that a read waits for."""
    if not isinstance(new.role, Leader):
        return read
    reads_before = old.role.reads if isinstance(old.role, Leader) else ()
    pending = next((pending for pending in (*new.role.reads, *reads_before) if pending.id == read.address), None)
    if pending is None:
        return read
    if pending.round:
        peers = [peer for peer, known in new.role.progress.items() if known.acked_round >= pending.round]
    else:  # on a page, a read waits for an entry instead
        peers = [peer for peer, known in new.role.progress.items() if known.match_index >= pending.index]
    return replace(read, configuration=new.configuration, confirmed_by=frozenset((new.id, *peers)))


def _claim_answer(request: SentRequest, sender: str, unclaimed: list[Answer]) -> Applied | ReadDone | None:
    for position, answer in enumerate(unclaimed):
        if isinstance(answer, Applied | ReadDone) and _is_answer_to(request, answer, sender):
            del unclaimed[position]
            return answer
    return None


def _is_answer_to(request: SentRequest, answer: Applied | ReadDone, sender: str) -> bool:
    """Return whether the client hears this answer."""
    command = request.command
    if command and request.address:  # a program names only the client, and any server may answer
        return isinstance(answer, Applied) and answer.command.client == request.address
    if request.is_cut_off or (sender != request.server and request.member is None):
        return False
    if isinstance(answer, ReadDone):
        return command is None and answer.id == request.address
    if command is None or answer.index != request.index:
        return False
    if request.entry is None:
        return bool(answer.command.op == command.op)
    return answer.command == request.entry.value


def _passed_on(request: SentRequest, answer: Applied | ReadDone, step: Step, number: int) -> SentRequest:
    """Return a request after a leader has answered. If the client talks to another member, it may not hear that yet."""
    world, member = step.world, request.member
    if not member or member not in world.servers:
        return _answered(request, answer, world, number)
    if isinstance(answer, ReadDone):
        is_lost = member != request.server and ((request.server, member) in world.cuts or world.standstill(member))
        return request if is_lost else _answered(request, answer, world, number)
    if request.has_left or world.servers[member].last_applied < request.index:
        return replace(request, held_answer=answer)
    return _answered(request, answer, world, number)


def _answered(request: SentRequest, answer: Applied | ReadDone, world: World, number: int) -> SentRequest:
    answered = replace(request, status=Status.ANSWERED, ended_at=number)
    if isinstance(answer, ReadDone):
        return replace(answered, answer=shortened(_what_was_read(answer.data)), is_granted=True)
    reply, order = answer.reply, request.order
    if order is None:
        is_granted = not isinstance(reply, Exception) and reply not in (EXPIRED, ANSWERED, REFUSED)
    else:
        is_granted = reply == order.customer
    ticket = order.seat if order and is_granted else ""
    return replace(answered, answer=shortened(_what_was_told(answer, world)), is_granted=is_granted, ticket=ticket)


def _what_was_read(data: Any) -> str:
    """Describe the answer to a read. The run does not say which keys a client of etcd has asked for."""
    return f"revision {data.revision}" if hasattr(data, "revision") else content_in_one_line(data)


def _what_was_told(answer: Applied, world: World) -> str:
    if answer.command.op == "":  # a program's answer does not repeat the command
        return str(answer.reply)
    if opens_session(answer.command):
        return "OK"
    return words_of(world.behaviour).answer(answer.command.op, answer.reply)


def _is_lost(request: SentRequest, world: World) -> bool:
    """Return whether nothing is left of a request that could still lead to an answer."""
    if request.command is not None:
        return request.entry is not None and not request.is_anywhere_in(world)
    if any(state.waiting for state in world.servers.values()):  # a message that waits for a disk may carry the read
        return False
    return request.address not in world.waiting_reads()


def _was_applied_in_silence(request: SentRequest, world: World) -> bool:
    """Return whether the server has applied the entry without answering, as one does that no longer leads."""
    return request.is_committed and world.servers[request.server].last_applied >= request.index
