"""Check the rules of Figure 2 that the engine keeps for our own servers, but that a program must keep itself."""

from collections.abc import Iterator

from raft_lab.base.words import names
from raft_lab.raft import AppendEntries, Log, Message, State
from raft_lab.raft.messages import InstallSnapshot
from raft_lab.sim import Action, Transition, Violation, World, actions
from raft_lab.sim.traits import ServerTraits
from raft_lab.tools.programs.checks.causes import after_another_line
from raft_lab.tools.programs.checks.near_misses import near_misses
from raft_lab.tools.programs.checks.snapshot_data import wrong_data

_DISK = "Crash Keeps the Disk"
_HEARTBEATS = "Heartbeats"
_SNAPSHOT = "Snapshot Is the Prefix"


def neglected_duties(before: World, action: Action, done: Transition) -> Iterator[Violation]:
    """Yield the rules that a program broke in one step."""
    if action.actor not in before.servers:  # no server acts, or one that did not exist before
        return
    old = before.servers[action.actor]
    new = done.world.servers[action.actor]
    match action:
        case actions.Wipe():  # a kind of restart, but one that is meant to lose the disk
            return
        case actions.Restart():
            yield from _after_restart(old, new)
        case actions.OnMessage(message):
            yield from _after_message(before, message, done)
        case actions.Heartbeat() if new.is_leader:
            yield from _after_heartbeat(new, done)
        case actions.Compact() if any(_after_compaction(before, new)):
            yield from _after_compaction(after_another_line(before, new.id), new)


def _after_restart(old: State, new: State) -> Iterator[Violation]:
    last = old.log.last_index
    if new.log.last_index != last:
        had, has = _length_in_words(old.log), _length_in_words(new.log)
        yield Violation(_DISK, f"Before its crash, {new.id} had {had}, but it restarted with {has}.", (new.id,))
    elif not new.log.same_prefix(old.log, last):
        index = next(index for index in range(1, last + 1) if not new.log.same_prefix(old.log, index))
        had, has = _entry_in_words(old.log, index), _entry_in_words(new.log, index)
        yield Violation(
            _DISK, f"Before its crash, {new.id}'s entry {index} was {had}, but it restarted with {has}.", (new.id,)
        )
    elif new.current_term < old.current_term:
        reason = (
            f"Before its crash, {new.id} reported term {old.current_term}, but it restarted in term "
            f"{new.current_term}. The lab's protocol requires a server to save its term before each `done`."
        )
        yield Violation(_DISK, reason, (new.id,))


def _length_in_words(log: Log) -> str:
    return f"a log up to entry {log.last_index} of term {log.last_term}" if log.last_index else "an empty log"


def _entry_in_words(log: Log, index: int) -> str:
    if index < log.first_index:  # the snapshot ends here, and knows only the term
        return f"an entry of term {log.term(index)}"
    return f'"{log.entry(index).value}" of term {log.term(index)}'


def _after_message(before: World, message: Message, done: Transition) -> Iterator[Violation]:
    new = done.world.servers[message.dst]
    yield from near_misses(before, message, done)
    is_from_a_leader = before.ghosts.leader_of.get(message.term) == message.src  # a follower may ask for a "snapshot"
    if isinstance(message, AppendEntries | InstallSnapshot) and is_from_a_leader:
        yield from _after_message_of_leader(message, new, done)
    if isinstance(message, InstallSnapshot):
        yield from _after_snapshot(before, message, new)


def _after_snapshot(before: World, message: InstallSnapshot, new: State) -> Iterator[Violation]:
    """Check the data in a message, if the server has installed this snapshot, and not one that it got earlier."""
    index = new.log.snapshot.last_included_index
    has_installed_one = before.servers[new.id].commit_index < index == new.commit_index
    if not has_installed_one or index < message.snapshot.last_included_index:
        return
    for violation in wrong_data(message.src, getattr(message, "line", "{}"), index, before.ghosts.committed):
        if after_another_line(before, new.id).servers[new.id].commit_index < index:
            yield violation


def _after_message_of_leader(message: Message, new: State, done: Transition) -> Iterator[Violation]:
    is_from_its_leader = message.term == new.current_term and not new.is_leader
    if is_from_its_leader and not done.timer_reset:
        reason = f'{new.id} heard from its leader, {message.src}, but did not say "reset_timer": true.'
        if isinstance(message, InstallSnapshot):
            reason += " The lab's protocol requires that for every snapshot, even one that the follower does not need."
        yield Violation(_HEARTBEATS, reason, (new.id, message.src))


def _after_heartbeat(leader: State, done: Transition) -> Iterator[Violation]:
    receivers = {message.dst for message in done.sent}
    if left_out := sorted(set(leader.configuration.members) - receivers - {leader.id}):
        reason = f"It was time for {leader.id}'s heartbeats, but it sent nothing to {names(left_out)}."
        if "members" in ServerTraits(done.world.behaviour).announced_features:
            # It may still use members whose entry it has deleted.
            reason += f" According to its own log, the members are {names(leader.configuration.members)}."
        yield Violation(_HEARTBEATS, reason, (leader.id, *left_out))


def _after_compaction(without: World, new: State) -> Iterator[Violation]:
    """Compare a server's state after `compact` with a world `without` that line."""
    old, committed = without.servers[new.id], without.ghosts.committed
    index = new.log.snapshot.last_included_index
    term = new.log.snapshot.last_included_term
    if not committed.matches(index, term):
        reason = f"{new.id}'s snapshot ends with entry {index} of term {term}, which is not committed."
        yield Violation(_SNAPSHOT, reason, (new.id,))
    if new.log.last_index != old.log.last_index:
        reason = (
            f"{new.id}'s log ended with entry {old.log.last_index}, but after its snapshot it ends with "
            f'{new.log.last_index}. If "log" begins with a dummy entry, write its index as "from".'
        )
        yield Violation(_SNAPSHOT, reason, (new.id,))
