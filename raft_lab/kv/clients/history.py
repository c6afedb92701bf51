"""The requests of all clients as a history for the linearizability checker."""

from bisect import bisect_left
from collections.abc import Iterator, Sequence

from raft_lab.histories.history import History, Operation
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import TimedCall
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.protocol.requests import LeaseExpire, LeaseExpireResponse, Range
from raft_lab.raft import Accepted, Command
from raft_lab.sim.tape import Step

REQUEST, LEASES_END = "etcdctl", "leases end"  # the kinds of operations


def history_of(asked: Sequence[TimedCall], others: Sequence[Step], path: Sequence[Step]) -> History:
    """Return every request, and every expiry of leases, as operations. In the steps `others`, nobody in `asked` writes.

    Serializable reads are left out, since they may be stale. No client requests that leases expire, so those operations
    are read from the committed log.

    Each step on the path has two moments: answers arrive at the even one, and calls begin at the odd one. So no call
    precedes the answer that came before it.
    """
    moments = [step for step in path for _ in (0, 1)]
    return History(
        (*_requests(asked, path), *_by_others(others, path), *_leases_ended(path)),
        source=f"{len(path[-1].world.servers)} servers, {len(asked)} requests",
        times_us=tuple(step.schedule.now_us for step in moments),
        steps=tuple(step.id for step in moments),
    )


def _requests(asked: Sequence[TimedCall], path: Sequence[Step]) -> Iterator[Operation]:
    moment = {step.id: 2 * place for place, step in enumerate(path)}
    for each in asked:
        request, outcome = each.call.request, each.call.outcome
        if isinstance(request, Range) and request.serializable:
            continue
        returned = None if each.returned is None or isinstance(outcome, Unknown) else moment.get(each.returned)
        failed = returned is not None and (outcome is NO_LEADER or outcome is TIMED_OUT)
        result = None if returned is None or failed else outcome
        yield Operation(each.client, REQUEST, None, request, moment[each.called] + 1, returned, result, failed)


def _by_others(others: Sequence[Step], path: Sequence[Step]) -> Iterator[Operation]:
    """Return the committed writes of these steps: those of users, and of programs that are gone."""
    ghosts, behaviour = path[-1].world.ghosts, path[-1].world.behaviour
    for step in others:
        for answer in step.transition.answers:
            if not isinstance(answer, Accepted) or (index := answer.index) > ghosts.committed.last_index:
                continue
            entry = ghosts.committed.entry(index)
            if entry.term != answer.term or ghosts.machine(index).data == ghosts.machine(index - 1).data:
                continue  # another entry was committed, or nothing has changed
            assert isinstance(entry.value, Command)
            request = parse_request(entry.value.op) if isinstance(entry.value.op, str) else entry.value.op
            begun, reply = 2 * bisect_left(path, step.id, key=lambda step: step.id) - 1, ghosts.reply(index, behaviour)
            yield Operation(f"step {step.id}", REQUEST, None, request, begun, 2 * _committed(index, path), reply)


def _committed(index: int, path: Sequence[Step]) -> int:
    """Return the place of the step that committed this entry."""
    return bisect_left(path, index, key=lambda step: step.world.ghosts.committed.last_index)


def _leases_ended(path: Sequence[Step]) -> Iterator[Operation]:
    ghosts, behaviour = path[-1].world.ghosts, path[-1].world.behaviour
    for index in range(path[0].world.ghosts.committed.last_index + 1, ghosts.committed.last_index + 1):
        command = ghosts.committed.entry(index).value
        if not (isinstance(command, Command) and isinstance(command.op, LeaseExpire)):
            continue
        reply = ghosts.reply(index, behaviour)
        if isinstance(reply, LeaseExpireResponse) and reply.expired:
            begun = bisect_left(path, command.time_us, key=lambda step: step.schedule.now_us)
            over = 2 * max(begun, _committed(index, path))
            yield Operation("time", LEASES_END, None, reply.expired, 2 * begun, over, reply)
