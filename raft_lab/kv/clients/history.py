"""Turn the requests of all clients into a history for the linearizability checker.

Each step of the run has two moments: answers arrive at the even one, and calls begin at the odd one after it. So a call
that a client makes after it has got an answer also comes after that answer in the history.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence

from raft_lab.base.words import counted
from raft_lab.histories.history import History
from raft_lab.histories.operation import Operation
from raft_lab.histories.recorder import committed_commands
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import TimedCall
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.protocol.requests import LeaseExpire, Range
from raft_lab.kv.protocol.responses import LeaseExpireResponse
from raft_lab.kv.store.store import Store
from raft_lab.raft import Accepted, Command
from raft_lab.sim.tape import Step
from raft_lab.sim.world import World

REQUEST = "etcdctl"
"""The kind of an operation whose argument is a request."""
LEASES_END = "leases end"
"""The kind of an operation whose argument is the ids of leases that expire."""


def history_of(calls: Sequence[TimedCall], other_requests: Sequence[Step], path: Sequence[Step]) -> History:
    """Return every request, and every expiry of leases, as operations.

    Serializable reads may be stale, so they are left out, and the history's `source` says so.

    Args:
        calls: the calls of all programs.
        other_requests: the steps in which a server got a request that belongs to none of these calls.
        path: all steps of the run, from the first to the present one.
    """
    steps_by_moment = []
    for step in path:
        steps_by_moment += [step, step]  # each step has two moments
    checked = [
        timed for timed in calls if not (isinstance(timed.call.request, Range) and timed.call.request.serializable)
    ]
    source = f"{counted(len(path[-1].world.servers), 'server')}, {counted(len(calls), 'request')}"
    if len(checked) < len(calls):
        source += f", without {counted(len(calls) - len(checked), 'serializable read')}"
    requests = list(_calls_of_programs(checked, path))
    committed = committed_commands(path[-1].world)
    ghosts = path[0].world.ghosts
    start = ghosts.machine(ghosts.committed.last_index).data
    return History(
        (*requests, *_other_writes(other_requests, path), *_expiries_of_leases(path)),
        source=source,
        start=None if start == Store() else start,
        uncommitted=frozenset(one.called for one in requests if one.unknown and one.argument not in committed),
        times_us=tuple(step.schedule.now_us for step in steps_by_moment),
        steps=tuple(step.id for step in steps_by_moment),
    )


def _moment_of(position: int) -> int:
    """Return the moment at which the step at this position of the path happens, and its answers arrive."""
    return 2 * position


def _moment_after(position: int) -> int:
    """Return the moment at which calls begin, between the step at this position and the next one."""
    return 2 * position + 1


def _calls_of_programs(calls: Sequence[TimedCall], path: Sequence[Step]) -> Iterator[Operation]:
    position_of = {step.id: position for position, step in enumerate(path)}
    for timed in calls:
        request, outcome = timed.call.request, timed.call.outcome
        called = _moment_after(position_of[timed.called])
        if timed.returned is None or timed.returned not in position_of or isinstance(outcome, Unknown):
            # It has no answer, or got one only on another branch of the run.
            yield Operation(timed.client, REQUEST, argument=request, called=called)
            continue
        returned = _moment_of(position_of[timed.returned])
        if outcome is NO_LEADER or outcome is TIMED_OUT:  # it has had no effect: only reads time out
            yield Operation(timed.client, REQUEST, argument=request, called=called, returned=returned, failed=True)
        else:
            yield Operation(timed.client, REQUEST, argument=request, called=called, returned=returned, result=outcome)


def _other_writes(steps: Sequence[Step], path: Sequence[Step]) -> Iterator[Operation]:
    """Yield the writes that these steps proposed, for example with `cluster.propose`, if they changed the store."""
    world = path[-1].world  # its `ghosts` know every committed entry, and the reply to it
    for step in steps:
        for answer in step.transition.answers:
            if not isinstance(answer, Accepted) or not _has_changed_store(answer, world):
                continue
            command = world.ghosts.committed.entry(answer.index).value
            assert isinstance(command, Command)
            request = parse_request(command.op) if isinstance(command.op, str) else command.op
            position = bisect_left(path, step.id, key=lambda step: step.id)
            just_before_step = _moment_after(position - 1)
            yield Operation(
                f"step {step.id}",
                REQUEST,
                argument=request,
                called=just_before_step,
                returned=_moment_of(_position_of_commit(answer.index, path)),
                result=world.ghosts.reply(answer.index, world.behaviour),
            )


def _has_changed_store(accepted: Accepted, world: World) -> bool:
    """Return whether the entry that a leader has accepted was committed, and has changed something."""
    ghosts, index = world.ghosts, accepted.index
    if index > ghosts.committed.last_index or ghosts.committed.entry(index).term != accepted.term:
        return False
    is_unchanged = ghosts.machine(index).data == ghosts.machine(index - 1).data
    return not is_unchanged


def _position_of_commit(index: int, path: Sequence[Step]) -> int:
    """Return the position of the step that committed the entry at this index."""
    return bisect_left(path, index, key=lambda step: step.world.ghosts.committed.last_index)


def _position_of_proposal(command: Command, term: int, path: Sequence[Step]) -> int:
    """Return the position of the first step at a command's time, which is by the clock of its term's leader."""
    leader = path[-1].world.ghosts.leader_of.get(term, "")
    timing = path[-1].schedule.timing
    return bisect_left(path, command.time_us, key=lambda step: timing.local(leader, step.schedule.now_us))


def _expiries_of_leases(path: Sequence[Step]) -> Iterator[Operation]:
    """Yield an operation for each committed entry that ended leases. No client requests these entries."""
    world = path[-1].world
    committed = world.ghosts.committed
    first_index = path[0].world.ghosts.committed.last_index + 1
    for index in range(first_index, committed.last_index + 1):
        command = committed.entry(index).value
        if not (isinstance(command, Command) and isinstance(command.op, LeaseExpire)):
            continue
        reply = world.ghosts.reply(index, world.behaviour)
        if not (isinstance(reply, LeaseExpireResponse) and reply.expired):
            continue
        proposed_at = _position_of_proposal(command, committed.entry(index).term, path)
        committed_at = max(proposed_at, _position_of_commit(index, path))  # it must not return before it is called
        yield Operation(
            client="time",
            kind=LEASES_END,
            argument=reply.expired,
            called=_moment_of(proposed_at),
            returned=_moment_of(committed_at),
            result=reply,
        )
