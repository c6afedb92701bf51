"""What becomes of a request, worked out step by step. Handles keep the result, and skip steps of other requests."""

from bisect import bisect_right, insort
from collections.abc import Iterator
from heapq import merge
from itertools import takewhile
from typing import NamedTuple

from raft_lab.raft import Configuration, Log, State
from raft_lab.raft.state import Accepted, Applied, Leader, ReadDone
from raft_lab.sim.actions import Crash, Propose, Read, Reconfigure, TransferLeadership
from raft_lab.sim.cluster.descent import comes_from
from raft_lab.sim.cluster.paths import StepPath
from raft_lab.sim.cluster.skipped import was_skipped
from raft_lab.sim.invariants.promised import may_change_terms
from raft_lab.sim.leading import leads
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

NO_TERM = 0  # no request waits for it


class Fate(NamedTuple):
    """What has happened to a request up to some step.

    Attributes:
        ending: its last status, such as "committed" or "given up"; or '' if the status can still change.
        is_entry_committed: whether its entry is committed. That is only the first half of a joint change.
        is_entry_replaced: whether another entry was committed at its index.
        answer: the first result that any server had for it, or None.
        is_skipped: whether its session has taken it for a repeat, although it was never applied.
        is_answered: whether its client has heard the result.
        has_crashed: whether the server that was asked has crashed, and so has lost the connection to the client.
        is_final: whether later steps need not be read.
    """

    ending: str = ""
    is_entry_committed: bool = False
    is_entry_replaced: bool = False
    answer: Applied | ReadDone | None = None
    is_skipped: bool = False
    is_answered: bool = False
    has_crashed: bool = False
    is_final: bool = False


class NewsIndex:
    """Finds the steps that can change the fate of a write or a read, so that many requests need not read all steps.

    The topic of a write is the index of its entry, and that of a read is its name. The topic None concerns them all.
    The index covers all branches. After an interrupt, it may list a step twice, which does no harm.
    """

    def __init__(self) -> None:
        self._numbers_by_topic: dict[int | str | None, list[int]] = {}
        self._indexed: set[int] = set()

    def steps_for(self, request: Step, path: StepPath, after: int) -> Iterator[Step]:
        """Yield the steps of a path that may concern a request, and whose numbers are higher than `after`."""
        match request.action, request.transition.reply:
            case Read(id=name), Accepted() | None:
                topic: int | str = name
            case Propose(), Accepted(index=index) if ServerTraits(request.world.behaviour).program is None:
                topic = index
            case _:
                return path.after(after)
        for step in reversed(list(takewhile(lambda step: step.id not in self._indexed, reversed(path)))):
            for concerned in _topics_of(step):
                insort(self._numbers_by_topic.setdefault(concerned, []), step.id)
            self._indexed.add(step.id)
        found = [request.id], self._numbers_by_topic.get(topic, []), self._numbers_by_topic.get(None, [])
        later = merge(*(numbers[bisect_right(numbers, after) :] for numbers in found))
        return (next(path.after(number - 1)) for number in later if path.has(number))


def _topics_of(step: Step) -> Iterator[int | str | None]:
    """Yield what a step has answered, and each index at which its server has a committed entry that it had not."""
    for answer in step.transition.answers:
        if isinstance(answer, Applied | ReadDone):
            yield answer.index if isinstance(answer, Applied) else answer.id
    if isinstance(step.action, Crash):
        yield None
    actor = _actor_of(step)
    before = actor and _world_before(step).servers.get(actor.id)
    if actor is None or actor is before:
        return
    log = actor.log
    known = min(before.commit_index, log.common_with(before.log)) if before else 0
    if log.first_index <= known + 1 and actor.commit_index <= log.last_index:
        yield from range(known + 1, actor.commit_index + 1)
    elif known < actor.commit_index:
        yield None  # a snapshot can cover millions of entries


def fate_after(step: Step, fate: Fate, request: Step, path: StepPath) -> Fate:
    """Return the fate of a request after one more step of the `path`. The first such step is the request itself."""
    action, reply = request.action, request.transition.reply
    assert action is not None
    if isinstance(step.action, Crash) and step.action.server == action.actor:
        fate = fate._replace(has_crashed=True)
    match action, reply:
        case Read() as read, Accepted() | None:
            return _of_a_read(step, fate, read)
        case TransferLeadership() as transfer, Accepted(term=term):
            ending = _end_of_a_transfer(step.world, transfer, term)
            return Fate(ending, is_final=bool(ending))
        case Reconfigure(), Accepted() as entry:
            return _of_a_change(step, _of_an_entry(step, fate, request, entry, path), request, entry)
        case Propose() as write, Accepted() as entry:
            fate = _of_an_entry(step, fate, request, entry, path)
            if fate.is_entry_committed:
                fate = fate._replace(ending="committed")
            return _of_a_program(step, fate, request) or _of_a_write(step, fate, write, entry)
        case Propose(), None:
            return _of_a_program(step, fate, request) or _without_a_log(request)
    return Fate(is_final=True)


def term_of_applied_entry(server: str, index: int, before: World, after: World) -> int:
    """Return the term of an entry that a server has just applied. The same step may have put it into a snapshot."""
    for world in (after, before):
        log = world.servers[server].log
        if _knows_term(log, index):
            return log.term(index)
    return NO_TERM


def has_entry(log: Log, entry: Accepted, leaders_log: Log) -> bool:
    """Return whether `log` has the entry. After lost disks, two entries can have the same index and term."""
    index = entry.index
    if all(one.first_index <= index <= one.last_index for one in (log, leaders_log)):
        return log.entry(index) == leaders_log.entry(index)
    return _knows_term(log, index) and log.term(index) == entry.term


