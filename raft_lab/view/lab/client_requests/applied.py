"""What each server has applied, as far as its state no longer says so."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft import Command, Entry, Log, Server, State
from raft_lab.raft.clients import EXPIRED
from raft_lab.raft.state import Applied
from raft_lab.sim import Step, World, actions
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.shop.orders import ANY, Order, Ticket
from raft_lab.sim.shop.server import Shop
from raft_lab.view.lab.client_requests.proposed_again import last_kept_index
from raft_lab.view.lab.encoding.badge import is_the_readers
from raft_lab.view.lab.encoding.slips import SOLD, order_in, shortened

MAX_OUTCOMES = 100  # of each server; older slips are too small to show theirs
REPEAT = "a repeat"  # the outcome of an order that its session had already carried out
_MAX_ENTRIES_SEARCHED = 20  # how many entries at the end of a snapshot are searched for a command


class Work(Value):
    """What one server has applied.

    Attributes:
        outcomes: what came of the latest orders in its log, by index.
        latest: the last command in its snapshot or, if it keeps no log, the last one that it has applied; or None.
        commit_before_crash: while it is crashed, up to which index it ever knew its log to be committed; else None.
        forgotten_commit: after a restart, up to which index it once knew its present log to be committed.
        forgotten_outcomes: what came of the orders among those entries, by index.
    """

    outcomes: Mapping[int, str] = FrozenMap()
    latest: Entry | None = None
    commit_before_crash: int | None = None
    forgotten_commit: int = 0
    forgotten_outcomes: Mapping[int, str] = FrozenMap()


NO_WORK = Work()


def work_at_start(state: State, world: World) -> Work:
    """Return what a server has applied before the first step."""
    latest = _last_compacted_command(state.log, world.ghosts.committed)
    if state.id not in world.crashed:
        return Work(_new_outcomes(None, state, world), latest)
    # The run does not show what the server knew before its crash, but it does show which entries are committed.
    last_committed = last_kept_index(state.log, world.ghosts.committed, world)
    outcomes = {}
    if last_committed >= world.ghosts.committed.snapshot.last_included_index:
        as_before = replace(state, last_applied=last_committed, machine=world.ghosts.machine(last_committed))
        outcomes = _new_outcomes(None, as_before, world)
    return Work(outcomes, latest, max(last_committed, state.commit_index))


def work_after(work: Work, old: State, new: State, step: Step) -> Work:
    """Return what a server has applied after a step that took it from `old` to `new`."""
    if new.id in step.world.crashed:
        return work if work.commit_before_crash is not None else _work_after_crash(work, old, new, step)
    if work.commit_before_crash is not None:  # it restarts, and must apply its log again
        still_applied = {index: outcome for index, outcome in work.outcomes.items() if index <= old.last_applied}
        work = Work(
            still_applied, work.latest, forgotten_commit=work.commit_before_crash, forgotten_outcomes=work.outcomes
        )
    if new.log is old.log and new.machine is old.machine and new.last_applied == old.last_applied:
        return work
    outcomes = _outcomes_after(work.outcomes, old, new, step.world)
    latest = _latest_after(work.latest, old, new, step)
    forgotten_commit = work.forgotten_commit
    if forgotten_commit:
        forgotten_commit = min(forgotten_commit, last_kept_index(new.log, old.log, step.world))
    if (outcomes, latest, forgotten_commit) == (work.outcomes, work.latest, work.forgotten_commit):
        return work
    return Work(outcomes, latest, forgotten_commit=forgotten_commit, forgotten_outcomes=work.forgotten_outcomes)


def _outcomes_after(outcomes: Mapping[int, str], old: State, new: State, world: World) -> Mapping[int, str]:
    """Drop the outcomes of entries that have left the log, and add those of entries that were just applied."""
    if outcomes:
        first_kept, last_kept = new.log.first_index, min(new.last_applied, last_kept_index(new.log, old.log, world))
        if min(outcomes) < first_kept or max(outcomes) > last_kept:
            outcomes = {index: outcomes[index] for index in outcomes if first_kept <= index <= last_kept}
    if added := _new_outcomes(old, new, world):
        outcomes = {**outcomes, **added}
        for index in list(outcomes)[:-MAX_OUTCOMES]:
            del outcomes[index]
    return outcomes


def _work_after_crash(work: Work, old: State, new: State, step: Step) -> Work:
    """Keep what the server ever knew about the entries that are still on its disk, because a crash undoes no commit."""
    last_kept = last_kept_index(new.log, old.log, step.world)
    forgotten = {index: outcome for index, outcome in work.forgotten_outcomes.items() if index <= work.forgotten_commit}
    known = sorted({**forgotten, **work.outcomes}.items())[-MAX_OUTCOMES:]
    outcomes = {index: outcome for index, outcome in known if index <= last_kept}
    commit_index = max(min(max(old.commit_index, work.forgotten_commit), last_kept), new.commit_index)
    return Work(outcomes, _latest_after(work.latest, old, new, step), commit_index)


def _new_outcomes(old: State | None, new: State, world: World) -> dict[int, str]:
    """Apply the entries that a server has just applied once more, to learn the replies. Followers send none."""
    log, behaviour = new.log, world.behaviour
    done, machine = log.snapshot.last_included_index, log.snapshot.machine
    if old is not None and old.last_applied >= done:
        done, machine = old.last_applied, old.machine
    if new.last_applied <= done:
        return {}
    values = {index: log.entry(index).value for index in range(done + 1, min(new.last_applied, log.last_index) + 1)}
    if not isinstance(machine.data, FrozenMap) or not any(order_in(value, behaviour) for value in values.values()):
        return {}
    server = _stand_in(world)(State(new.id, new.current_term, new.voted_for, log, machine=machine))
    outcomes = {}
    for index, value in values.items():
        if isinstance(value, Command):
            session = server.machine.sessions.get(value.client)
            is_repeat = session is not None and server.was_applied(session, value)
            reply = server.apply_command(value)
            if order := order_in(value, behaviour):
                outcomes[index] = REPEAT if is_repeat and reply != EXPIRED else _outcome(order, value, reply, world)
    return outcomes if server.machine.data == new.machine.data else {}


def _stand_in(world: World) -> type[Server]:
    """Return the class that applies entries once more. A user's code may print or fail, so it is not run again."""
    behaviour: Any = world.behaviour
    if is_all_ours(behaviour) and not is_the_readers(behaviour):
        ours: type[Server] = behaviour
        return ours
    return Shop if world.is_shop else Server


