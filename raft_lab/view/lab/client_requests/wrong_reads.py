"""Decide whether clients can tell that a read was wrong.

"Fresh Reads" compares a read with the log: it also breaks if the read misses only a no-op, a sale of another seat, or a
write whose client still waits. Such an answer is linearizable. So before the picture calls a read stale or wrong, it
asks the linearizability checker. That needs the whole run, so it comes last.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.histories.history import History
from raft_lab.histories.linearizability import check_linearizable
from raft_lab.histories.models.model import Model
from raft_lab.histories.models.state_machine import machine
from raft_lab.histories.recorder import recorder_for
from raft_lab.raft.state import ReadDone
from raft_lab.sim import Step, World, actions
from raft_lab.sim.shop.orders import look, question_of
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.client_requests.requests import SentRequest
from raft_lab.view.lab.encoding.slips import client_name
from raft_lab.view.lab.encoding.stores import holds_store

AnsweredAt = Callable[[Step], Sequence[SentRequest]]  # returns the requests that an earlier step has answered

_SEARCH_STEPS = 50_000  # a lab waits for the answer. If these are not enough, nothing is proven.


def wrong_read(step: Step, answered_at: AnsweredAt) -> ReadDone | None:
    """Return an answer of this step to a strong read that is proven not to be linearizable, or None."""
    world = step.world
    reads = [answer for answer in step.transition.answers if isinstance(answer, ReadDone)]
    suspects = [read for read in reads if read.id in world.ghosts.reads and not _is_up_to_date(read, world)]
    if holds_store(world):
        return next((read for read in suspects if _has_gone_back(read, step, answered_at)), None)
    return suspects[0] if suspects and _ends_with_impossible_answer(step) else None


def is_linearizable(step: Step) -> bool:
    """Return whether the checker accepts the history up to this step. If it cannot decide, return False."""
    try:
        return check_linearizable(*_history_and_model(step), budget=_SEARCH_STEPS).linearizable is True
    except RaftLabError:  # a user's `apply` may fail in an order that the run did not have
        return False


def _is_up_to_date(read: ReadDone, world: World) -> bool:
    """Return whether the client hears what was true when the read began."""
    ghosts = world.ghosts
    began_at = ghosts.reads[read.id]
    if began_at < ghosts.committed.snapshot.last_included_index:
        return False  # a long run no longer knows that state
    expected = ghosts.machine(began_at).data
    if world.is_shop and (question := question_of(read.id)):
        return look(read.data, question.seat) == look(expected, question.seat)
    return bool(read.data == expected)


def _history_and_model(step: Step) -> tuple[History, Model]:
    first, *later = step.path()
    recorder = recorder_for(first.world)
    for one in later:
        assert one.parent is not None
        assert one.action is not None
        recorder.record(one.parent.world, one.action, one.transition)
    steps = tuple(one.id for one in (first, *later))
    history = replace(recorder.history(), steps=steps, lacks_beginning=first.deleted_before is not None)
    return history, machine(ServerTraits(step.world.behaviour).server, history.start)


def _ends_with_impossible_answer(step: Step) -> bool:
    """Return whether an answer of this step fits no order. Ignore earlier reads that fit none, such as local ones."""
    history, model = _history_and_model(step)
    steps_left = _SEARCH_STEPS
    while steps_left > 0:
        try:
            verdict = check_linearizable(history, model, budget=steps_left)
        except RaftLabError:  # a user's `apply` may fail in an order that the run did not have
            return False
        impossible = verdict.impossible
        if impossible is None or not model.reads(impossible):
            return False
        if impossible.returned == len(history.steps) - 1:
            return True
        history = replace(history, operations=tuple(other for other in history.operations if other != impossible))
        steps_left -= max(verdict.steps, 1)
    return False


def _has_gone_back(read: ReadDone, step: Step, answered_at: AnsweredAt) -> bool:
    """Return whether a read of etcd's store has an older revision than a client had heard before it was called.

    The tape does not say which keys the clients have asked for. But all keys share the revision, and each reply has it.
    """
    heard = (
        revision for earlier in _before_the_call(read, step, answered_at) for revision in _heard(earlier, answered_at)
    )
    return any(revision > read.data.revision for revision in heard)


def _before_the_call(read: ReadDone, step: Step, answered_at: AnsweredAt) -> Sequence[Step]:
    """Return the steps that are known to come before the client's call. It may have tried other members since."""
    path = step.path()
    client = client_name(read.id.rpartition("#")[0])
    for position in reversed(range(len(path))):
        action = path[position].action
        if not client and isinstance(action, actions.Read) and action.id == read.id:
            return path[:position]
        if isinstance(action, actions.Instruct) and action.what == "run" and client_name(action.client) == client:
            return path[:position] if _promises_latest_revision(action.how.by_place[0]) else ()
        if client and path[position] is not step and any(one.client == client for one in answered_at(path[position])):
            return path[: position + 1]
    return ()


def _promises_latest_revision(request: object) -> bool:
    """Return False for reads of the past and of leases. Their answers can be right, although the member is behind."""
    is_about_leases = type(request).__name__ in ("LeaseTimeToLive", "LeaseLeases")  # most labs never import the store
    return not is_about_leases and not getattr(request, "revision", 0)


def _heard(step: Step, answered_at: AnsweredAt) -> Iterator[int]:
    """Yield the revisions that clients have heard at this step. Serializable reads do not count."""
    ghosts = step.world.ghosts
    reads: dict[str, Any] = {answer.id: answer for answer in step.transition.answers if isinstance(answer, ReadDone)}
    for request in answered_at(step):
        if request.member == "":
            continue  # an unknown member has forwarded it, and may not have passed the reply on yet
        if request.command is None and request.address in reads and request.address in ghosts.reads:
            yield reads[request.address].data.revision
        elif request.is_granted and ghosts.committed.first_index <= request.index <= ghosts.committed.last_index:
            reply = ghosts.reply(request.index, step.world.behaviour)
            if hasattr(reply, "revision"):  # a new session or an error tells none
                yield reply.revision
