"""Follow the open requests through one step: commits, crashes, answers and losses."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from raft_lab.raft import Leader, State
from raft_lab.raft.clients import ANSWERED, EXPIRED
from raft_lab.raft.state import Answer, Applied, ReadDone
from raft_lab.sim import Step, World, actions
from raft_lab.sim.machine_words import words_of
from raft_lab.view.lab.answers import content_in_one_line
from raft_lab.view.lab.slips import opens_session, shortened
from raft_lab.view.lab.story.requests import Request, Status


def followed(requests: Sequence[Request], before: World, step: Step, number: int) -> tuple[Request, ...]:
    """Return the requests after a step, in the same order. `number` is how many steps came before it."""
    unclaimed = list(step.transition.answers)
    return tuple(
        _followed(request, before, step, number, unclaimed) if request.is_open else request for request in requests
    )


def _followed(request: Request, before: World, step: Step, number: int, unclaimed: list[Answer]) -> Request:
    """Return an open request after a step. If one of the `unclaimed` answers is for it, remove that from the list."""
    world = step.world
    actor = step.action.actor if step.action else ""
    if actor in before.servers:
        old, new = before.servers[actor], world.servers[actor]
        if isinstance(step.action, actions.Crash):
            request = _after_crash(request, actor, number)
        elif request.command is None:
            request = _with_confirmations(request, old, new)
        else:
            request = _with_fate_of_entry(request, old, new, step)
        for answer in unclaimed:
            if isinstance(answer, Applied | ReadDone) and _is_answer_to(request, answer, new):
                unclaimed.remove(answer)
                return _answered(request, answer, old, world, number)
    if _is_lost(request, world):
        return replace(request, status=Status.LOST, ended_at=number)
    if request.ended_at is None and _was_applied_in_silence(request, world):
        return replace(request, ended_at=number)
    return request


def _after_crash(request: Request, server: str, number: int) -> Request:
    if request.server != server or request.is_cut_off:
        return request
    return replace(request, is_cut_off=True, ended_at=number)


def _with_fate_of_entry(request: Request, old: State, new: State, step: Step) -> Request:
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
    return request


def _with_confirmations(read: Request, old: State, new: State) -> Request:
    """Note which servers have answered the round of heartbeats that a read waits for."""
    if not isinstance(new.role, Leader):
        return read
    reads_before = old.role.reads if isinstance(old.role, Leader) else ()
    pending = next((pending for pending in (*new.role.reads, *reads_before) if pending.id == read.address), None)
    if pending is None:
        return read
    peers = (peer for peer, known in new.role.progress.items() if known.acked_round >= pending.round)
    return replace(read, configuration=new.configuration, confirmed_by=frozenset((new.id, *peers)))


def _is_answer_to(request: Request, answer: Applied | ReadDone, sender: State) -> bool:
    """Return whether the client hears this answer."""
    if request.is_cut_off:
        return False
    command = request.command
    if isinstance(answer, ReadDone):
        return command is None and sender.id == request.server and answer.id == request.address
    if command is None:
        return False
    if request.address:  # a program names only the client, and any server may answer
        return answer.command.client == request.address
    if sender.id != request.server or answer.index != request.index:
        return False
    if request.entry is None:
        return answer.command.op == command.op
    return answer.command == request.entry.value


def _answered(request: Request, answer: Applied | ReadDone, old: State, world: World, number: int) -> Request:
    answered = replace(request, status=Status.ANSWERED, ended_at=number)
    if isinstance(answer, ReadDone):
        return replace(answered, answer=shortened(content_in_one_line(answer.data)), is_granted=True)
    assert request.command is not None
    words = (
        "OK" if opens_session(request.command) else words_of(world.behaviour).answer(answer.command.op, answer.reply)
    )
    if request.address:
        words = str(answer.reply)
    return replace(
        answered,
        answer=shortened(words),
        is_granted=_is_granted(request, answer.reply),
        configuration=request.configuration or old.configuration,
    )


def _is_granted(request: Request, reply: Any) -> bool:
    """Return whether a reply gives the client what it wanted."""
    order = request.order
    if order is None:
        return not isinstance(reply, Exception) and reply not in (EXPIRED, ANSWERED)
    return bool(reply == order.customer)


def _is_lost(request: Request, world: World) -> bool:
    """Return whether nothing is left of a request that could still lead to an answer."""
    if request.command is not None:
        return request.entry is not None and not request.is_anywhere_in(world)
    if any(state.waiting for state in world.servers.values()):  # a message that waits for a disk may carry the read
        return False
    return request.address not in world.waiting_reads()


def _was_applied_in_silence(request: Request, world: World) -> bool:
    """Return whether the server has applied the entry without answering, as one does that no longer leads."""
    return request.is_committed and world.servers[request.server].last_applied >= request.index