def _outcome(order: Order, command: Command, reply: Any, world: World) -> str:
    if isinstance(reply, Ticket) and order.seat == ANY:
        return shortened(f"seat {reply.seat}")
    if isinstance(reply, Ticket) or (order.kind == "set" and reply == order.customer):
        return SOLD
    return shortened(words_of(world.behaviour).answer(command.op, reply))


def _latest_after(latest: Entry | None, old: State, new: State, step: Step) -> Entry | None:
    if new.log.last_index == 0:
        return _latest_without_log(latest, old, new, step)
    if new.log.snapshot is old.log.snapshot:
        return latest
    return _last_compacted_command(new.log, old.log) or _last_compacted_command(new.log, step.world.ghosts.committed)


def _latest_without_log(latest: Entry | None, old: State, new: State, step: Step) -> Entry | None:
    action = step.action
    if isinstance(action, actions.Crash | actions.Restart):
        return latest if new.machine == old.machine and old.log.last_index == 0 else None
    commands = [answer.command for answer in step.transition.answers if isinstance(answer, Applied)]
    if isinstance(action, actions.Deliver) and new.machine is not old.machine:
        commands += [entry.value for entry in getattr(action.message, "entries", ())]
    return Entry(0, commands[-1]) if commands else latest


def _last_compacted_command(log: Log, source: Log) -> Entry | None:
    """Return the last command in the snapshot of `log`, if `source` still has that entry."""
    end = log.snapshot.last_included_index
    if not source.first_index <= end <= source.last_index or source.term(end) != log.snapshot.last_included_term:
        return None
    for index in range(end, max(end - _MAX_ENTRIES_SEARCHED, source.first_index - 1), -1):
        if isinstance(source.entry(index).value, Command):
            return source.entry(index)
    return None