def joint_configuration(request: Step) -> Configuration | None:
    """Return the joint configuration that a leader has appended for this request, or None."""
    reply = request.transition.reply
    if not (isinstance(request.action, Reconfigure) and isinstance(reply, Accepted)):
        return None
    configuration = request.world.servers[request.action.server].log.configuration_at(reply.index)
    return configuration if configuration.is_joint else None


# The kinds of requests


def _of_a_read(step: Step, fate: Fate, read: Read) -> Fate:
    if fate.has_crashed:
        return fate._replace(ending="unknown", is_final=True)
    for answer in step.transition.answers:
        if isinstance(answer, ReadDone) and answer.id == read.id:
            return Fate("done", answer=answer, is_answered=True, is_final=True)
    return fate


def _end_of_a_transfer(world: World, transfer: TransferLeadership, term: int) -> str:
    leader_of = world.ghosts.leader_of
    if later_terms := [later for later in leader_of if later > term]:
        return "done" if leader_of[min(later_terms)] == transfer.to else "overtaken"
    role = world.servers[transfer.server].role
    if leads(transfer.server, term, world) and isinstance(role, Leader) and role.transferee != transfer.to:
        return "given up"
    return ""


def _of_a_change(step: Step, fate: Fate, request: Step, entry: Accepted) -> Fate:
    """A change ends when a server has committed the new list alone. Only the server that was asked can answer."""
    actor = _actor_of(step)
    if not fate.is_entry_committed or actor is None or actor.commit_index < entry.index:
        return fate
    if actor.log.configuration_at(actor.commit_index) == joint_configuration(request):
        return fate
    assert request.action is not None
    has_led = actor.is_leader or _world_before(step).servers[actor.id].is_leader  # it may have removed itself
    is_answered = actor.id == request.action.actor and has_led and not fate.has_crashed
    return fate._replace(ending="committed", is_answered=is_answered, is_final=True)


def _of_a_write(step: Step, fate: Fate, write: Propose, entry: Accepted) -> Fate:
    """A write is answered when the server that was asked applies its entry as leader, without a crash in between."""
    for answer in step.transition.answers:
        if not (isinstance(answer, Applied) and answer.index == entry.index and answer.command.op == write.op):
            continue
        assert step.action is not None
        term = term_of_applied_entry(step.action.actor, entry.index, _world_before(step), step.world)
        if term == entry.term or (fate.is_entry_committed and may_change_terms(step.world.behaviour)):
            is_heard = step.action.actor == write.server and not fate.has_crashed
            if fate.answer is None:
                is_skipped = was_skipped(answer, step.world.servers[step.action.actor], step.world.ghosts)
                fate = fate._replace(answer=answer, is_skipped=is_skipped)
            fate = fate._replace(is_answered=fate.is_answered or is_heard)
    if not fate.ending or fate.answer is None:
        return fate
    is_too_late = fate.has_crashed or step.world.servers[write.server].last_applied >= entry.index
    return fate._replace(is_final=fate.is_answered or is_too_late)


def _of_a_program(step: Step, fate: Fate, request: Step) -> Fate | None:
    """A program's answer names only the client's address. Return None if the servers are not programs."""
    program = ServerTraits(request.world.behaviour).program
    if program is None:
        return None
    assert request.action is not None
    asked = _world_before(request).servers[request.action.actor]
    for answer in step.transition.answers:
        if fate.is_answered or not isinstance(answer, Applied) or not answer.command.client:
            continue
        if answer.command.client == program.client_of(asked):
            fate = fate._replace(answer=answer, is_answered=True)
    was_appended = request.transition.reply is not None
    return fate._replace(is_final=fate.is_answered and (fate.is_entry_committed or not was_appended))


def _without_a_log(request: Step) -> Fate:
    """A server without Raft carries out a command at once."""
    for answer in request.transition.answers:
        if isinstance(answer, Applied):
            return Fate("done", answer=answer, is_answered=True, is_final=True)
    return Fate(is_final=True)


# Entries


def _of_an_entry(step: Step, fate: Fate, request: Step, entry: Accepted, path: StepPath) -> Fate:
    """Note which entry is committed at the request's index. After lost disks, a second one can be committed there."""
    actor, index = _actor_of(step), entry.index
    if fate.is_entry_committed or actor is None or actor.commit_index < index:
        return fate
    logs = [log for log in (step.world.ghosts.committed, actor.log) if _knows_term(log, index)]
    assert request.action is not None
    leaders_log = request.world.servers[request.action.actor].log
    if any(has_entry(log, entry, leaders_log) for log in logs):
        return fate._replace(is_entry_committed=True)
    if fate.is_entry_replaced:
        return fate
    if not logs:  # the server has committed and compacted several entries in one step
        is_committed = actor.current_term == entry.term
    else:
        is_committed = may_change_terms(step.world.behaviour) and _was_proposed_again(leaders_log, index, logs, path)
    return fate._replace(is_entry_committed=is_committed, is_entry_replaced=not is_committed)


def _was_proposed_again(leaders_log: Log, index: int, logs: list[Log], path: StepPath) -> bool:
    """Return whether one of these logs has the leader's entry at `index`, with the term of a later leader."""
    if not leaders_log.first_index <= index <= leaders_log.last_index:
        return False
    entries = {log.entry(index) for log in logs if index >= log.first_index}
    return any(comes_from(entry, index, leaders_log.entry(index), path.copy_into([])) for entry in entries)


def _knows_term(log: Log, index: int) -> bool:
    return log.snapshot.last_included_index <= index <= log.last_index


def _actor_of(step: Step) -> State | None:
    return None if step.action is None else step.world.servers.get(step.action.actor)


def _world_before(step: Step) -> World:
    return (step.parent or step).world
