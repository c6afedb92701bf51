"""What several invariants read from a step or a log, and how they describe an entry."""

from raft_lab.raft import Command, Entry, Log
from raft_lab.raft.state import Leader, Progress, State
from raft_lab.sim.actions import Crash, Restart
from raft_lab.sim.invariants.registry import Change, Reason, Reasons
from raft_lab.sim.shop.orders import Order, order_of
from raft_lab.sim.tape import ViolationKind


def still_leads(change: Change) -> bool:
    """Return whether the server leads the same term before and after the step."""
    return change.new.is_leader and change.old.is_leader and change.old.current_term == change.new.current_term


def begins_to_lead(change: Change) -> bool:
    """Return whether the server becomes leader in this step."""
    return change.new.is_leader and not still_leads(change)


def progress_of(follower: State, leader: State) -> Progress | None:
    """Return what `leader` has recorded about `follower`. Return None unless it leads the follower's term."""
    if not isinstance(leader.role, Leader) or leader.current_term != follower.current_term:
        return None
    return leader.role.progress.get(follower.id)


def commits(change: Change) -> bool:
    """Return whether the server's commit_index grows in this step."""
    return change.new.commit_index > change.old.commit_index


def writes_or_commits(change: Change) -> bool:
    """Return whether the server's log, its disk or its commit_index changes in this step."""
    old, new = change.old, change.new
    return new.log is not old.log or new.disk is not old.disk or new.commit_index != old.commit_index


def has_on_disk(state: State, log: Log, index: int) -> bool:
    """Return whether a server has the entries of `log` up to `index`, and would still have them after a crash."""
    return state.durable_index >= index and state.log.same_prefix(log, index)


def first_difference(log: Log, other: Log) -> int:
    """Return the first index after both snapshots at which `log` lacks the entry that `other` has."""
    index = max(log.first_index, other.first_index)
    while index <= log.last_index and log.entry(index) == other.entry(index):
        index += 1
    return index


def order_in(entry: Entry) -> Order | None:
    """Return the order for a numbered seat that an entry contains, or None."""
    order = order_of(entry.value.op) if isinstance(entry.value, Command) else None
    if order is None or order.kind == "show" or not order.seat.isdecimal():
        return None
    return order


def command_in_words(log: Log, index: int) -> str:
    """Describe an entry without its term. Both "buy 14 Ben" and "set seat14 Ben" read as Ben's order for seat 14."""
    entry = log.entry(index)
    order = order_in(entry)
    if order is None:
        return str(entry.value)
    return f"{order.customer}'s order for seat {order.seat}"


def entry_in_words(log: Log, index: int) -> str:
    """Describe an entry with its term."""
    return f"{command_in_words(log, index)} (term {log.term(index)})"


def is_restart(change: Change) -> bool:
    """Return whether the server crashes or restarts, and so may forget what is committed."""
    is_recorded_restart = getattr(change.action, "restarts", False)  # in a run that was read from logs
    return isinstance(change.action, (Crash, Restart)) or is_recorded_restart


def indexes_going_back(change: Change) -> Reasons:
    """Yield how a server's commit_index or last_applied has decreased."""
    old, new = change.old, change.new
    if new.commit_index < old.commit_index:
        yield f"{new.id}'s commit_index went back from {old.commit_index} to {new.commit_index}."
    if new.last_applied < old.last_applied:
        yield Reason(
            f"{new.id}'s last_applied went back from {old.last_applied} to {new.last_applied}.",
            [new.id],
            ViolationKind.APPLIED_WENT_BACK,
        )
